package io.quorate.node.auth;

import io.quorate.api.AuthenticateRequest;
import io.quorate.api.AuthenticateResponse;
import io.quorate.base.Bytes;
import io.quorate.node.Rpc;
import io.quorate.node.etcd.EtcdMember;
import io.quorate.store.auth.User;
import io.quorate.store.request.Failure;
import java.util.Map;

/// etcd's `Authenticate`: checks a password, and answers with a token (etcd-A16).
final class LoginService {
  private final EtcdMember member;
  private final Logins logins;
  private final AuthPorts ports;
  private final PasswordQueue queue;

  /// @param member that of the group `default`
  LoginService(EtcdMember member, Logins logins, AuthPorts ports, PasswordQueue queue) {
    this.member = member;
    this.logins = logins;
    this.ports = ports;
    this.queue = queue;
  }

  void addTo(Map<String, Rpc> rpcs) {
    rpcs.put("etcdserverpb.Auth/Authenticate", this::authenticate);
  }

  private void authenticate(Rpc.Metadata metadata, Bytes bytes, Rpc.Reply reply) {
    var request =
        member.admit(
            metadata, bytes, each -> AuthenticateRequest.parseFrom(each.asByteBuffer()), reply);
    if (request != null) {
      member.afterBarrier(
          reply, () -> check(metadata, request.getName(), request.getPassword(), reply));
    }
  }

  private void check(Rpc.Metadata metadata, String name, String password, Rpc.Reply reply) {
    var policy = member.store().policy();
    var user = policy.user(name);
    var hash = user == null ? null : user.password();
    if (!policy.isEnabled()) {
      EtcdMember.fail(Failure.AUTH_NOT_ENABLED, reply);
    } else if (user == null) {
      // Takes as long as a wrong password, so that the time does not reveal which users exist.
      queue.submit(
          metadata,
          reply,
          () -> ports.passwords().hash(""),
          _ -> EtcdMember.fail(Failure.AUTH_FAILED, reply));
    } else if (hash == null) {
      EtcdMember.fail(Failure.USER_WITHOUT_PASSWORD, reply);
    } else {
      queue.submit(
          metadata,
          reply,
          () -> ports.passwords().matches(password, hash),
          matches -> onChecked(user, matches, reply));
    }
  }

  private void onChecked(User user, boolean matches, Rpc.Reply reply) {
    var policy = member.store().policy();
    var present = policy.user(user.name());
    var signed = ports.signedTokens();
    if (!matches || present == null || !present.continues(user)) {
      EtcdMember.fail(Failure.AUTH_FAILED, reply);
    } else if (signed == null) {
      logins.issue(user, member.replyTo(reply), token -> answer(token, reply));
    } else if (signed.canSign()) {
      long revision = policy.revision();
      long now = member.node().wallMillis();
      queue.continueWith(
          () -> signed.sign(user.name(), revision, now), token -> answer(token, reply));
    } else {
      EtcdMember.fail(Failure.VERIFY_ONLY_KEY, reply);
    }
  }

  private void answer(String token, Rpc.Reply reply) {
    var header = member.header(member.store().revision());
    EtcdMember.complete(AuthenticateResponse.newBuilder().setHeader(header).setToken(token), reply);
  }
}

package io.quorate.services.auth;

import io.quorate.api.AuthGrpc;
import io.quorate.api.AuthenticateRequest;
import io.quorate.api.AuthenticateResponse;
import io.quorate.api.errors.Failure;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import io.quorate.store.cluster.users.Policy;
import io.quorate.store.cluster.users.User;

/// etcd's `Authenticate`: checks a password, and answers with a token (etcd-A16).
final class LoginService {
  static final MethodTable<LoginService> METHODS =
      MethodTable.of(
          ApiMethod.of(AuthGrpc.getAuthenticateMethod(), Scope.CLUSTER, Right.OPEN)
              .at("auth/authenticate")
              .auditTarget(LoginService::knownName)
              .unary(LoginService::authenticate));

  private final ServedGroup served;
  private final Logins logins;
  private final AuthPorts ports;
  private final PasswordQueue queue;

  /// @param served the group `default`
  LoginService(ServedGroup served, Logins logins, AuthPorts ports, PasswordQueue queue) {
    this.served = served;
    this.logins = logins;
    this.ports = ports;
    this.queue = queue;
  }

  /// An unknown name may be a password that was typed into the wrong field.
  private static String knownName(AuthenticateRequest request, Policy policy) {
    return policy.user(request.getName()) == null ? "" : request.getName();
  }

  private void authenticate(Rpc.Metadata metadata, AuthenticateRequest request, Rpc.Reply reply) {
    served.afterBarrier(
        reply, () -> check(metadata, request.getName(), request.getPassword(), reply));
  }

  private void check(Rpc.Metadata metadata, String name, String password, Rpc.Reply reply) {
    var policy = served.store().policy();
    var user = policy.user(name);
    var hash = user == null ? null : user.password();
    if (!policy.isEnabled()) {
      reply.fail(Failure.AUTH_NOT_ENABLED);
    } else if (user == null) {
      // Takes as long as a wrong password, so that the time does not reveal which users exist.
      queue.submit(
          metadata, reply, () -> ports.passwords().hash(""), _ -> reply.fail(Failure.AUTH_FAILED));
    } else if (hash == null) {
      reply.fail(Failure.USER_WITHOUT_PASSWORD);
    } else {
      queue.submitFor(
          user,
          metadata,
          reply,
          () -> ports.passwords().matches(password, hash),
          matches -> onChecked(user, matches, reply));
    }
  }

  private void onChecked(User user, boolean matches, Rpc.Reply reply) {
    var policy = served.store().policy();
    var present = policy.user(user.name());
    var signed = ports.signedTokens();
    if (!matches || present == null || !present.continues(user)) {
      reply.fail(Failure.AUTH_FAILED);
    } else if (signed == null) {
      logins.issue(user, served.replyTo(reply), token -> answer(user, token, reply));
    } else if (signed.canSign()) {
      long revision = policy.revision();
      long now = served.node().wallMillis();
      queue.continueWith(
          () -> signed.sign(user.name(), revision, now), token -> answer(user, token, reply));
    } else {
      reply.fail(Failure.VERIFY_ONLY_KEY);
    }
  }

  /// An owner gets no term, because its client compares it with the terms of its home.
  private void answer(User user, String token, Rpc.Reply reply) {
    var header = served.header(served.store().revision()).toBuilder();
    if (user.home() != User.NO_HOME) {
      header.clearRaftTerm();
    }
    reply.complete(AuthenticateResponse.newBuilder().setHeader(header).setToken(token));
  }
}

package io.quorate.services.auth;

import io.quorate.api.AuthGrpc;
import io.quorate.api.AuthenticateRequest;
import io.quorate.api.AuthenticateResponse;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.LogOutRequest;
import io.quorate.api.quorate.LogOutResponse;
import io.quorate.api.quorate.UsersGrpc;
import io.quorate.base.Bytes;
import io.quorate.node.Node;
import io.quorate.node.requests.Countdown;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.Demand;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import io.quorate.store.cluster.users.Policy;
import io.quorate.store.cluster.users.Token;
import io.quorate.store.cluster.users.User;
import io.quorate.store.cluster.users.UserCommands;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.request.Outcome;
import org.jspecify.annotations.Nullable;

/// Serves etcd's `Authenticate`, which checks a password and answers with a token (etcd-A16). It
/// also serves logouts, which end tokens.
final class LoginService {
  static final MethodTable<LoginService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  AuthGrpc.getAuthenticateMethod(),
                  Scope.CLUSTER,
                  Effect.CONTROLS_CLUSTER,
                  Right.OPEN)
              .at("auth/authenticate")
              .auditTarget(LoginService::knownName)
              .unary(LoginService::authenticate),
          ApiMethod.of(
                  UsersGrpc.getLogOutMethod(),
                  Scope.CLUSTER,
                  Effect.CONTROLS_DATA,
                  _ -> Demand.ANY_USER)
              .unary(LoginService::logOut));

  /// How long a logout is remembered after its token has expired, because the clock of another node
  /// may be behind.
  private static final long LOGOUT_MARGIN_MILLIS = 60_000;

  private final ServedGroup served;
  private final Logins logins;
  private final AuthPorts ports;
  private final PasswordQueue queue;
  private final LoginDelays delays;
  private final Forwarder forwarder;

  /// Creates the service on top of `served`, which is the group `default`.
  LoginService(
      ServedGroup served,
      Logins logins,
      AuthPorts ports,
      PasswordQueue queue,
      LoginDelays delays,
      Forwarder forwarder) {
    this.delays = delays;
    this.forwarder = forwarder;
    this.served = served;
    this.logins = logins;
    this.ports = ports;
    this.queue = queue;
  }

  /// The user name for the audit log. An unknown name is left out, because it may be a password
  /// that was typed into the wrong field.
  private static String knownName(AuthenticateRequest request, Policy policy) {
    return policy.user(request.getName()) == null ? "" : request.getName();
  }

  private void authenticate(Rpc.Metadata metadata, AuthenticateRequest request, Rpc.Reply reply) {
    served.afterBarrier(
        reply,
        () -> {
          var policy = served.store().policy();
          var user = policy.user(request.getName());

          if (!policy.isEnabled()) {
            reply.fail(Failure.AUTH_NOT_ENABLED);
          } else if (user != null && user.password() == null) {
            reply.fail(Failure.USER_WITHOUT_PASSWORD);
          } else {
            var source = LoginDelays.Source.of(request.getName(), metadata.credentials());
            delays.admit(source, reply, () -> check(source, user, request.getPassword(), reply));
          }
        });
  }

  /// Checks a password. An unknown name takes as long as a wrong password, so that the time does
  /// not reveal which users exist.
  private void check(
      LoginDelays.Source source, @Nullable User user, String password, Rpc.Reply reply) {
    var hash = user == null ? null : user.password();
    queue.submit(
        user,
        source.address(),
        reply,
        () -> {
          if (hash == null) {
            ports.passwords().hash("");
          }
          return hash != null && ports.passwords().matches(password, hash);
        },
        matches -> {
          if (user != null && matches) {
            onChecked(user, reply);
            delays.onSuccess(source);
          } else {
            delays.onFailure(source);
            reply.fail(Failure.AUTH_FAILED);
          }
        });
  }

  private void onChecked(User user, Rpc.Reply reply) {
    var policy = served.store().policy();
    var present = policy.user(user.name());
    var signed = ports.signedTokens();
    if (present == null || !present.continues(user)) {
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

  /// Answers a successful login with its token. A tenant's user gets no Raft term in the header,
  /// because its client would compare that term of `default` with the terms of the tenant's own
  /// group.
  private void answer(User user, String token, Rpc.Reply reply) {
    var header = served.header(served.store().revision()).toBuilder();
    if (user.home() != User.NO_HOME) {
      header.clearRaftTerm();
    }
    reply.complete(AuthenticateResponse.newBuilder().setHeader(header).setToken(token));
  }

  private void logOut(Rpc.Metadata metadata, LogOutRequest request, Rpc.Reply reply) {
    var token = metadata.credentials().token();
    var login = token == null ? null : logins.find(token);

    if (!served.store().policy().isEnabled()) {
      reply.fail(Failure.AUTH_NOT_ENABLED);
    } else if (token == null) {
      reply.fail(
          Failure.INVALID_REQUEST, "quorate: this call has no token that a logout could end");
    } else if (login == null) {
      reply.fail(Failure.INVALID_TOKEN);
    } else {
      var logout =
          new Token.Logout(login.token(), served.node().wallMillis() - LOGOUT_MARGIN_MILLIS);
      served.propose(
          Caller.NODE,
          Command.of(UserCommands.LOG_OUT, Token.Logout.CODEC.encode(logout)),
          ServedGroup.replyTo(
              reply,
              outcome -> {
                if (outcome instanceof Outcome.Done) {
                  awaitOtherNodes(() -> reply.complete(LogOutResponse.newBuilder()));
                } else {
                  served.answer(outcome, reply);
                }
              }));
    }
  }

  /// Runs `then` when the reachable nodes have caught up with `default`, and so have applied a
  /// logout. It calls `AuthStatus` at each of them, because a node catches up before it answers
  /// that method. A logout is not treated as a change of the access policy, because calls wait
  /// until such a change has spread, and any user could then delay all calls by logging out.
  private void awaitOtherNodes(Runnable then) {
    var node = served.node();
    var others =
        node.members().nodes().keySet().stream()
            .filter(id -> id != node.id() && node.isReachable(id))
            .toList();
    Countdown.forAll(
        others,
        (id, done) ->
            forwarder
                .only(id)
                .unary(AuthGrpc.getAuthStatusMethod().getFullMethodName(), Node.DEFAULT_GROUP)
                .call(
                    Rpc.Metadata.NONE, Bytes.EMPTY, Rpc.Reply.of(_ -> done.run(), _ -> done.run())),
        then);
  }
}

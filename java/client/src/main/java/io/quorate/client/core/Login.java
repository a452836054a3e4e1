package io.quorate.client.core;

import io.grpc.Status;
import io.quorate.api.AuthGrpc;
import io.quorate.api.AuthenticateRequest;
import io.quorate.api.errors.Failure;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The user of a client, and its token. All calls share one login.
///
/// The first call logs in before it is sent. If authentication is off, calls go without a token.
/// When a node refuses the token or its absence, the next attempt logs in again.
final class Login {
  static final CallError LATE =
      CallError.unavailable(
          Status.DEADLINE_EXCEEDED.withDescription(Failure.LOGIN_TIMED_OUT.text()),
          Failure.LOGIN_TIMED_OUT);

  private static final CallError NO_TOKEN =
      CallError.unavailable(
          Status.DEADLINE_EXCEEDED.withDescription(
              "the supplier of tokens gave none in time that the node accepts"));

  private static final Set<Failure> REFUSALS =
      EnumSet.of(Failure.INVALID_TOKEN, Failure.OLD_TOKEN, Failure.USER_EMPTY);

  /// The result of a login.
  ///
  /// @param number counts the logins, so that results without a token can be told apart
  /// @param token empty if authentication is off
  record Pass(long number, String token) {
    static final Pass NONE = new Pass(0, "");
  }

  private final ClientCore core;

  /// The user's name and password for a login; null if the client has no user.
  private @Nullable AuthenticateRequest credentials;

  /// The program's source of tokens; null if it has none.
  private @Nullable SuppliedTokens supplied;

  private Pass pass = Pass.NONE;
  private boolean isDue;
  private Promise<Done> attempt = Promise.done();

  Login(ClientCore core) {
    this.core = core;
  }

  /// Sets the credentials for all further calls.
  ///
  /// @param password the password; if the user is empty, a token, which the client cannot renew
  void use(String user, String password) {
    if (user.isEmpty()) {
      pass = new Pass(pass.number + 1, password);
      return;
    }
    credentials = AuthenticateRequest.newBuilder().setName(user).setPassword(password).build();
    isDue = true;
  }

  /// Takes the tokens for all further calls from a source, in place of a login.
  void use(Supplier<Promise<String>> tokens) {
    supplied = new SuppliedTokens(core, tokens, this::adopt);
    isDue = true;
  }

  /// Whether a node has refused a supplied token. A later token may be accepted again.
  boolean awaitsBetterToken(CallError why) {
    return supplied != null && why.reason() == Failure.INVALID_TOKEN;
  }

  /// The failure of a call whose time has ended while the login [#isUnderWay].
  CallError late() {
    return supplied == null ? LATE : NO_TOKEN;
  }

  Pass pass() {
    return pass;
  }

  /// Whether a call has to log in with [#renew] before it is sent.
  boolean isDue() {
    return isDue;
  }

  boolean isUnderWay() {
    return !attempt.hasEnded();
  }

  /// Whether a new login may cure a failure. If so, the login result ([Pass]) that the node has
  /// refused is not used again.
  ///
  /// @param sent the pass of the call that failed
  boolean recovers(Pass sent, CallError why) {
    // A denied permission may also call for a login: without a token, a node takes the name in the
    // client's certificate as the user.
    boolean isRefused =
        REFUSALS.contains(why.reason())
            || (sent.token.isEmpty() && why.is(Status.Code.PERMISSION_DENIED));
    if ((credentials == null && supplied == null) || !isRefused) {
      return false;
    }
    isDue |= sent.equals(pass);
    return true;
  }

  /// Logs in, or joins the login that is under way. A caller that stops waiting fails the promise,
  /// and the login continues for the other callers.
  ///
  /// @param endpoint the index of a node that is known to be up
  Promise<Done> renew(int endpoint, long timeout) {
    var request = credentials;
    if (supplied != null) {
      attempt = supplied.next();
    } else if (attempt.hasEnded() && request != null) {
      attempt =
          core.begin(View.DEFAULT.within(Math.max(timeout, View.DEFAULT.timeout())))
              .call(Call.Kind.READ, AuthGrpc.getAuthenticateMethod(), request)
              .loggingInAt(endpoint)
              .start()
              .then(
                  response -> adopt(response.getToken()),
                  why ->
                      why.reason() == Failure.AUTH_NOT_ENABLED ? adopt("") : Promise.failed(why));
    }
    var result = new Promise<Done>();
    attempt.forwardTo(result);
    return result;
  }

  private Promise<Done> adopt(String token) {
    pass = new Pass(pass.number + 1, token);
    isDue = false;
    return Promise.done();
  }
}

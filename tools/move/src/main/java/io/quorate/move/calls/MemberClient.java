package io.quorate.move.calls;

import io.grpc.MethodDescriptor;
import io.quorate.api.AuthGrpc;
import io.quorate.api.AuthenticateRequest;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.StatusRequest;
import io.quorate.api.StatusResponse;
import io.quorate.api.WatchGrpc;
import io.quorate.api.WatchResponse;
import io.quorate.api.connection.Headers;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.EtcdMoveGrpc;
import io.quorate.api.quorate.MoveStateRequest;
import io.quorate.move.ports.Link;
import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.Url;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/// The client for one member of etcd or Quorate, through which all calls of a move go. It logs in
/// whenever the member asks for that. It also keeps calls away from the wrong side, because etcd
/// and Quorate serve at the same addresses, one after the other.
///
/// The Java client is not suitable here, because a move needs calls at a particular member, and
/// fields that the client hides.
public final class MemberClient implements AutoCloseable {
  /// How often one call may log in. Once is not enough, because a new token may expire, or be
  /// outdated by a change of users, before its first use.
  private static final int MAX_LOGINS = 3;

  private final Side side;
  private final Url url;
  private final Link link;
  private final Map<String, String> headers;

  MemberClient(Side side, Url url, Link link, Map<String, String> headers) {
    this.side = side;
    this.url = url;
    this.link = link;
    this.headers = headers;
  }

  public Url url() {
    return url;
  }

  public <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
    return call(method, request, side.settings.timeout());
  }

  public <Q, A> A call(MethodDescriptor<Q, A> method, Q request, Duration timeout) {
    return callAll(method, List.of(request), timeout).getFirst();
  }

  <Q, A> List<A> callAll(MethodDescriptor<Q, A> method, List<Q> requests) {
    return callAll(method, requests, side.settings.timeout());
  }

  private <Q, A> List<A> callAll(
      MethodDescriptor<Q, A> method, List<Q> requests, Duration timeout) {
    if (side.isEtcd) {
      requests.forEach(request -> EtcdCalls.require(method, request));
    } else if (method.getFullMethodName().startsWith("etcdserverpb.")) {
      // This call is meant for Quorate but uses etcd's API, so it could change etcd's users if the
      // URL led to etcd. To rule that out, a call that only Quorate accepts is sent first.
      var _ = call(EtcdMoveGrpc.getStateMethod(), MoveStateRequest.getDefaultInstance());
    }
    return withLogin(token -> link.call(method, requests, headersWith(token), timeout));
  }

  /// Begins a streaming call to etcd.
  ///
  /// @param onFirst takes the first response, and throws if that is a refusal
  public <Q, A> Link.Responses<A> open(
      MethodDescriptor<Q, A> method, Q request, Duration timeout, Consumer<A> onFirst) {
    EtcdCalls.require(method, request);
    return withLogin(token -> {
      var responses = link.open(method, request, headersWith(token));
      try {
        var first = responses.next(timeout);
        if (first == null) {
          throw MoveException.passing(url + ": no answer in time");
        }
        onFirst.accept(first);
        return responses;
      } catch (MoveException e) {
        responses.close();
        throw e;
      }
    });
  }

  /// Opens a watch stream that has no watch on it. The stream ends when the member closes this
  /// connection.
  public Link.Responses<WatchResponse> openIdleStream() {
    return link.open(WatchGrpc.getWatchMethod(), null, headers);
  }

  public StatusResponse status() {
    return call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
  }

  public Link.Page get(String path) {
    EtcdCalls.require("GET " + path);
    return link.get(path, side.settings.timeout());
  }

  /// Sends a call without logging in and without a token.
  <Q, A> A send(MethodDescriptor<Q, A> method, Q request) {
    EtcdCalls.require(method, request);
    return link.call(method, List.of(request), headers, side.settings.timeout()).getFirst();
  }

  /// Returns a client whose calls carry this place in a session. It shares this client's
  /// connection.
  MemberClient numbered(String sequence) {
    var all = new TreeMap<>(headers);
    all.put(Headers.SESSION, sequence);
    return new MemberClient(side, url, link, all);
  }

  private Map<String, String> headersWith(String token) {
    var all = new TreeMap<>(headers);
    if (!token.isEmpty()) {
      all.put(Headers.TOKEN, token);
    }
    return all;
  }

  /// Runs a call, and logs in and repeats it if the member asks for a login.
  ///
  /// @param attempt makes the call with the given token
  private <T> T withLogin(Function<String, T> attempt) {
    for (int logins = 0; ; logins++) {
      var token = side.token;
      try {
        return attempt.apply(token);
      } catch (MoveException e) {
        if (side.isEtcd && e.sign() == MoveException.Sign.QUORATE) {
          throw new MoveException(
              url + ": this address belongs to a node of Quorate, not to etcd",
              MoveException.Kind.TRANSIENT,
              e.sign(),
              null);
        } else if (logins == MAX_LOGINS
            || side.settings.logins().isEmpty()
            || !needsLogin(e, token)) {
          throw e;
        }
        side.token = logIn();
      }
    }
  }

  /// Logs in now if the command has a user, instead of after the first denial.
  MemberClient loggedIn() {
    if (!side.settings.logins().isEmpty()) {
      side.token = logIn();
    }
    return this;
  }

  /// Whether a login may cure a failure. A call without a token can fail with an unknown user,
  /// because the name in the client certificate then counts as the user.
  private static boolean needsLogin(MoveException e, String token) {
    return e.is(
            Failure.INVALID_TOKEN, Failure.OLD_TOKEN, Failure.USER_EMPTY, Failure.PERMISSION_DENIED)
        || (token.isEmpty() && e.is(Failure.USER_NOT_FOUND));
  }

  /// Logs in with the first of the configured logins that the member accepts.
  ///
  /// @return the token; empty if authentication is off
  private String logIn() {
    for (var logins = side.settings.logins().iterator(); ; ) {
      var login = logins.next();
      if (login.tokens() != null) {
        return login.tokens().get();
      }
      var request =
          AuthenticateRequest.newBuilder().setName(login.name()).setPassword(login.password());
      try {
        return send(AuthGrpc.getAuthenticateMethod(), request.build()).getToken();
      } catch (MoveException e) {
        if (e.is(Failure.AUTH_NOT_ENABLED)) {
          return "";
        } else if (!e.is(Failure.AUTH_FAILED) || !logins.hasNext()) {
          throw e;
        }
      }
    }
  }

  @Override
  public void close() {
    link.close();
  }
}

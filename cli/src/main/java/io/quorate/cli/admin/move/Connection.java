package io.quorate.cli.admin.move;

import static java.util.Objects.requireNonNull;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.netty.handler.ssl.SslContext;
import io.quorate.api.AuthGrpc;
import io.quorate.api.AuthenticateRequest;
import io.quorate.api.connection.Headers;
import io.quorate.api.errors.Failure;
import io.quorate.cli.options.Access;
import io.quorate.cli.output.Failures;
import io.quorate.server.config.Endpoint;
import io.quorate.server.config.UsageException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The gRPC connection to one member of etcd or Quorate. The Java client does not fit here, because
/// a move needs calls at one member, and fields that the client hides.
final class Connection implements AutoCloseable {
  /// A larger page of keys is requested again in smaller pages.
  private static final int MAX_RESPONSE_BYTES = 64 << 20;

  /// etcd closes a connection that pings more often than every five seconds.
  private static final int PING_SECONDS = 10;

  private static final Metadata.Key<String> ERROR = key(Headers.ERROR);

  private final String url;
  private final Access access;
  private final Map<String, String> headers;

  /// The host that the server's certificate must name.
  private final String certifiedHost;

  private final Endpoint endpoint;
  private @Nullable SslContext tls;
  private @Nullable ManagedChannel channel;

  /// Null before the login, and empty if there is none.
  private volatile @Nullable String token;

  /// @param headers the metadata of each call
  Connection(String url, Access access, Map<String, String> headers) {
    this(url, access, headers, endpointOf(url).host());
  }

  Connection(String url, Access access, Map<String, String> headers, String certifiedHost) {
    this.url = url;
    this.access = access;
    this.headers = headers;
    this.certifiedHost = certifiedHost;
    this.endpoint = endpointOf(url);
  }

  static Endpoint endpointOf(String url) {
    return Endpoint.parse("from", url);
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  String url() {
    return url;
  }

  private synchronized ManagedChannel channel() {
    if (channel == null) {
      var address = new InetSocketAddress(endpoint.host(), endpoint.port());
      if (address.isUnresolved()) {
        throw new MoveException(url + ": unknown host", true, Failure.UNREACHABLE);
      }
      var builder =
          NettyChannelBuilder.forAddress(address)
              .maxInboundMessageSize(MAX_RESPONSE_BYTES)
              .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
              .keepAliveTimeout(PING_SECONDS, TimeUnit.SECONDS);
      if (endpoint.isTls()) {
        builder
            .sslContext(tls())
            .overrideAuthority(
                certifiedHost.contains(":") ? "[" + certifiedHost + "]" : certifiedHost);
      } else {
        builder.usePlaintext();
      }
      channel = builder.build();
    }
    return channel;
  }

  /// Reads the files again for each connection, because certificates are renewed during a long
  /// move.
  private SslContext tls() {
    try {
      tls = requireNonNull(access.tls().load(List.of(url))).ofJdk();
    } catch (IllegalArgumentException e) {
      if (tls == null) {
        throw new UsageException(String.valueOf(e.getMessage()));
      }
    }
    return requireNonNull(tls);
  }

  /// A channel with the metadata of a call, for streams. A [#call] before it renews an expired
  /// token.
  Channel forCalls() {
    var metadata = new Metadata();
    headers.forEach((name, value) -> metadata.put(key(name), value));
    var current = token;
    if (current != null && !current.isEmpty()) {
      metadata.put(key(Headers.TOKEN), current);
    }
    return ClientInterceptors.intercept(
        channel(), MetadataUtils.newAttachHeadersInterceptor(metadata));
  }

  /// The options of a call that must end within the timeout.
  CallOptions inTime() {
    return CallOptions.DEFAULT.withDeadlineAfter(access.timeout());
  }

  <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
    return call(method, request, access.timeout());
  }

  <Q, A> A call(MethodDescriptor<Q, A> method, Q request, Duration timeout) {
    if (token == null) {
      logIn();
    }
    try {
      return callOnce(method, request, timeout);
    } catch (MoveException e) {
      if (access.logins().isEmpty()
          || !e.is(
              Failure.INVALID_TOKEN,
              Failure.OLD_TOKEN,
              Failure.USER_EMPTY,
              Failure.PERMISSION_DENIED)) {
        throw e;
      }
      logIn();
      return callOnce(method, request, timeout);
    }
  }

  /// Calls without a new login.
  <Q, A> A callOnce(MethodDescriptor<Q, A> method, Q request, Duration timeout) {
    try {
      return ClientCalls.blockingUnaryCall(
          forCalls(), method, CallOptions.DEFAULT.withDeadlineAfter(timeout), request);
    } catch (StatusRuntimeException e) {
      throw failure(e);
    }
  }

  private void logIn() {
    token = null;
    for (var logins = access.logins().iterator(); logins.hasNext(); ) {
      var login = logins.next();
      var request =
          AuthenticateRequest.newBuilder()
              .setName(login.name())
              .setPassword(login.password())
              .build();
      try {
        token = callOnce(AuthGrpc.getAuthenticateMethod(), request, access.timeout()).getToken();
        return;
      } catch (MoveException e) {
        if (e.is(Failure.AUTH_NOT_ENABLED)) {
          break;
        } else if (!e.is(Failure.AUTH_FAILED) || !logins.hasNext()) {
          throw e;
        }
      }
    }
    token = "";
  }

  /// Describes a failed call. If the server may be gone, the next call gets a new channel, because
  /// gRPC's pauses between attempts grow to two minutes.
  MoveException failure(Throwable error) {
    var status = Status.fromThrowable(error);
    var text = Objects.requireNonNullElse(status.getDescription(), status.getCode().name());
    var failure = Failure.of(nameOfError(error), text);
    boolean isTransient =
        switch (status.getCode()) {
          case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED -> true;
          default ->
              failure == Failure.TOO_MANY_REQUESTS
                  || text.startsWith("context ")
                  || (failure == null && status.getCause() != null);
        };
    if (isTransient && failure == null) {
      reconnect();
    }
    if (status.getCode() == Status.Code.UNIMPLEMENTED) {
      failure = Failure.UNKNOWN_METHOD;
    } else if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      text = "no answer in time";
    } else if (status.getCause() != null) {
      text = String.valueOf(rootOf(error).getMessage());
    }
    return new MoveException(url + ": " + Failures.withoutProgram(text), isTransient, failure);
  }

  /// Null unless the error comes from Quorate.
  static @Nullable String nameOfError(Throwable error) {
    var trailers = Status.trailersFromThrowable(error);
    return trailers == null ? null : trailers.get(ERROR);
  }

  static Throwable rootOf(Throwable error) {
    var cause = error.getCause();
    return cause == null ? error : rootOf(cause);
  }

  /// Calls that are under way continue.
  private synchronized void reconnect() {
    if (channel != null) {
      channel.shutdown();
      channel = null;
    }
  }

  @Override
  public synchronized void close() {
    if (channel != null) {
      channel.shutdownNow();
      channel = null;
    }
  }
}

package io.quorate.cli.admin.move.adapters;

import static java.util.Objects.requireNonNull;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.quorate.api.connection.Headers;
import io.quorate.client.shell.TlsSettings;
import io.quorate.move.ports.Link;
import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.Url;
import io.quorate.server.config.UsageException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// The connections to one server, for gRPC and for HTTP.
final class GrpcLink implements Link {
  /// The limit for a response. A page of keys that exceeds it is requested again in smaller pages.
  private static final int MAX_RESPONSE_BYTES = 64 << 20;

  /// The limit for an HTTP page. The metrics of etcd are far smaller.
  private static final int MAX_PAGE_BYTES = 8 << 20;

  /// The interval of keep-alive pings. etcd closes a connection that pings more often than every
  /// five seconds.
  private static final int PING_SECONDS = 10;

  private final Url url;
  private final String certifiedHost;
  private final TlsSettings settings;
  private @Nullable SslContext tls;
  private @Nullable ManagedChannel channel;
  private @Nullable HttpClient http;

  /// The channels that were replaced, and may still have open calls.
  private final List<ManagedChannel> former = new ArrayList<>();

  GrpcLink(Url url, String certifiedHost, TlsSettings settings) {
    this.url = url;
    this.certifiedHost = certifiedHost;
    this.settings = settings;
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  private synchronized ManagedChannel channel() {
    if (channel == null) {
      var address = new InetSocketAddress(url.host(), url.port());
      if (address.isUnresolved()) {
        throw MoveException.passing(url + ": unknown host");
      }
      var builder =
          NettyChannelBuilder.forAddress(address)
              .maxInboundMessageSize(MAX_RESPONSE_BYTES)
              .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
              .keepAliveTimeout(PING_SECONDS, TimeUnit.SECONDS);
      if (url.isTls()) {
        builder.sslContext(loadTls()).overrideAuthority(certifiedHost);
      } else {
        builder.usePlaintext();
      }
      channel = builder.build();
    }
    return channel;
  }

  /// Loads the TLS files. They are read again for each connection, because certificates are renewed
  /// during a long move.
  private SslContext loadTls() {
    try {
      tls = requireNonNull(settings.load(List.of(url.toString()))).ofJdk();
    } catch (IllegalArgumentException e) {
      if (tls == null) {
        throw new UsageException(String.valueOf(e.getMessage()));
      }
    }
    return requireNonNull(tls);
  }

  private Channel channelWith(Map<String, String> headers) {
    var metadata = new Metadata();
    headers.forEach((name, value) -> metadata.put(key(name), value));
    return ClientInterceptors.intercept(
        channel(), MetadataUtils.newAttachHeadersInterceptor(metadata));
  }

  @Override
  public <Q, A> List<A> call(
      MethodDescriptor<Q, A> method,
      List<Q> requests,
      Map<String, String> headers,
      Duration timeout) {
    var used = channelWith(headers);
    var options = CallOptions.DEFAULT.withDeadlineAfter(timeout).withExecutor(Runnable::run);
    var calls =
        requests.stream()
            .<Future<A>>map(
                request -> ClientCalls.futureUnaryCall(used.newCall(method, options), request))
            .toList();
    var responses = new ArrayList<A>();
    try {
      for (var call : calls) {
        responses.add(call.get());
      }
      return responses;
    } catch (ExecutionException e) {
      throw failure(Status.fromThrowable(e), Status.trailersFromThrowable(e));
    } catch (InterruptedException e) {
      throw SystemClock.interrupted();
    }
  }

  @Override
  public <Q, A> Responses<A> open(
      MethodDescriptor<Q, A> method, @Nullable Q request, Map<String, String> headers) {
    var call =
        channelWith(headers).newCall(method, CallOptions.DEFAULT.withExecutor(Runnable::run));
    var responses = new StreamedResponses<>(call, this::failure);
    if (request != null) {
      call.sendMessage(request);
    }
    if (method.getType().clientSendsOneMessage()) {
      call.halfClose();
    }
    return responses;
  }

  @Override
  public Page get(String path, Duration timeout) {
    var page = new Url(url.isTls(), url.host(), url.port(), path);
    try {
      var request = HttpRequest.newBuilder(URI.create(page.toString())).timeout(timeout).build();
      var response =
          http()
              .sendAsync(request, BodyHandlers.limiting(BodyHandlers.ofString(), MAX_PAGE_BYTES))
              .get(timeout.toNanos(), TimeUnit.NANOSECONDS);
      return new Page(response.statusCode(), response.body());
    } catch (ExecutionException | TimeoutException | IllegalArgumentException e) {
      throw MoveException.passing(
          page + ": " + Objects.requireNonNullElse(e.getMessage(), "no answer in time"));
    } catch (InterruptedException e) {
      throw SystemClock.interrupted();
    }
  }

  private synchronized HttpClient http() {
    if (http == null) {
      var builder =
          HttpClient.newBuilder()
              .version(HttpClient.Version.HTTP_1_1)
              .proxy(HttpClient.Builder.NO_PROXY);
      if (url.isTls()) {
        builder.sslContext(((JdkSslContext) (tls == null ? loadTls() : tls)).context());
      }
      http = builder.build();
    }
    return http;
  }

  /// Converts the status of a failed call. If the server may be gone, the next call gets a new
  /// channel, because gRPC's pauses between attempts grow to two minutes.
  private MoveException failure(Status status, @Nullable Metadata trailers) {
    var cause = status.getCause();
    while (cause != null && cause.getCause() != null) {
      cause = cause.getCause();
    }
    var text = Objects.requireNonNullElse(status.getDescription(), status.getCode().name());
    var failure =
        MoveException.ofCall(
            url,
            status.getCode(),
            trailers == null ? null : trailers.get(key(Headers.ERROR)),
            text);
    if (failure.isAnswer()) {
      return failure;
    }
    reconnect();
    if (cause instanceof ConnectException && !(cause instanceof ConnectTimeoutException)) {
      return MoveException.refused(
          url, String.valueOf(cause.getMessage()).replaceFirst("^finishConnect.*?: ", ""));
    } else if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      return MoveException.passing(url + ": no answer in time");
    }
    return cause == null ? failure : MoveException.passing(url + ": " + cause.getMessage());
  }

  /// Makes further calls use new connections. The gRPC calls that are under way continue.
  private synchronized void reconnect() {
    former.removeIf(ManagedChannel::isTerminated);
    if (channel != null) {
      former.add(channel.shutdown());
      channel = null;
    }
    if (http != null) {
      http.shutdownNow();
      http = null;
    }
  }

  @Override
  public synchronized void close() {
    reconnect();
    former.forEach(ManagedChannel::shutdownNow);
  }
}

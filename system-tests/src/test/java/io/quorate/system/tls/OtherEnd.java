package io.quorate.system.tls;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.grpc.Server;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.quorate.api.KVGrpc;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.tls.KeyAndChain;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.FutureTask;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/// The peer of the TLS end under test. It presents a certificate chain unchanged, whatever that end
/// asks for, and trusts that end blindly.
final class OtherEnd extends X509ExtendedKeyManager {
  private static final String ALIAS = "only";

  private final KeyAndChain own;

  OtherEnd(KeyAndChain own) {
    this.own = own;
  }

  SSLContext context() throws GeneralSecurityException {
    var context = SSLContext.getInstance("TLS");
    context.init(
        new KeyManager[] {this}, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
    return context;
  }

  /// Whether the listener at this port sends an answer.
  boolean isAdmittedAt(int port) throws IOException, GeneralSecurityException {
    try (var socket = Pki.connect(context(), port)) {
      return isAnswered(socket);
    }
  }

  static boolean isAnswered(Socket socket) throws IOException {
    try {
      socket.setTcpNoDelay(true);
      socket.getOutputStream().write("GET /version HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
      return socket.getInputStream().read() >= 0;
    } catch (SSLException | SocketException e) {
      return false;
    }
  }

  /// A port for one connection.
  record Port(ServerSocket socket, FutureTask<Boolean> getsData) implements AutoCloseable {
    String url() {
      return "https://127.0.0.1:" + socket.getLocalPort();
    }

    /// Waits for the dialer, and tells whether it has sent data after the handshake.
    boolean isTrusted() throws Exception {
      return getsData.get(PATIENCE_SECONDS, SECONDS);
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  Port listen() throws IOException, GeneralSecurityException {
    var socket =
        context()
            .getServerSocketFactory()
            .createServerSocket(0, 1, InetAddress.getLoopbackAddress());
    var getsData =
        new FutureTask<>(() -> {
          try (socket;
              var link = socket.accept()) {
            link.setTcpNoDelay(true);
            return link.getInputStream().read() >= 0;
          } catch (SSLException | SocketException e) {
            return false;
          }
        });
    Thread.ofPlatform().daemon().start(getsData);
    return new Port(socket, getsData);
  }

  /// A server for gRPC that has no keys.
  Server serve() throws IOException {
    var ssl = GrpcSslContexts.configure(SslContextBuilder.forServer(this), SslProvider.JDK).build();
    return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .sslContext(ssl)
        .addService(
            new KVGrpc.KVImplBase() {
              @Override
              public void range(RangeRequest request, StreamObserver<RangeResponse> responses) {
                responses.onNext(RangeResponse.getDefaultInstance());
                responses.onCompleted();
              }
            })
        .build()
        .start();
  }

  private @Nullable String aliasFor(String... types) {
    return List.of(types).contains(own.key().getAlgorithm()) ? ALIAS : null;
  }

  @Override
  public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
    return aliasFor(types);
  }

  @Override
  public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
    return aliasFor(type);
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String type, Principal[] issuers, SSLEngine engine) {
    return aliasFor(type);
  }

  @Override
  public String[] getClientAliases(String type, Principal[] issuers) {
    return new String[] {ALIAS};
  }

  @Override
  public String[] getServerAliases(String type, Principal[] issuers) {
    return new String[] {ALIAS};
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return own.chain().toArray(X509Certificate[]::new);
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return own.key();
  }
}

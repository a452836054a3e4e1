package io.quorate.client;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.api.KVGrpc;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// Tests the client on real sockets, through a gateway that loses connections or is narrow.
@Isolated("sets the JVM's proxy, and lists its threads")
class NetworkTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final int LARGE_BYTES = 1_000_000;

  private final AtomicInteger requests = new AtomicInteger();
  private final Server server = ServerBuilder.forPort(0).addService(new Store()).build().start();
  private final ServerSocket gateway = new ServerSocket(0, 50, LOOPBACK);
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();

  /// The gateway drops the bytes of the sockets before this index.
  private volatile int forgotten;

  private volatile int bytesPerMilli = Integer.MAX_VALUE;

  private final class Store extends KVGrpc.KVImplBase {
    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
      requests.incrementAndGet();
      int bytes = request.getKey().toStringUtf8().equals("large") ? LARGE_BYTES : 1;
      var response = RangeResponse.newBuilder();
      response.addKvsBuilder().setValue(ByteString.copyFrom(new byte[bytes]));
      answer.onNext(response.build());
      answer.onCompleted();
    }
  }

  NetworkTest() throws IOException {
    new Thread(this::accept).start();
  }

  private void accept() {
    try {
      while (true) {
        var client = gateway.accept();
        var node = new Socket(LOOPBACK, server.getPort());
        sockets.addAll(List.of(client, node));
        new Thread(() -> copy(client, node)).start();
        new Thread(() -> copy(node, client)).start();
      }
    } catch (IOException e) {
      // The test has closed the gateway.
    }
  }

  private void copy(Socket from, Socket to) {
    var buffer = new byte[8 << 10];
    try {
      for (int length; (length = from.getInputStream().read(buffer)) > 0; ) {
        Thread.sleep(length / bytesPerMilli);
        if (sockets.indexOf(from) >= forgotten) {
          to.getOutputStream().write(buffer, 0, length);
        }
      }
    } catch (IOException | InterruptedException e) {
      // One side has closed its socket.
    }
  }

  @AfterEach
  void stop() throws IOException {
    gateway.close();
    for (var socket : sockets) {
      socket.close();
    }
    server.shutdownNow();
  }

  /// Connects through the gateway, and if it is silent, to the given further endpoints.
  private QuorateClient connect(List<String> others) {
    var all = new CopyOnWriteArrayList<>(others);
    all.add(0, "127.0.0.1:" + gateway.getLocalPort());
    return QuorateClient.connect(all).within(PATIENCE);
  }

  @Test
  void callOnADeadConnectionGetsANewOne() {
    try (var client = connect(List.of())) {
      client.get("key");
      forgotten = sockets.size();
      assertThat(client.get("key")).isPresent();
    }
  }

  @Test
  void narrowLinkCausesNoSecondCopy() {
    // The second endpoint leads through the gateway too, so a needless change to it costs nothing.
    try (var client = connect(List.of("localhost:" + gateway.getLocalPort()))) {
      client.get("key");
      requests.set(0);
      bytesPerMilli = 350;

      assertThat(client.get("large")).isPresent();
      assertThat(client.get("k".repeat(LARGE_BYTES))).isPresent();
      assertThat(requests).hasValue(2);
    }
  }

  @Test
  void errorNamesTheProxy() throws IOException {
    gateway.close();
    var proxy = new Proxy(Proxy.Type.HTTP, new InetSocketAddress(LOOPBACK, gateway.getLocalPort()));
    var usual = ProxySelector.getDefault();
    ProxySelector.setDefault(
        new ProxySelector() {
          @Override
          public List<Proxy> select(URI target) {
            return List.of(proxy);
          }

          @Override
          public void connectFailed(URI target, SocketAddress address, IOException why) {}
        });
    try (var client = QuorateClient.connect("127.0.0.1:" + server.getPort()).within(PATIENCE)) {
      assertThatThrownBy(() -> client.get("key"))
          .hasMessageMatching(
              ".*through the JVM's proxy .*:%s.*".formatted(gateway.getLocalPort()));
    } finally {
      ProxySelector.setDefault(usual);
    }
  }

  @Test
  void closeEndsAllThreads() {
    for (int i = 0; i < 20; i++) {
      var before = new HashSet<>(Thread.getAllStackTraces().keySet());
      try (var client = QuorateClient.connect("localhost:" + server.getPort()).within(PATIENCE)) {
        client.async().get("key").join();
      }
      assertThat(Thread.getAllStackTraces().keySet())
          .filteredOn(thread -> !before.contains(thread))
          .extracting(Thread::getName)
          .as("the threads beside those of the server")
          .allMatch(name -> name.startsWith("grpc-default-") || name.startsWith("grpc-nio-"));
    }
  }
}

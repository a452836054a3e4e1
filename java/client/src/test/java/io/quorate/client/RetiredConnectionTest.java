package io.quorate.client;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A proxy ends a connection with a single GOAWAY, as nginx does after 1,000 calls.
class RetiredConnectionTest {

  // RFC 9113, sections 3.4 and 6
  private static final int PREFACE_BYTES = 24;
  private static final int DATA = 0;
  private static final int RST_STREAM = 3;
  private static final int SETTINGS = 4;
  private static final int GOAWAY = 7;
  private static final byte[] ONE_STREAM_AT_A_TIME = {0, 3, 0, 0, 0, 1};
  private static final byte[] CANCEL = {0, 0, 0, 8};

  private final AtomicInteger puts = new AtomicInteger();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final InetAddress loopback = InetAddress.getLoopbackAddress();
  private final ServerSocket proxy = new ServerSocket(0, 50, loopback);
  private final Server node;
  private final QuorateClient client;

  /// The number of further calls that the proxy answers with a GOAWAY.
  private final AtomicInteger retirements = new AtomicInteger();

  /// Whether the proxy ends the open call, and counts it among those that may have been processed.
  private volatile boolean coversCall;

  RetiredConnectionTest() throws IOException {
    node =
        NettyServerBuilder.forAddress(new InetSocketAddress(loopback, 0))
            .addService(new Puts())
            .build()
            .start();
    client =
        QuorateClient.connect("127.0.0.1:" + proxy.getLocalPort())
            .writingPlainly()
            .within(Duration.ofSeconds(PATIENCE_SECONDS));
    inBackground(this::accept);
  }

  private final class Puts extends KVGrpc.KVImplBase {
    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> responses) {
      puts.incrementAndGet();
      responses.onNext(PutResponse.getDefaultInstance());
      responses.onCompleted();
    }
  }

  private interface SocketWork {
    void run() throws IOException;
  }

  private void inBackground(SocketWork work) {
    threads.execute(() -> {
      try {
        work.run();
      } catch (IOException e) {
        // The other side has closed its socket.
      }
    });
  }

  private void accept() throws IOException {
    while (!proxy.isClosed()) {
      var socket = proxy.accept();
      inBackground(retirements.get() > 0 ? () -> retire(socket) : () -> forward(socket));
    }
  }

  private void forward(Socket socket) throws IOException {
    try (socket;
        var toNode = new Socket(loopback, node.getPort())) {
      inBackground(() -> toNode.getInputStream().transferTo(socket.getOutputStream()));
      socket.getInputStream().transferTo(toNode.getOutputStream());
    }
  }

  private void retire(Socket socket) throws IOException {
    try (socket) {
      var in = new DataInputStream(socket.getInputStream());
      var out = new BufferedOutputStream(socket.getOutputStream());
      out.write(frame(SETTINGS, 0, ONE_STREAM_AT_A_TIME));
      out.flush();
      in.skipNBytes(PREFACE_BYTES);
      int stream = streamOfFirstRequest(in);
      retirements.decrementAndGet();
      if (coversCall) {
        out.write(frame(RST_STREAM, stream, CANCEL));
      }
      out.write(frame(GOAWAY, 0, ByteBuffer.allocate(8).putInt(coversCall ? stream : 0).array()));
      out.flush();
      socket.shutdownOutput();
      in.transferTo(OutputStream.nullOutputStream());
    }
  }

  private static int streamOfFirstRequest(DataInputStream in) throws IOException {
    while (true) {
      int lengthAndType = in.readInt();
      in.skipNBytes(1); // flags
      int stream = in.readInt();
      in.skipNBytes(lengthAndType >>> 8);
      if ((lengthAndType & 0xff) == DATA) {
        return stream;
      }
    }
  }

  private static byte[] frame(int type, int stream, byte[] payload) {
    var frame = ByteBuffer.allocate(9 + payload.length).putInt(payload.length << 8 | type);
    return frame.put((byte) 0).putInt(stream).put(payload).array();
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    proxy.close();
    node.shutdownNow();
    threads.shutdown();
  }

  @Test
  void unprocessedPutIsRepeatedOnANewConnection() {
    retirements.set(3);

    client.put("key", "value");

    assertThat(retirements.get()).isZero();
    assertThat(puts).hasValue(1);
  }

  @Test
  void putsThatWaitForAStreamAreRepeated() {
    retirements.set(1);

    var all = Stream.generate(() -> client.async().put("key", "value")).limit(3).toList();
    all.forEach(CompletableFuture::join);

    assertThat(puts).hasValue(3);
  }

  /// The end of the first call starts the second, just before the GOAWAY is read.
  @Test
  void putWhoseHeadersHaveNotLeftIsRepeated() {
    retirements.set(1);
    coversCall = true;

    var first = client.async().put("key", "first");
    client.async().put("key", "second").join();

    assertThatThrownBy(first::join).hasCauseInstanceOf(QuorateException.Unknown.class);
    assertThat(puts).hasValue(1);
  }

  @Test
  void putThatMayHaveBeenProcessedIsNotRepeated() {
    retirements.set(1);
    coversCall = true;

    assertThatThrownBy(() -> client.put("key", "value"))
        .isInstanceOf(QuorateException.Unknown.class);
    assertThat(puts).hasValue(0);
  }
}

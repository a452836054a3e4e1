package io.quorate.system.faults;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// A second address of a server, at which each connection carries a limited number of bytes per
/// second in each direction.
final class SlowLink implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final long bytesPerSecond;

  SlowLink(String endpoint, long bytesPerSecond) throws IOException {
    this.bytesPerSecond = bytesPerSecond;
    Thread.startVirtualThread(() -> accept(URI.create("http://" + endpoint)));
  }

  String endpoint() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  private void accept(URI target) {
    try {
      while (true) {
        var client = listener.accept();
        var server = new Socket(target.getHost(), target.getPort());
        sockets.addAll(List.of(client, server));
        Thread.startVirtualThread(() -> copy(client, server));
        Thread.startVirtualThread(() -> copy(server, client));
      }
    } catch (IOException e) {
      // The link is closed.
    }
  }

  private void copy(Socket from, Socket to) {
    var buffer = new byte[64 << 10];
    try (to) {
      for (int count; (count = from.getInputStream().read(buffer)) >= 0; ) {
        Thread.sleep(Duration.ofSeconds(count).dividedBy(bytesPerSecond));
        to.getOutputStream().write(buffer, 0, count);
      }
    } catch (IOException | InterruptedException e) {
      // One side has closed the connection.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (var socket : sockets) {
      socket.close();
    }
  }
}

package io.quorate.system;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;

/// A second address of a node. After [#cut], its connections stay open but carry nothing.
public final class Relay implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final List<Socket> held = new CopyOnWriteArrayList<>();
  private final CountDownLatch released = new CountDownLatch(1);
  private volatile boolean isCut;
  private volatile Duration delay = Duration.ZERO;

  public Relay(String endpoint) throws IOException {
    Thread.startVirtualThread(() -> accept(URI.create("http://" + endpoint)));
  }

  public String endpoint() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  /// From now on, the bytes of clients take this long to reach the node.
  public void delayRequests(Duration time) {
    delay = time;
  }

  /// The connections that are open now hold the bytes of their clients back until [#release].
  public void hold() {
    held.addAll(sockets);
  }

  public void release() {
    released.countDown();
  }

  public void cut() {
    isCut = true;
  }

  private void accept(URI target) {
    try {
      while (true) {
        var client = listener.accept();
        sockets.add(client);
        var node = new Socket(target.getHost(), target.getPort());
        sockets.add(node);
        Thread.startVirtualThread(() -> copy(client, node, true));
        Thread.startVirtualThread(() -> copy(node, client, false));
      }
    } catch (IOException e) {
      // The relay or the node is closed.
    }
  }

  private void copy(Socket from, Socket to, boolean isToNode) {
    var buffer = new byte[8192];
    try {
      int count;
      while ((count = from.getInputStream().read(buffer)) >= 0 && !isCut) {
        if (isToNode && held.contains(from)) {
          released.await();
        }
        if (isToNode && delay.isPositive()) {
          Thread.sleep(delay);
        }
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

package org.apache.curator.test;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;

/// Takes the place of the class with which Curator's tests start a ZooKeeper. It relays to the port
/// in the property `tree.port`, and each instance gets a new chroot. Stopping it breaks its
/// connections.
public final class TestingServer implements Closeable {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final int TREE_PORT = Integer.getInteger("tree.port");

  private final String chroot;
  private final Set<Closeable> sockets = ConcurrentHashMap.newKeySet();
  private final int port;

  public TestingServer() throws Exception {
    this(-1, true);
  }

  public TestingServer(boolean starts) throws Exception {
    this(-1, starts);
  }

  public TestingServer(int port) throws Exception {
    this(port, true);
  }

  /// Continues with the data of an earlier instance.
  public TestingServer(int port, File directory) throws Exception {
    this(port, directory.getPath(), true);
  }

  public TestingServer(int port, boolean starts) throws Exception {
    this(port, "/" + UUID.randomUUID(), starts);
  }

  /// @param port -1 for any
  private TestingServer(int port, String chroot, boolean starts) throws Exception {
    this.chroot = chroot;
    this.port = port > 0 ? port : InstanceSpec.getRandomPort();
    try (var client =
        CuratorFrameworkFactory.newClient("127.0.0.1:" + TREE_PORT, new RetryNTimes(5, 200))) {
      client.start();
      client.create().orSetData().forPath(chroot);
    }
    if (starts) {
      start();
    }
  }

  public int getPort() {
    return port;
  }

  /// Stands for the data, and is no real directory.
  public File getTempDirectory() {
    return new File(chroot);
  }

  public String getConnectString() {
    return "127.0.0.1:" + port + chroot;
  }

  public void start() throws IOException {
    var listener = new ServerSocket();
    sockets.add(listener);
    listener.setReuseAddress(true);
    listener.bind(new InetSocketAddress(LOOPBACK, port));
    inBackground(() -> {
      while (!listener.isClosed()) {
        var client = listener.accept();
        var tree = new Socket(LOOPBACK, TREE_PORT);
        relay(client, tree);
        relay(tree, client);
      }
    });
  }

  private void relay(Socket from, Socket to) throws IOException {
    sockets.add(from);
    from.setTcpNoDelay(true);
    inBackground(() -> {
      try (from;
          to) {
        from.getInputStream().transferTo(to.getOutputStream());
      }
    });
  }

  private interface Work {
    void run() throws IOException;
  }

  private static void inBackground(Work work) {
    var thread =
        new Thread(() -> {
          try {
            work.run();
          } catch (IOException e) {
            // The socket was closed.
          }
        });
    thread.setDaemon(true);
    thread.start();
  }

  public void stop() throws IOException {
    for (var socket : sockets) {
      sockets.remove(socket);
      socket.close();
    }
  }

  public void restart() throws IOException, InterruptedException {
    stop();
    Thread.sleep(200); // clients must notice, as with a real server
    start();
  }

  @Override
  public void close() throws IOException {
    stop();
  }
}

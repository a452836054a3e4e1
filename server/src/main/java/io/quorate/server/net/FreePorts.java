package io.quorate.server.net;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/// Chooses ports for nodes that will start on this machine.
///
/// The ports are below Linux's ephemeral ports, which an outgoing connection could take before the
/// node does. A process gets each port only once until it has had all of them.
public final class FreePorts {
  private static final int FIRST = 16_000;
  private static final int COUNT = 16_000;

  /// Random, because other processes may choose ports at the same time.
  private static final AtomicInteger NEXT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));

  private FreePorts() {}

  /// A port on which nothing listens.
  public static int next() throws IOException {
    for (int tried = 0; tried < COUNT; tried++) {
      int port = FIRST + NEXT.getAndUpdate(next -> (next + 1) % COUNT);
      if (isFree(port)) {
        return port;
      }
    }
    throw new IOException(
        "no port from %s to %s is free on this machine".formatted(FIRST, FIRST + COUNT - 1));
  }

  private static boolean isFree(int port) {
    try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}

package io.quorate.server.net;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/// Chooses ports for nodes that will start on this host.
///
/// The ports are below Linux's ephemeral ports, which an outgoing connection could take before the
/// node does. A port stays free until its node binds it, so another process could choose it too.
/// Each process therefore takes its ports from blocks of its own. It claims a block by binding the
/// block's first port, and keeps that port until it ends.
public final class FreePorts {
  static final int BLOCK_SIZE = 100;

  private static final int FIRST = 16_000;
  private static final int BLOCKS = 160;

  /// The maximum number of port blocks that a process claims. After it has used them all, it begins
  /// with its first block again.
  private static final int MAX_CLAIMS = 20;

  private static final FreePorts OF_THIS_PROCESS = new FreePorts();

  /// The sockets on the first ports of the claimed blocks. They neither listen nor connect.
  private final List<Socket> claims = new ArrayList<>();

  /// The position of the next port among the ports of all claimed blocks.
  private int position;

  FreePorts() {}

  /// A port on which nothing listens, and that no other process gets from this class.
  public static int next() throws IOException {
    return OF_THIS_PROCESS.take();
  }

  synchronized int take() throws IOException {
    for (int tried = 0; tried < MAX_CLAIMS * BLOCK_SIZE; tried++) {
      if (position == claims.size() * BLOCK_SIZE && !claimBlock()) {
        position = 0;
      }
      if (claims.isEmpty()) {
        break;
      }
      int port = claims.get(position / BLOCK_SIZE).getLocalPort() + position % BLOCK_SIZE;
      if (position++ % BLOCK_SIZE != 0 && isFree(port)) {
        return port;
      }
    }
    throw new IOException(
        "no port from %s to %s is free on this machine"
            .formatted(FIRST, FIRST + BLOCKS * BLOCK_SIZE - 1));
  }

  /// Claims another block of ports. The search begins at a random block, because the nodes that an
  /// ended process has started may still need the ports of its blocks.
  private boolean claimBlock() throws IOException {
    int start = ThreadLocalRandom.current().nextInt(BLOCKS);
    for (int tried = 0; tried < BLOCKS && claims.size() < MAX_CLAIMS; tried++) {
      int port = FIRST + (start + tried) % BLOCKS * BLOCK_SIZE;
      var claim = new Socket();
      try {
        claim.setReuseAddress(false);
        claim.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        claims.add(claim);
        return true;
      } catch (IOException taken) {
        claim.close();
      }
    }
    return false;
  }

  private static boolean isFree(int port) {
    try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}

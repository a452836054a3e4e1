package io.quorate.server.local;

import io.quorate.server.Server;
import java.util.Collection;

/// Operations on several nodes that run in this process.
public final class Servers {
  private Servers() {}

  /// Stops all nodes at once, because a leader that stops first would wait for a successor among
  /// stopping nodes. An interrupt does not end the wait.
  public static void stopAll(Collection<Server> servers) {
    var threads =
        servers.stream().map(each -> Thread.ofPlatform().start(() -> stop(each))).toList();
    boolean isInterrupted = false;
    for (var thread : threads) {
      while (thread.isAlive()) {
        try {
          thread.join();
        } catch (InterruptedException e) {
          isInterrupted = true;
        }
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private static void stop(Server server) {
    try {
      server.stop();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

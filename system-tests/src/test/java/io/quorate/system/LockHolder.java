package io.quorate.system;

import static io.quorate.test.Patience.PATIENCE;

import io.quorate.client.LockListener;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/// A program that takes a lock and writes under it until it loses the lock. Arguments: the address
/// of a node, the lock, the key.
public final class LockHolder {
  private LockHolder() {}

  /// Starts the program as a process.
  public static Process start(String endpoint, String lock, String key, Duration lease)
      throws IOException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            LockHolder.class.getName(),
            endpoint,
            lock,
            key,
            lease.toString())
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  public static void main(String[] arguments) throws Exception {
    try (var client = QuorateClient.connect(arguments[0]).within(PATIENCE)) {
      var held =
          client.lock(arguments[1], Duration.parse(arguments[3]), new LockListener() {}).acquire();
      System.out.println("held");
      while (true) {
        held.guarded().put(arguments[2], "holder");
        Thread.sleep(1);
      }
    } catch (QuorateException.LockLost e) {
      System.out.println("lost");
    }
  }
}

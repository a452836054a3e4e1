package io.quorate.cli.data;

import io.quorate.cli.options.Seconds;
import java.time.Duration;
import picocli.CommandLine.Option;

/// The lease of a lock or leadership that a command holds.
final class LockLease {
  @Option(
      names = "--ttl",
      paramLabel = "SECONDS",
      defaultValue = "30",
      description =
          "Time after which another process can take over if this one is killed or cut off"
              + " (default: ${DEFAULT-VALUE}).")
  long seconds;

  Duration duration() {
    Seconds.check("--ttl", (double) seconds, 1);
    return Duration.ofSeconds(seconds);
  }
}

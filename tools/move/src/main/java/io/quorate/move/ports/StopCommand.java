package io.quorate.move.ports;

import java.time.Duration;
import java.util.OptionalInt;

/// The operator's command that stops all members of etcd for good.
public interface StopCommand {
  /// A run of the command.
  interface Run {
    /// Returns the exit code; empty if the command still runs after the time.
    OptionalInt await(Duration time);
  }

  Run start();
}

package io.quorate.move.ports;

import java.time.Duration;
import java.util.OptionalInt;

/// The operator's command that stops all members of etcd for good.
public interface StopCommand {
  /// One execution of the stop command, which has been started and may still be running.
  interface Run {
    /// Waits for the stop command to end, and returns its exit code, or nothing if it is still
    /// running after the given time.
    OptionalInt await(Duration time);
  }

  Run start();
}

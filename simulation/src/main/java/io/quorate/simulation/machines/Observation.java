package io.quorate.simulation.machines;

import java.util.Comparator;

/// What one copy of a state machine has returned: the answer to a command, or the result of a read.
///
/// @param position the last command that the copy had applied
/// @param version the machine's version then
/// @param read the number of the read, or [#ANSWER]
/// @param loadedAt the position of the snapshot that the copy had loaded; 0 for none
public record Observation(long position, int version, int read, String result, long loadedAt) {
  public static final int ANSWER = -1;

  /// Sorts observations into an order in which a single machine can make them all.
  static final Comparator<Observation> IN_ORDER =
      Comparator.comparingLong(Observation::position)
          .thenComparingInt(Observation::version)
          .thenComparingInt(Observation::read);
}

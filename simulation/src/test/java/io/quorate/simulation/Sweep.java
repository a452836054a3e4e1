package io.quorate.simulation;

import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/// Runs consecutive seeds on all cores.
final class Sweep {
  /// Seeds between two checks for completeness.
  private static final int STEP = 12;

  private Sweep() {}

  static void run(long from, long seeds, LongConsumer run) {
    LongStream.range(from, from + seeds).parallel().forEach(run);
  }

  /// Continues after the least number of seeds until the runs have reached all situations. So a
  /// change of the code, which gives each seed another run, does not fail a test by chance.
  static void runUntil(
      BooleanSupplier isComplete, long from, long least, long most, LongConsumer run) {
    run(from, least, run);
    for (long done = least; done < most && !isComplete.getAsBoolean(); done += STEP) {
      run(from + done, STEP, run);
    }
  }
}

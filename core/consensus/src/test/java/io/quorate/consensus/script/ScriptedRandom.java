package io.quorate.consensus.script;

import java.util.random.RandomGenerator;

/// Returns fixed numbers that depend on the member, so that times in transcripts are readable and
/// distinct.
record ScriptedRandom(long number) implements RandomGenerator {
  @Override
  public long nextLong() {
    return number;
  }

  @Override
  public long nextLong(long bound) {
    return bound / 10 * number;
  }
}

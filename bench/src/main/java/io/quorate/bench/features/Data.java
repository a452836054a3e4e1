package io.quorate.bench.features;

import java.util.Base64;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;

/// What a store holds while its rows are timed.
///
/// @param isChurned whether each key was rewritten twice, with a compaction in between
record Data(int keys, int valueBytes, boolean isChurned) {
  private static final long STRIDE = 7_919;

  Data churned() {
    return new Data(keys, valueBytes, true);
  }

  /// Returns the number of the key that is written at the given position of a pass over all keys.
  /// The keys are written in a scattered order.
  int scattered(int place) {
    return (int) (place * STRIDE % keys);
  }

  /// Text that hardly compresses.
  String randomValue() {
    var bytes = new byte[valueBytes];
    ThreadLocalRandom.current().nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes).substring(0, valueBytes);
  }

  int randomKey() {
    return ThreadLocalRandom.current().nextInt(keys);
  }

  String titleWithoutKeys() {
    return String.format(Locale.ROOT, "%,d B, %s", valueBytes, isChurned ? "after churn" : "fresh");
  }

  String title() {
    return String.format(Locale.ROOT, "%,d keys of %s", keys, titleWithoutKeys());
  }
}

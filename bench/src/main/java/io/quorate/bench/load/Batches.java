package io.quorate.bench.load;

import io.grpc.Channel;

/// Loads many keys quickly, with transactions of many puts.
///
/// @param size the number of puts in a transaction
public record Batches(int size) {
  /// The most puts in one transaction. It is within the default of `--max-txn-ops`.
  private static final int MAX_SIZE = 100;

  private static final int BYTES = 200_000;
  private static final int IN_FLIGHT = 8;
  private static final int KEYS_PER_MESSAGE = 1_000_000;

  public interface Puts {
    /// Returns the transaction with the `count` puts that follow the first `done` puts.
    Call<?, ?> next(int done, int count);
  }

  /// Returns batches for values of the given size, small enough for a node with default settings to
  /// accept.
  public static Batches of(int valueBytes) {
    return new Batches(Math.clamp(BYTES / valueBytes, 1, MAX_SIZE));
  }

  /// Writes the given number of keys in batches, and returns the time that this took in seconds.
  public double write(Channel channel, int keys, Puts puts) throws InterruptedException {
    int batches = Math.ceilDiv(keys, size);
    long start = System.nanoTime();
    new Generator(IN_FLIGHT)
        .call(
            channel,
            sent -> sent < batches,
            number -> {
              int done = number * size;
              if (done > 0 && done % KEYS_PER_MESSAGE < size) {
                System.err.printf("  %s of %s keys are written%n", done, keys);
              }
              return puts.next(done, Math.min(size, keys - done));
            });
    return (System.nanoTime() - start) / 1e9;
  }
}

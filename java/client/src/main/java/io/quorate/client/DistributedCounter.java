package io.quorate.client;

import java.util.function.LongUnaryOperator;

/// A number in the store that clients change atomically. It is stored as decimal text, so every
/// other client can read it. A key that does not exist counts as 0.

public final class DistributedCounter {
  private final QuorateClient client;
  private final String key;

  DistributedCounter(QuorateClient client, String key) {
    this.client = client;
    this.key = key;
  }

  public long get() {
    return client.get(key).map(this::parse).orElse(0L);
  }

  private long parse(KeyValue found) {
    var text = found.value().toString();
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new IllegalStateException("key \"%s\" holds no number: %s".formatted(key, text), e);
    }
  }

  public long incrementAndGet() {
    return addAndGet(1);
  }

  /// Adds to the counter atomically, and returns the new value.
  ///
  /// @throws ArithmeticException if the sum exceeds the range of `long`
  public long addAndGet(long delta) {
    return updateAndGet(value -> Math.addExact(value, delta));
  }

  /// Replaces the value by the result of a function, which may be called several times.
  public long updateAndGet(LongUnaryOperator update) {
    return client.atomically(transaction -> {
      long value = update.applyAsLong(transaction.get(key).map(this::parse).orElse(0L));
      transaction.put(key, Long.toString(value));
      return value;
    });
  }

  /// Sets the value if it is still the expected one.
  public boolean compareAndSet(long expected, long value) {
    return client.atomically(transaction -> {
      boolean isExpected = transaction.get(key).map(this::parse).orElse(0L) == expected;
      if (isExpected) {
        transaction.put(key, Long.toString(value));
      }
      return isExpected;
    });
  }
}

package io.quorate.client;

import io.grpc.Status;
import io.quorate.api.errors.Failure;
import java.util.Set;
import java.util.function.LongUnaryOperator;

/// A number in the store that clients change atomically. It is stored as decimal text, so every
/// other client can read it. A key that does not exist counts as 0.

public final class DistributedCounter {
  /// The reasons for which the cluster refuses an addition that a read and a comparison can
  /// replace. These also produce the exceptions for a value that is not a number, and for an
  /// overflow.
  private static final Set<String> NO_ADDITION =
      Set.of(
          Failure.UNSUPPORTED_IN_TRANSACTION.name(),
          Failure.NOT_A_NUMBER.name(),
          Failure.SUM_OVERFLOWS.name());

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

  /// Adds to the counter atomically, and returns the new value. Quorate adds without a read, so
  /// callers do not conflict. At an etcd, the call compares and swaps.
  ///
  /// @throws ArithmeticException if the sum exceeds the range of `long`
  public long addAndGet(long delta) {
    try {
      return client
          .atomically(transaction -> {
            transaction.add(key, delta);
            return transaction;
          })
          .sum();
    } catch (QuorateException.Refused e) {
      if (!e.code().equals(Status.Code.UNIMPLEMENTED.name()) && !NO_ADDITION.contains(e.reason())) {
        throw e;
      }
      return updateAndGet(value -> Math.addExact(value, delta));
    }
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

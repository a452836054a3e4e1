package io.quorate.store.etcd.commit;

import io.quorate.base.Codec;
import io.quorate.store.etcd.request.TransactionId;
import java.util.Comparator;

/// One try to commit a transaction by votes. A client that repeats its call causes further
/// attempts, of which at most one commits.
///
/// @param number a random number; 0 stands for the two-phase commit of version 0.9.0
public record Attempt(TransactionId id, long number) implements Comparable<Attempt> {
  private static final Comparator<Attempt> ORDER =
      Comparator.comparingLong(Attempt::number).thenComparing(Attempt::id);

  public static final Codec<Attempt> CODEC =
      Codec.of(
          (attempt, out) -> {
            TransactionId.CODEC.write(attempt.id, out);
            out.u64(attempt.number);
          },
          in -> new Attempt(TransactionId.CODEC.read(in), in.u64()));

  @Override
  public int compareTo(Attempt other) {
    return ORDER.compare(this, other);
  }
}

package io.quorate.consensus;

import io.quorate.base.Codec;

/// Identifies a batch uniquely, so that it takes effect once, however often it is proposed.
///
/// @param origin the replica whose clients wait for the batch
/// @param incarnation the incarnation of the origin that created the batch
/// @param number 1, 2, 3 … within that incarnation
public record BatchId(ReplicaId origin, long incarnation, long number) {
  public static final Codec<BatchId> CODEC =
      Codec.of(
          (id, out) -> {
            ReplicaId.CODEC.write(id.origin, out);
            out.varint(id.incarnation);
            out.varint(id.number);
          },
          in -> new BatchId(ReplicaId.CODEC.read(in), in.count(), in.count()));

  @Override
  public String toString() {
    return origin + "/" + incarnation + "/" + number;
  }
}

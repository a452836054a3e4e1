package io.quorate.consensus;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;

/// Identifies a batch uniquely, so that it takes effect once, however often it is proposed.
///
/// @param origin the replica whose clients wait for the batch
/// @param incarnation the incarnation of the origin that created the batch
/// @param number 1, 2, 3 … within that incarnation
public record BatchId(ReplicaId origin, long incarnation, long number) {
  public static final Codec<BatchId> CODEC =
      new Codec<>() {
        @Override
        public void write(BatchId id, WireWriter out) {
          ReplicaId.CODEC.write(id.origin, out);
          out.varint(id.incarnation);
          out.varint(id.number);
        }

        @Override
        public BatchId read(WireReader in) throws MalformedException {
          return new BatchId(ReplicaId.CODEC.read(in), in.count(), in.count());
        }
      };

  @Override
  public String toString() {
    return origin + "/" + incarnation + "/" + number;
  }
}

package io.quorate.replica.apply;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.InvariantException;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Era;
import io.quorate.journal.FormatException;
import io.quorate.replica.ports.StateMachine;

/// The metadata that a replica stores with the state machine's own state. They are written in the
/// same atomic writes as that state, and are part of its images.
///
/// @param era the era of the entry after the last applied one
/// @param windows which batches took effect
public record ReplicaMetadata(Era era, BatchWindows windows) {
  private static final int VERSION = 1;

  static final Codec<ReplicaMetadata> CODEC =
      Codec.of(
          (metadata, out) -> {
            out.u8(VERSION);
            Era.CODEC.write(metadata.era, out);
            BatchWindows.CODEC.write(metadata.windows, out);
          },
          in -> {
            int version = in.u8();
            if (version != VERSION) {
              throw new FormatException("the replica's metadata", version, VERSION);
            }
            return new ReplicaMetadata(Era.CODEC.read(in), BatchWindows.CODEC.read(in));
          });

  /// Decodes the metadata that a replica has stored with a state.
  public static ReplicaMetadata of(StateMachine.Durable state) {
    try {
      return CODEC.decode(state.metadata());
    } catch (MalformedException e) {
      throw new InvariantException(
          "the metadata of the state at %s cannot be read: %s"
              .formatted(state.applied(), e.getMessage()));
    }
  }

  Bytes encode() {
    return CODEC.encode(this);
  }
}

package io.quorate.consensus;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;

/// The payload of an entry. Protocols order payloads without reading the commands of a batch.
public sealed interface Payload {
  /// A no-op: a new leader's first entry, or the filler of a gap.
  record NoOp() implements Payload {}

  /// A batch of encoded commands for the state machine. Its bytes never change.
  record Batch(BatchId id, Bytes commands) implements Payload {}

  /// The last entry of an era. It names the next era.
  record StopSign(Era next) implements Payload {}

  /// Returns the approximate size of the payload in memory and on the wire, in bytes.
  default int size() {
    return this instanceof Batch batch ? 48 + batch.commands.length() : 64;
  }

  Codec<Payload> CODEC =
      new Codec<>() {
        @Override
        public void write(Payload payload, WireWriter out) {
          switch (payload) {
            case NoOp() -> out.u8(0);
            case Batch(var id, var commands) -> {
              out.u8(1);
              BatchId.CODEC.write(id, out);
              out.bytes(commands);
            }
            case StopSign(var next) -> {
              out.u8(2);
              Era.CODEC.write(next, out);
            }
          }
        }

        @Override
        public Payload read(WireReader in) throws MalformedException {
          int kind = in.u8();
          return switch (kind) {
            case 0 -> new NoOp();
            case 1 -> new Batch(BatchId.CODEC.read(in), in.bytes());
            case 2 -> new StopSign(Era.CODEC.read(in));
            default -> throw new MalformedException("unknown kind of payload: " + kind);
          };
        }
      };
}

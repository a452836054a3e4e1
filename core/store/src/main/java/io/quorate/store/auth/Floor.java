package io.quorate.store.auth;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;

/// The request of [Command.Type#RAISE_FLOOR]: a version of the policy.
///
/// @param isEnabled whether authentication is on in that version
public record Floor(long version, boolean isEnabled) {
  public static final Codec<Floor> CODEC =
      new Codec<>() {
        @Override
        public void write(Floor floor, WireWriter out) {
          out.varint(floor.version);
          out.bool(floor.isEnabled);
        }

        @Override
        public Floor read(WireReader in) throws MalformedException {
          return new Floor(in.count(), in.bool());
        }
      };
}

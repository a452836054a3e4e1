package io.quorate.store.auth;

import io.quorate.base.Codec;

/// The request of [Command.Type#RAISE_FLOOR]: a version of the policy.
///
/// @param isEnabled whether authentication is on in that version
public record Floor(long version, boolean isEnabled) {
  public static final Codec<Floor> CODEC =
      Codec.of(
          (floor, out) -> {
            out.varint(floor.version);
            out.bool(floor.isEnabled);
          },
          in -> new Floor(in.count(), in.bool()));
}

package io.quorate.store.cluster.users;

import io.quorate.base.Codec;

/// The request of [UserCommands#RAISE_MIN_VERSION]: a version of the policy.
///
/// @param isEnabled whether authentication is on in that version
public record MinPolicyVersion(long version, boolean isEnabled) {
  public static final Codec<MinPolicyVersion> CODEC =
      Codec.of(
          (minVersion, out) -> {
            out.varint(minVersion.version);
            out.bool(minVersion.isEnabled);
          },
          in -> new MinPolicyVersion(in.count(), in.bool()));
}

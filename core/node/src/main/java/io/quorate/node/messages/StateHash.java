package io.quorate.node.messages;

import io.quorate.base.Codec;

/// A hash of a replica's data.
///
/// @param revision the last revision that the hash covers
/// @param compacted the revision up to which the data was compacted. Two hashes are comparable only
///   if both revisions are equal
public record StateHash(long revision, long compacted, int hash) {
  static final Codec<StateHash> CODEC =
      Codec.of(
          (hash, out) -> {
            out.u64(hash.revision);
            out.u64(hash.compacted);
            out.u32(hash.hash);
          },
          in -> new StateHash(in.u64(), in.u64(), in.u32()));
}

package io.quorate.store.storage.mvcc;

import io.quorate.base.Codec;

/// What is stored for a session in addition to its answers.
///
/// @param lease the session ends with this lease
/// @param acknowledged commands up to this number have no effect any more
public record SessionState(long lease, long acknowledged) {
  public static final Codec<SessionState> CODEC =
      Codec.of(
          (state, out) -> {
            out.u64(state.lease);
            out.varint(state.acknowledged);
          },
          in -> new SessionState(in.u64(), in.count()));
}

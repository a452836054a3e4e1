package io.quorate.store.etcd.session;

import io.quorate.base.Codec;
import io.quorate.store.storage.memtable.Memtable;
import io.quorate.store.storage.memtable.RecordType;
import io.quorate.store.storage.mvcc.MetaKey;
import org.jspecify.annotations.Nullable;

/// What is stored for a session in addition to its answers.
///
/// @param lease the session ends with this lease; 0 in an admin session
/// @param acknowledged commands up to this number have no effect any more
/// @param salt the random part of its id for clients; 0 if it has none
/// @param ttlSeconds how long an admin session lasts; 0 in any other session
public record SessionState(long lease, long acknowledged, long salt, long ttlSeconds) {
  /// The codec of a session's state. The last fields are optional, so the codec can only read a
  /// whole record, not a part of a larger one.
  public static final Codec<SessionState> CODEC =
      Codec.of(
          (state, out) -> {
            out.u64(state.lease);
            out.varint(state.acknowledged);
            if (state.salt != 0 || state.isAdmin()) {
              out.u64(state.salt);
            }
            if (state.isAdmin()) {
              out.varint(state.ttlSeconds);
            }
          },
          in ->
              new SessionState(
                  in.u64(),
                  in.count(),
                  in.remaining() > 0 ? in.u64() : 0,
                  in.remaining() > 0 ? in.count() : 0));

  public static final RecordType<SessionState> RECORDS = RecordType.of(MetaKey.SESSION, CODEC);

  public boolean isAdmin() {
    return ttlSeconds > 0;
  }

  /// Writes the record of a session to the memtable.
  ///
  /// @param state null to delete the record, because the session has ended
  public static void put(Memtable memtable, long id, @Nullable SessionState state) {
    RECORDS.put(memtable, MetaKey.SESSION.with(id), state, 0);
  }
}

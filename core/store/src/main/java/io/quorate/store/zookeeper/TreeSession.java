package io.quorate.store.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;

/// The stored state of a ZooKeeper session, which is the value of the session's key.
///
/// @param connection counts the connections of the session. Only the newest one may write
/// @param pathBytes the total length of the paths of the session's ephemeral znodes
public record TreeSession(
    int timeoutMillis, Bytes passwordHash, long connection, int ephemerals, long pathBytes) {
  /// The maximum number of ephemeral znodes in a session. The end of a session deletes all of them
  /// in one revision, which has to fit into memory.
  static final int MAX_EPHEMERALS = 20_000;

  static final long MAX_PATH_BYTES = 4 << 20;

  public static final Codec<TreeSession> CODEC =
      Codec.of(
          (session, out) -> {
            out.varint(session.timeoutMillis);
            out.bytes(session.passwordHash);
            out.varint(session.connection);
            out.varint(session.ephemerals);
            out.varint(session.pathBytes);
          },
          in ->
              new TreeSession(
                  (int) in.varint(), in.bytes(), in.varint(), (int) in.varint(), in.varint()));

  /// Returns the TTL of the session's lease. The lease lasts 2 seconds longer than the session's
  /// timeout, so that a client notices a lost connection before its session expires.
  long leaseSeconds() {
    return Math.ceilDiv(timeoutMillis, 1000) + 2L;
  }

  TreeSession reconnected(Bytes nextHash) {
    return new TreeSession(timeoutMillis, nextHash, connection + 1, ephemerals, pathBytes);
  }

  /// Returns a copy of this session that accounts for a created or deleted ephemeral znode.
  ///
  /// @param count 1 for a new ephemeral, and -1 for a deleted one
  TreeSession counting(Bytes path, int count) {
    return new TreeSession(
        timeoutMillis,
        passwordHash,
        connection,
        ephemerals + count,
        pathBytes + (long) count * path.length());
  }

  boolean isWithinLimits() {
    return ephemerals <= MAX_EPHEMERALS && pathBytes <= MAX_PATH_BYTES;
  }
}

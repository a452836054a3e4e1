package io.quorate.store.storage.mvcc;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;

/// The first byte of each kind of key in the family `META`. The numbers must never change, and a
/// new kind takes the next free number.
///
/// The comments below name the rest of each key. The codecs of the values are in the packages of
/// their subjects.
public enum MetaKey {
  /// The format version: 1, or 2 with a feature level.
  FORMAT(0x00),
  /// The log position of the store: the last applied entry, the replica's own data, and the number
  /// of applied commands of the next entry.
  APPLIED(0x01),
  REVISIONS(0x02),
  PURGE_PROGRESS(0x03),
  /// The record of a node of the cluster, keyed by node id.
  NODE(0x04),
  /// The record of a lease, keyed by lease id.
  LEASE(0x05),
  LESSORSHIP(0x06),
  /// The live [Version] of a key that is attached to a lease, keyed by lease id and key.
  ATTACHED(0x07),
  /// An active alarm, keyed by its type and node id. The value is empty.
  ALARM(0x08),
  /// Identifies the snapshot from which the store was restored; absent if it began empty.
  ORIGIN(0x09),
  /// The feature level; absent if it is 0.
  FEATURE_LEVEL(0x0A),
  /// The state of a client's session, keyed by session id.
  SESSION(0x0B),
  /// The answer to a command of a session, keyed by session id and the command's number.
  ANSWER(0x0C),
  /// The directory of groups; absent if there was never a group other than `default`.
  GROUPS(0x0D),
  /// The record of a transaction across groups, keyed by transaction id and attempt.
  TRANSACTION(0x0E),
  /// The cluster's plan; absent before the first change of members or of a protocol.
  PLAN(0x0F),
  /// A record about users and roles, keyed by its kind and name.
  AUTH(0x10),
  /// A pending delete, keyed by its number. The numbers begin at 0 and have no gap.
  PENDING_DELETE(0x11),
  /// The sizes of a value file, keyed by the file's number.
  VALUE_FILE(0x12),
  /// How much of its snapshot a group has received while it is being restored.
  LOAD_PROGRESS(0x13),
  /// The total size of all versions as it is counted for the quota; absent if the versions have yet
  /// to be counted.
  COUNTED_BYTES(0x14),
  /// The tick counter by which long leases are timed; absent if it is 0.
  LEASE_TICKS(0x15),

  /// The state of a migration from etcd; absent unless the group follows an etcd, or has done so.
  FOLLOWING(0x16),
  /// A flag that is present if the group is a ZooKeeper tree that has ever had a restricting ACL.
  /// The value is empty.
  RESTRICTED_TREE(0x17),
  /// The [VersionSum] of all versions; absent if they have to be summed up.
  VERSION_SUM(0x18);

  static {
    int next = 0;
    for (var kind : values()) {
      require(kind.number == next, "%s needs the number %s", kind, next);
      next++;
    }
  }

  private final int number;

  MetaKey(int number) {
    this.number = number;
  }

  int number() {
    return number;
  }

  /// Returns the key that consists only of this kind's first byte. It is also the lower bound of
  /// all keys of this kind.
  public Bytes key() {
    return Bytes.of(new byte[] {(byte) number});
  }

  /// The end of the keys of this kind, exclusive.
  public Bytes end() {
    return Bytes.of(new byte[] {(byte) (number + 1)});
  }

  /// Returns the key of this kind that has the given numbers after its first byte.
  public Bytes with(long... numbers) {
    var out = new WireWriter(1 + Long.BYTES * numbers.length);
    out.u8(number);
    for (long each : numbers) {
      out.u64(each);
    }
    return Bytes.of(out.array());
  }

  public Bytes with(Bytes rest) {
    return key().concat(rest);
  }

  /// Reads one of the numbers in a key that [#with] has made. The first number is at place 0.
  public static long numberIn(Bytes key, int place) {
    return Layout.readLong(key, 1 + Long.BYTES * place);
  }
}

package io.quorate.store.storage.mvcc;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;

/// The first byte of each kind of key in the family `META`. The numbers must never change, and a
/// new kind takes the next one.
///
/// In the comments below, the parentheses show the rest of the key. The codecs of the values are in
/// the packages of their subjects.
public enum MetaKey {
  /// The format version: 1, or 2 with a feature level.
  FORMAT(0x00),
  /// The last applied entry, the replica's own data, and the applied commands of the next entry.
  APPLIED(0x01),
  REVISIONS(0x02),
  PURGE_PROGRESS(0x03),
  /// (node id)
  NODE(0x04),
  /// (lease id)
  LEASE(0x05),
  LESSORSHIP(0x06),
  /// (lease id, key) The live [Version] of a key that is attached to the lease.
  ATTACHED(0x07),
  /// (type, node id) An active alarm. The value is empty.
  ALARM(0x08),
  /// Identifies the snapshot from which the store was restored; absent if it began empty.
  ORIGIN(0x09),
  /// The feature level; absent if it is 0.
  FEATURE_LEVEL(0x0A),
  /// (session id)
  SESSION(0x0B),
  /// (session id, number) The answer to a command of the session.
  ANSWER(0x0C),
  /// The directory of groups; absent if there was never a group other than `default`.
  GROUPS(0x0D),
  /// (transaction id)
  TRANSACTION(0x0E),
  /// The cluster's plan; absent before the first change of members or of a protocol.
  PLAN(0x0F),
  /// (kind, name) A record about users and roles.
  AUTH(0x10),
  /// (number) A pending delete. The numbers begin at 0 and have no gap.
  PENDING_DELETE(0x11),
  /// (number)
  VALUE_FILE(0x12),
  /// How much of its snapshot a restored group has got.
  LOAD_PROGRESS(0x13),
  /// The counted size of all versions; absent if they have to be counted.
  COUNTED_BYTES(0x14),
  /// The count of ticks for long leases; absent if it is 0.
  LEASE_TICKS(0x15),

  /// The state of a migration from etcd; absent unless the group follows an etcd, or has done so.
  FOLLOWING(0x16),
  /// Present if the group is a tree that has had a restricting ACL. The value is empty.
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

  /// The key that consists of this byte alone. It is also the start of all keys of this kind.
  public Bytes key() {
    return Bytes.of(new byte[] {(byte) number});
  }

  /// The end of the keys of this kind, exclusive.
  public Bytes end() {
    return Bytes.of(new byte[] {(byte) (number + 1)});
  }

  /// The key with these numbers after its first byte.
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

  /// Reads a number of a key that [#with] has made. The first one has the place 0.
  public static long numberIn(Bytes key, int place) {
    return Layout.readLong(key, 1 + Long.BYTES * place);
  }
}

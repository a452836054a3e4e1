package io.quorate.store.storage.mvcc;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.NodeEntry;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.EngineException;

/// The layout of the data in an [Engine]. No other class knows it.
///
/// | family | key | value |
/// | --- | --- | --- |
/// | `REV` | revision (8 bytes), position within it (4 bytes) | encoded `mvccpb.KeyValue`, or a pointer to it: see [io.quorate.store.storage.values] |
/// | `IDX` | escaped key, 00 00 | the live [Version] |
/// | `IDX` | escaped key, 00 01, inverted revision and position | a superseded [Version] or a delete |
/// | `META` | 00 | format version: 1, or 2 with a feature level |
/// | `META` | 01 | last applied entry, the replica's own data, and how many commands of the next entry are applied |
/// | `META` | 02 | newest and compacted revision |
/// | `META` | 03 | progress of deleting compacted versions |
/// | `META` | 04, node id | a [NodeEntry] |
/// | `META` | 05, lease id | a [Meta.Lease] |
/// | `META` | 06 | the [Lessorship] |
/// | `META` | 07, lease id, key | the live [Version] of a key attached to the lease |
/// | `META` | 08, type, node id | an active [Alarm] |
/// | `META` | 09 | number of the snapshot from which the store was restored; absent if it began empty |
/// | `META` | 0A | the feature level; absent if it is 0 |
/// | `META` | 0B, session id | a [SessionState] |
/// | `META` | 0C, session id, number | the answer to a command of the session |
/// | `META` | 0D | the [GroupDirectory]; absent if there was never a group beside `default` |
/// | `META` | 0E, transaction id | a [TransactionRecord] |
/// | `META` | 0F | the `ClusterPlan`; absent before the first change of members or of a protocol |
/// | `META` | 10, key | a record about users and roles, see [StoredAuth] |
/// | `META` | 11, number | a [PendingDelete]; the numbers begin at 0 and have no gap |
/// | `META` | 12, number | a [Meta.ValueFile] |
/// | `META` | 13 | the [Meta.LoadProgress] of a restored group |
/// | `META` | 14 | the counted size of all versions; absent if they have to be counted |
/// | `META` | 15 | the count of ticks for long leases; absent if it is 0 |
///
/// Numbers are big-endian, so that they sort as bytes. Revision and position in the history are
/// bitwise inverted, so that the newest superseded version comes first. Escaping puts FF after each
/// 00 of a key. This keeps the order of keys, and separates the entries of a key from those of
/// longer keys.
public final class Layout {
  /// The length of a key in `REV`.
  public static final int REVISION_LENGTH = 12;

  static final int FORMAT = 1;

  /// The format of a store with a feature level. Versions without feature levels refuse it.
  static final int FORMAT_WITH_LEVEL = 2;

  static final Bytes META_FORMAT = Bytes.of(new byte[] {0});
  static final Bytes META_APPLIED = Bytes.of(new byte[] {1});
  static final Bytes META_REVISIONS = Bytes.of(new byte[] {2});
  static final Bytes META_PURGE_PROGRESS = Bytes.of(new byte[] {3});
  static final Bytes META_NODES = Bytes.of(new byte[] {4});
  static final Bytes META_NODES_END = Bytes.of(new byte[] {5});
  static final Bytes META_LEASES = META_NODES_END;
  static final Bytes META_LEASES_END = Bytes.of(new byte[] {6});
  static final Bytes META_LESSORSHIP = META_LEASES_END;
  static final Bytes META_ATTACHED = Bytes.of(new byte[] {7});
  static final Bytes META_ATTACHED_END = Bytes.of(new byte[] {8});
  static final Bytes META_ALARMS = META_ATTACHED_END;
  static final Bytes META_ALARMS_END = Bytes.of(new byte[] {9});
  static final Bytes META_ORIGIN = META_ALARMS_END;
  static final Bytes META_FEATURE_LEVEL = Bytes.of(new byte[] {10});
  static final Bytes META_SESSIONS = Bytes.of(new byte[] {11});
  private static final Bytes META_ANSWERS = Bytes.of(new byte[] {12});
  static final Bytes META_ANSWERS_END = Bytes.of(new byte[] {13});
  static final Bytes META_GROUPS = META_ANSWERS_END;
  static final Bytes META_TRANSACTIONS = Bytes.of(new byte[] {14});
  static final Bytes META_TRANSACTIONS_END = Bytes.of(new byte[] {15});
  static final Bytes META_PLAN = META_TRANSACTIONS_END;
  static final Bytes META_AUTH = Bytes.of(new byte[] {16});
  static final Bytes META_AUTH_END = Bytes.of(new byte[] {17});
  private static final Bytes META_PENDING_DELETES = META_AUTH_END;
  static final Bytes META_VALUE_FILES = Bytes.of(new byte[] {18});
  static final Bytes META_VALUE_FILES_END = Bytes.of(new byte[] {19});
  static final Bytes META_LOAD_PROGRESS = META_VALUE_FILES_END;
  static final Bytes META_COUNTED_BYTES = Bytes.of(new byte[] {20});
  static final Bytes META_LEASE_TICKS = Bytes.of(new byte[] {21});

  private static final int NEWEST = 0;
  private static final int HISTORY = 1;
  private static final int BEHIND = 2;
  private static final byte ESCAPE = (byte) 0xff;
  private static final int NUMBERED_LENGTH = 9;

  private Layout() {}

  static Bytes node(long id) {
    return numbered(META_NODES, id);
  }

  private static Bytes numbered(Bytes kind, long id) {
    var out = new WireWriter(NUMBERED_LENGTH);
    out.raw(kind);
    out.u64(id);
    return Bytes.of(out.array());
  }

  static Bytes pendingDelete(int number) {
    return numbered(META_PENDING_DELETES, number);
  }

  static Bytes valueFile(long number) {
    return numbered(META_VALUE_FILES, number);
  }

  /// The number in the entry of a value file.
  static long valueFile(Bytes entry) {
    return readLong(entry, 1);
  }

  // Leases

  public static Bytes lease(long id) {
    return numbered(META_LEASES, id);
  }

  /// The lease id in an entry.
  public static long lease(Bytes entry) {
    return readLong(entry, 1);
  }

  /// The entry that attaches a key to a lease.
  public static Bytes attached(long lease, Bytes key) {
    var out = new WireWriter(NUMBERED_LENGTH + key.length());
    out.raw(META_ATTACHED);
    out.u64(lease);
    out.raw(key);
    return Bytes.of(out.array());
  }

  /// The end of a lease's attached keys, exclusive.
  static Bytes attachedEnd(long lease) {
    return lease == -1 ? META_ATTACHED_END : numbered(META_ATTACHED, lease + 1);
  }

  /// The key in an entry that attaches it.
  static Bytes attachedKey(Bytes entry) {
    return entry.from(NUMBERED_LENGTH);
  }

  // Alarms

  static Bytes alarm(Alarm alarm) {
    var out = new WireWriter(NUMBERED_LENGTH + 8);
    out.raw(META_ALARMS);
    out.u64(alarm.type());
    out.u64(alarm.node());
    return Bytes.of(out.array());
  }

  static Alarm alarm(Bytes entry) {
    return new Alarm(readLong(entry, NUMBERED_LENGTH), readLong(entry, 1));
  }

  // Sessions

  static Bytes session(long id) {
    return numbered(META_SESSIONS, id);
  }

  static Bytes answer(long session, long number) {
    var out = new WireWriter(NUMBERED_LENGTH + 8);
    out.raw(META_ANSWERS);
    out.u64(session);
    out.u64(number);
    return Bytes.of(out.array());
  }

  static boolean isAnswer(Bytes entry) {
    return entry.at(0) == META_ANSWERS.at(0);
  }

  /// The session id in the entry of a session or an answer.
  static long session(Bytes entry) {
    return readLong(entry, 1);
  }

  /// The number of the command in the entry of an answer.
  static long sequence(Bytes entry) {
    return readLong(entry, NUMBERED_LENGTH);
  }

  // Transactions

  static Bytes transaction(TransactionId id) {
    var out = new WireWriter();
    out.raw(META_TRANSACTIONS);
    TransactionId.CODEC.write(id, out);
    return out.toBytes();
  }

  // Users and roles

  static Bytes auth(Bytes key) {
    var out = new WireWriter(1 + key.length());
    out.raw(META_AUTH);
    out.raw(key);
    return Bytes.of(out.array());
  }

  // REV

  public static Bytes revision(long mod, int sub) {
    var out = new WireWriter(REVISION_LENGTH);
    out.u64(mod);
    out.u32(sub);
    return Bytes.of(out.array());
  }

  public static long mod(Bytes revision) {
    return readLong(revision, 0);
  }

  public static int sub(Bytes revision) {
    return readSub(revision, 0);
  }

  private static long readLong(Bytes bytes, int at) {
    try {
      return new WireReader(bytes.from(at)).u64();
    } catch (MalformedException e) {
      throw new EngineException("corrupt number in a stored key: " + e.getMessage(), e);
    }
  }

  private static int readSub(Bytes bytes, int at) {
    try {
      return new WireReader(bytes.from(at + 8)).u32();
    } catch (MalformedException e) {
      throw new EngineException("corrupt revision in a stored key: " + e.getMessage(), e);
    }
  }

  // IDX

  /// A key as it appears in `IDX`.
  public static Bytes escaped(Bytes key) {
    int zeros = zerosIn(key);
    if (zeros == 0) {
      return key;
    }
    var escaped = new byte[key.length() + zeros];
    int at = 0;
    for (int i = 0; i < key.length(); i++) {
      escaped[at++] = key.at(i);
      if (key.at(i) == 0) {
        escaped[at++] = ESCAPE;
      }
    }
    return Bytes.of(escaped);
  }

  static Bytes unescaped(Bytes escaped) {
    int zeros = zerosIn(escaped);
    if (zeros == 0) {
      return escaped;
    }
    var key = new byte[escaped.length() - zeros];
    int at = 0;
    for (int i = 0; i < escaped.length(); i++) {
      key[at++] = escaped.at(i);
      if (escaped.at(i) == 0) {
        i++;
      }
    }
    return Bytes.of(key);
  }

  private static int zerosIn(Bytes bytes) {
    int zeros = 0;
    for (int i = nextZero(bytes, 0); i < bytes.length(); i = nextZero(bytes, i + 1)) {
      zeros++;
    }
    return zeros;
  }

  /// The position of the next zero, or the length. A scan passes each byte of each key several
  /// times, so this reads the array directly.
  private static int nextZero(Bytes bytes, int from) {
    var array = bytes.array();
    int end = bytes.offset() + bytes.length();
    int at = bytes.offset() + from;
    while (at < end && array[at] != 0) {
      at++;
    }
    return at - bytes.offset();
  }

  private static Bytes entry(Bytes escaped, int kind) {
    var entry = new byte[escaped.length() + 2];
    System.arraycopy(escaped.array(), escaped.offset(), entry, 0, escaped.length());
    entry[escaped.length() + 1] = (byte) kind;
    return Bytes.of(entry);
  }

  /// The entry of a key's live version. It is also the start of all entries of the key.
  public static Bytes newest(Bytes escaped) {
    return entry(escaped, NEWEST);
  }

  /// The end of a key's entries, exclusive.
  static Bytes endOf(Bytes escaped) {
    return entry(escaped, BEHIND);
  }

  /// The entry of a superseded version or a delete.
  public static Bytes history(Bytes escaped, long mod, int sub) {
    var out = new WireWriter(escaped.length() + 2 + REVISION_LENGTH);
    out.raw(escaped);
    out.u8(0);
    out.u8(HISTORY);
    out.u64(~mod);
    out.u32(~sub);
    return Bytes.of(out.array());
  }

  /// The start of a key's history without the changes after a revision.
  static Bytes historyUpTo(Bytes escaped, long mod) {
    return history(escaped, mod, -1);
  }

  /// The start of a key's history before a change: the entry found there is the version that the
  /// change superseded.
  public static Bytes historyBefore(Bytes escaped, long mod, int sub) {
    return sub == 0 ? history(escaped, mod - 1, -1) : history(escaped, mod, sub - 1);
  }

  /// The escaped key in an entry.
  public static Bytes escapedKeyOf(Bytes entry) {
    for (int i = nextZero(entry, 0); i < entry.length() - 1; i = nextZero(entry, i + 2)) {
      if (entry.at(i + 1) != ESCAPE) {
        return entry.slice(0, i);
      }
    }
    throw new EngineException("corrupt index entry: " + entry);
  }

  static boolean isNewest(Bytes entry, Bytes escapedKey) {
    return entry.at(escapedKey.length() + 1) == NEWEST;
  }

  /// The revision in an entry of a key's history.
  static long historyMod(Bytes entry, Bytes escapedKey) {
    return ~readLong(entry, escapedKey.length() + 2);
  }
}

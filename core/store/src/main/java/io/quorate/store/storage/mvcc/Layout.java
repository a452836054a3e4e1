package io.quorate.store.storage.mvcc;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.EngineException;

/// The layout of the data in an [Engine].
///
/// | family | key | value |
/// | --- | --- | --- |
/// | `REV` | revision (8 bytes), position within it (4 bytes) | encoded `mvccpb.KeyValue`, or a pointer to it: see [io.quorate.store.storage.values] |
/// | `IDX` | escaped key, 00 00 | the live [Version] |
/// | `IDX` | escaped key, 00 01, inverted revision and position | a superseded [Version] or a delete |
/// | `META` | see [MetaKey] | metadata, and the records of the subjects |
///
/// Numbers are big-endian, so that they sort as bytes. In the history of a key, the revision and
/// the position within it are bitwise inverted, so that the newest superseded version comes first.
/// Escaping puts FF after each 00 of a key. This keeps the order of keys, and separates the entries
/// of a key from the entries of longer keys.
public final class Layout {
  /// The length of a key in `REV`.
  public static final int REVISION_LENGTH = 12;

  /// A key with more bytes than this counts as *long*. Long keys make the indexes of an engine's
  /// files so large that they take much memory, and slow each lookup.
  public static final int LONG_KEY_BYTES = 32 << 10;

  static final int FORMAT = 1;

  /// The format version of a store that has a feature level. Releases that do not know feature
  /// levels refuse such a store.
  static final int FORMAT_WITH_LEVEL = 2;

  private static final int NEWEST = 0;
  private static final int HISTORY = 1;
  private static final int BEHIND = 2;
  private static final byte ESCAPE = (byte) 0xff;
  private static final int NUMBERED_LENGTH = 9;

  private Layout() {}

  /// Returns the key of the `META` entry that attaches `key` to a lease.
  public static Bytes attached(long lease, Bytes key) {
    var out = new WireWriter(NUMBERED_LENGTH + key.length());
    out.u8(MetaKey.ATTACHED.number());
    out.u64(lease);
    out.raw(key);
    return Bytes.of(out.array());
  }

  /// Returns the exclusive upper bound of the `META` entries that attach keys to a lease.
  static Bytes attachedEnd(long lease) {
    return lease == -1 ? MetaKey.ATTACHED.end() : MetaKey.ATTACHED.with(lease + 1);
  }

  /// Extracts the client's key from a `META` entry that attaches it to a lease.
  static Bytes attachedKey(Bytes entry) {
    return entry.from(NUMBERED_LENGTH);
  }

  // The methods below encode and decode the keys of the family `REV`.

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

  static long readLong(Bytes bytes, int at) {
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

  // The methods below encode and decode the keys of the family `IDX`.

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

  public static Bytes unescaped(Bytes escaped) {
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

  /// Returns the position of the next zero byte, or the length if there is none. It reads the array
  /// directly for speed, because a scan passes over each byte of each key several times.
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

  /// Returns the `IDX` key under which a key's live version is stored. It is also the lower bound
  /// of all `IDX` entries of that key.
  public static Bytes newest(Bytes escaped) {
    return entry(escaped, NEWEST);
  }

  /// Returns the exclusive upper bound of a key's entries in `IDX`.
  static Bytes endOf(Bytes escaped) {
    return entry(escaped, BEHIND);
  }

  /// Returns the `IDX` key under which a superseded version or a delete is stored.
  public static Bytes history(Bytes escaped, long mod, int sub) {
    var out = new WireWriter(escaped.length() + 2 + REVISION_LENGTH);
    out.raw(escaped);
    out.u8(0);
    out.u8(HISTORY);
    out.u64(~mod);
    out.u32(~sub);
    return Bytes.of(out.array());
  }

  /// Where to seek in a key's history to skip the changes after a revision.
  static Bytes historyUpTo(Bytes escaped, long mod) {
    return history(escaped, mod, -1);
  }

  /// Where to seek in a key's history for the version that a change has superseded.
  public static Bytes historyBefore(Bytes escaped, long mod, int sub) {
    return sub == 0 ? history(escaped, mod - 1, -1) : history(escaped, mod, sub - 1);
  }

  /// Extracts the escaped key from the key of an `IDX` entry.
  public static Bytes escapedKeyOf(Bytes entry) {
    for (int i = nextZero(entry, 0); i < entry.length() - 1; i = nextZero(entry, i + 2)) {
      if (entry.at(i + 1) != ESCAPE) {
        return entry.slice(0, i);
      }
    }
    throw new EngineException("corrupt index entry: " + entry);
  }

  public static boolean isNewest(Bytes entry, Bytes escapedKey) {
    return entry.at(escapedKey.length() + 1) == NEWEST;
  }

  /// The revision in an entry of a key's history.
  static long historyMod(Bytes entry, Bytes escapedKey) {
    return ~readLong(entry, escapedKey.length() + 2);
  }
}

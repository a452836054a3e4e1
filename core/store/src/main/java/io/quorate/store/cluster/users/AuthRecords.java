package io.quorate.store.cluster.users;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.storage.engine.EngineException;
import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.memtable.Memtable;
import io.quorate.store.storage.memtable.RecordType;
import io.quorate.store.storage.mvcc.MetaKey;
import org.jspecify.annotations.Nullable;

/// The records of this package. Their keys follow [MetaKey#AUTH].
///
/// | key | value |
/// | --- | --- |
/// | 00 | the version of the policy, whether authentication is on, and the version of the last change for the whole cluster if that is older |
/// | 01, name | a [User] |
/// | 02, name | a [Role] |
/// | 03, hash | a [Token] |
/// | 04 | the minimum version |
/// | 05, session id | the id of the session's owner |
/// | 06, group | the version of the last change of a [Tenant] |
/// | 07, hash | a [Token] that was logged out, and has not expired |
/// | 08, hash | nothing; the name of one of the [FormerUsers] has this hash |
/// | 09, name | the time at which a user has taken the name of a former user |
/// | 0A, line | nothing; the line describes one of the [RevokedCertificates] |
public final class AuthRecords {
  public static final RecordType<Bytes> RECORDS =
      RecordType.of(
          MetaKey.AUTH, Codec.of((value, out) -> out.raw(value), in -> in.raw(in.remaining())));

  static final int STATE = 0;
  static final int USER = 1;
  static final int ROLE = 2;
  static final int TOKEN = 3;
  static final int MIN_VERSION = 4;
  static final int OWNER = 5;
  static final int TENANT = 6;
  static final int LOGOUT = 7;
  static final int FORMER_NAME = 8;
  static final int START = 9;
  static final int REVOCATION = 10;

  /// Receives a changed record.
  interface Writer {
    /// Stores a record under its key.
    ///
    /// @param value null to delete the record
    void put(Bytes key, @Nullable Bytes value);
  }

  /// Receives a stored record.
  interface Reader {
    /// Reads one stored record.
    ///
    /// @param name the record's key without the byte for its kind
    void read(Bytes name, WireReader value) throws MalformedException;
  }

  private AuthRecords() {}

  /// Writes a record of users, roles or tokens to the memtable.
  ///
  /// @param value null to delete the record
  public static void put(Memtable memtable, Bytes key, @Nullable Bytes value) {
    int bytes = key.length() + (value == null ? 0 : value.length());
    RECORDS.put(memtable, MetaKey.AUTH.with(key), value, bytes);
  }

  static Bytes key(int kind, Bytes name) {
    var out = new WireWriter(1 + name.length());
    out.u8(kind);
    out.raw(name);
    return out.toBytes();
  }

  static Bytes number(long number) {
    var out = new WireWriter(Long.BYTES);
    out.u64(number);
    return out.toBytes();
  }

  /// Passes each stored record of the given kind to `reader`.
  static void read(EngineView view, int kind, Reader reader) {
    var from = MetaKey.AUTH.with(key(kind, Bytes.EMPTY));
    try (var stored = RECORDS.scan(view, from, MetaKey.AUTH.with(key(kind + 1, Bytes.EMPTY)))) {
      while (stored.next()) {
        reader.read(stored.key().from(2), new WireReader(stored.value()));
      }
    } catch (MalformedException e) {
      throw new EngineException("corrupt users or roles in the store: " + e.getMessage(), e);
    }
  }
}

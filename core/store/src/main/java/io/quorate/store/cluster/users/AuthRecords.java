package io.quorate.store.cluster.users;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.storage.engine.EngineException;
import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.mvcc.StoredAuth;
import org.jspecify.annotations.Nullable;

/// The keys of this package's records in [StoredAuth].
///
/// | key | value |
/// | --- | --- |
/// | 00 | the version of the policy, and whether authentication is on |
/// | 01, name | a [User] |
/// | 02, name | a [Role] |
/// | 03, hash | a [Token] |
/// | 04 | the minimum version |
/// | 05, session id | the id of the session's owner |
final class AuthRecords {
  static final int STATE = 0;
  static final int USER = 1;
  static final int ROLE = 2;
  static final int TOKEN = 3;
  static final int MIN_VERSION = 4;
  static final int OWNER = 5;

  /// Takes a changed record.
  interface Writer {
    /// @param value null to delete the record
    void put(Bytes key, @Nullable Bytes value);
  }

  /// Takes a stored record.
  interface Reader {
    /// @param name its key without the kind
    void read(Bytes name, WireReader value) throws MalformedException;
  }

  private AuthRecords() {}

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

  /// Passes on all stored records of a kind.
  static void read(EngineView view, int kind, Reader reader) {
    try (var stored = new StoredAuth(view, kind)) {
      while (stored.next()) {
        reader.read(stored.key().from(1), new WireReader(stored.value()));
      }
    } catch (MalformedException e) {
      throw new EngineException("corrupt users or roles in the store: " + e.getMessage(), e);
    }
  }
}

package io.quorate.store.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.store.etcd.query.Query;
import io.quorate.store.storage.mvcc.KeyValues;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.zookeeper.wire.Acl;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Finds out whether a tree or its history has a restrictive ACL, which is one that does not grant
/// every permission to everyone.
public record RestrictionScan() implements Query<Boolean> {
  private static final Access ANYONE = new Access(List.of());
  private static final Bytes STATS = TreeKeys.stat(ZnodePaths.ROOT);
  private static final Bytes CONFIG = TreeKeys.stat(BuiltIn.CONFIG);

  /// Whether an ACL is restrictive. The znode `/zookeeper/config` does not count: it is read-only
  /// in every tree, but holds no data of clients.
  static boolean restricts(Bytes statKey, Acl acl) {
    return !acl.equals(Acl.OPEN)
        && !statKey.equals(CONFIG)
        && !IntStream.of(Acl.READ, Acl.WRITE, Acl.CREATE, Acl.DELETE, Acl.ADMIN)
            .allMatch(permission -> ANYONE.allows(acl, permission));
  }

  @Override
  public @Nullable List<Bytes> keys() {
    return null;
  }

  @Override
  public Boolean answer(Keys state, long revision) {
    try (var changes = state.changes(0)) {
      while (changes.next()) {
        var change = changes.keyValue();
        var key = KeyValues.key(change);
        var stat = key.startsWith(STATS) ? KeyValues.value(change) : Bytes.EMPTY;
        if (stat.length() > 0 && restricts(key, Znode.CODEC.decode(stat).acl())) {
          return true;
        }
      }
      return false;
    } catch (MalformedException e) {
      return true;
    }
  }
}

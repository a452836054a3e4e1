package io.quorate.store.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.store.etcd.query.Query;
import io.quorate.store.storage.mvcc.Keys;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Counts the znodes of a tree.
public record ZnodeCount() implements Query<ZnodeCount.Result> {
  public record Result(long revision, long znodes, long ephemerals) {}

  @Override
  public @Nullable List<Bytes> keys() {
    return null;
  }

  @Override
  public Result answer(Keys state, long revision) {
    long ephemerals = 0;
    try (var sessions = state.walk(TreeKeys.SESSIONS, Keys.NEWEST)) {
      while (sessions.next()) {
        try (var keys = state.attached(sessions.version().lease())) {
          while (keys.next()) {
            ephemerals += TreeKeys.DATA.contains(keys.key()) ? 1 : 0;
          }
        }
      }
    }
    return new Result(revision, state.count(TreeKeys.DATA, Keys.NEWEST), ephemerals);
  }
}

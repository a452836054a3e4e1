package io.quorate.store.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.store.etcd.query.Query;
import io.quorate.store.storage.mvcc.Keys;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Counts the znodes of a tree.
public record ZnodeCount() implements Query<ZnodeCount.Result> {
  public record Result(long revision, long znodes) {}

  @Override
  public @Nullable List<Bytes> keys() {
    return null;
  }

  @Override
  public Result answer(Keys state, long revision) {
    return new Result(revision, state.count(TreeKeys.DATA, Keys.NEWEST));
  }
}

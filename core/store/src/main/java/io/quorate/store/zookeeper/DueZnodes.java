package io.quorate.store.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.store.etcd.query.Query;
import io.quorate.store.storage.mvcc.Keys;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/// Finds the container znodes and the znodes with a TTL that are due to be deleted, one page at a
/// time.
///
/// @param from the first path to look at
/// @param arrivals for some revisions, a lower bound for the time at which this node applied that
///   revision and all later ones. A znode's TTL does not begin before that time, even if its
///   `mtime` is earlier because a slow clock has set it
public record DueZnodes(Bytes from, long nowMillis, NavigableMap<Long, Long> arrivals)
    implements Query<DueZnodes.Page> {
  private static final int PAGE_ZNODES = 500;
  private static final int PAGE_BYTES = 256 << 10;

  /// One page of znodes that are due, as the command that deletes them.
  ///
  /// @param next the first path of the next page; null after the last page
  public record Page(TreeCommand.Sweep sweep, @Nullable Bytes next) {}

  @Override
  public @Nullable List<Bytes> keys() {
    return null;
  }

  @Override
  public Page answer(Keys state, long revision) {
    var due = new ArrayList<TreeCommand.Sweep.Due>();
    long bytes = 0;
    try (var walk = state.walk(TreeKeys.sweepFrom(from), Keys.NEWEST)) {
      for (int seen = 0; walk.next(); seen++) {
        var path = TreeKeys.pathOfSweep(walk.key());
        if (seen == PAGE_ZNODES || bytes >= PAGE_BYTES) {
          return new Page(new TreeCommand.Sweep(due), path);
        }
        bytes += path.length();
        var version = state.live(TreeKeys.stat(path), Keys.NEWEST);
        if (version != null && isDue(new TreeView(state), path)) {
          due.add(new TreeCommand.Sweep.Due(path, version.mod()));
        }
      }
    }
    return new Page(new TreeCommand.Sweep(due), null);
  }

  private boolean isDue(TreeView view, Bytes path) {
    try {
      var znode = view.get(path);
      var arrival = arrivals.floorEntry(znode.content().mzxid());
      long lagMillis =
          arrival == null ? 0 : Math.max(0, arrival.getValue() - znode.content().mtime());
      return znode.isDue(nowMillis - lagMillis);
    } catch (TreeException e) {
      return false;
    }
  }
}

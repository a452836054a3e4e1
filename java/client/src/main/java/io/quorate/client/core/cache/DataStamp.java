package io.quorate.client.core.cache;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.RangeResponse;
import io.quorate.api.ResponseHeader;
import io.quorate.api.connection.ClusterIdentity;
import io.quorate.client.core.History;
import io.quorate.client.core.KeyValueCalls;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import org.jspecify.annotations.Nullable;

/// Clears a cache whose group or cluster was restored, because a backup lacks the later evictions.
///
/// The stamp is the header of a response, which names the cluster, its disks and the number of the
/// group. Each restore changes one of them, also if it keeps the revisions.
final class DataStamp {
  private final CacheKeys keys;
  private @Nullable History checked;

  DataStamp(CacheKeys keys) {
    this.keys = keys;
  }

  /// Returns the group's current [History] once the cache's entries are known to be valid in it. If
  /// the stored stamp shows that the data were restored, the cache is cleared first. Only the first
  /// call in each history asks a node.
  Promise<History> check(Task task) {
    var history = task.group().history();
    if (history.equals(checked)) {
      return Promise.of(history);
    }
    return KeyValueCalls.range(task, keys.stamp().range().build())
        .then(found -> {
          var header = found.getHeader();
          var restamp = keys.restamp(header.toByteString(), header.getRevision());
          return fits(found)
              ? Promise.of(true)
              : CacheProtocol.repeatable(task, restamp).map(response -> true);
        })
        .then(done -> {
          checked = history;
          // The stamp is checked again, because the responses above may have shown that the group's
          // data were replaced.
          return check(task);
        });
  }

  private static boolean fits(RangeResponse found) {
    if (found.getKvsCount() == 0) {
      return false;
    }
    try {
      var stamp = ResponseHeader.parseFrom(found.getKvs(0).getValue());
      var cluster = new ClusterIdentity();
      cluster.observe(stamp);
      return cluster.observe(found.getHeader()) == ClusterIdentity.Match.SAME
          && stamp.getGroup() == found.getHeader().getGroup();
    } catch (InvalidProtocolBufferException e) {
      return false;
    }
  }
}

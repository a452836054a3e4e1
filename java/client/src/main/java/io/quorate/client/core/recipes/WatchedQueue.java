package io.quorate.client.core.recipes;

import com.google.protobuf.ByteString;
import io.quorate.api.KVGrpc;
import io.quorate.api.RangeRequest;
import io.quorate.api.TxnRequest;
import io.quorate.api.TxnResponse;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.client.core.Call;
import io.quorate.client.core.Promise;
import io.quorate.client.core.ReadLevel;
import io.quorate.client.core.Task;
import java.util.List;

/// Waits in the queue of a lock by watching its keys. An etcd server requires this, because it has
/// no queue service.
record WatchedQueue(Task task, OwnedKey own, Keys blockers) implements QueueSteps {

  /// Creates the key, and then reads the queue. The read is a separate call, because every replica
  /// would have to run it as part of a writing transaction, whereas only one node runs a plain
  /// read.
  @Override
  public Promise<Place> enter(ByteString value, long until) {
    return own.create(task, own.putIfAbsent(value))
        .then(response -> {
          long revision = response.getHeader().getRevision();
          return find(OwnedKey.createRevision(response, revision), revision);
        });
  }

  @Override
  public Promise<Place> await(Place last, long until) {
    var predecessor = last.predecessor();
    if (predecessor == null) {
      return find(last.token(), 0);
    }
    return Changes.next(
            task, Keys.single(predecessor).deletionsAfter(last.revision()), until - task.now())
        .then(revision -> find(last.token(), revision));
  }

  /// Reads the key and its predecessor in one transaction, because a key that has been deleted
  /// holds no lock, even if it has no predecessor.
  ///
  /// Older keys can only disappear from the queue. So any later state shows whether the key is the
  /// first, and the node that answers need not ask the leader.
  ///
  /// @param seen a revision that the state must contain; 0 for the current state
  private Promise<Place> find(long token, long seen) {
    var newestBlocker =
        blockers
            .range()
            .setMaxCreateRevision(token - 1)
            .setSortTarget(RangeRequest.SortTarget.CREATE)
            .setSortOrder(RangeRequest.SortOrder.DESCEND)
            .setKeysOnly(true)
            .setLimit(1);
    var request =
        TxnRequest.newBuilder()
            .addSuccess(Keys.operation(Keys.single(own.key()).range().setKeysOnly(true)))
            .addSuccess(Keys.operation(newestBlocker))
            .build();
    var level = seen > 0 ? ReadLevel.EVENTUAL.atLeast(seen) : ReadLevel.LINEARIZABLE;
    return task.call(Call.Kind.READ, KVGrpc.getTxnMethod(), request)
        .reading(level)
        .start()
        .map(response -> {
          boolean exists =
              keys(response, 0).stream().anyMatch(each -> each.getCreateRevision() == token);
          var before = keys(response, 1);
          return new Place(
              exists ? token : 0,
              before.isEmpty(),
              before.isEmpty() ? null : before.get(0).getKey(),
              response.getHeader().getRevision());
        });
  }

  private static List<KeyValue> keys(TxnResponse response, int operation) {
    return response.getResponses(operation).getResponseRange().getKvsList();
  }
}

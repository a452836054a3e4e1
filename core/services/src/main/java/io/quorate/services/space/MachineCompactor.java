package io.quorate.services.space;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.RangeResponse;
import io.quorate.base.Bytes;
import io.quorate.node.Group;
import io.quorate.node.GroupTasks;
import io.quorate.node.requests.Callback;
import io.quorate.store.KeyView;
import io.quorate.store.etcd.command.MachineHead;
import io.quorate.store.etcd.compaction.CompactionCommands;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import java.util.Optional;

/// Compacts the log of a user's state machine as far as its [MachineHead] allows. The copies of the
/// machine cannot do that, because only `root` may compact.
public final class MachineCompactor {
  private static final long INTERVAL_NANOS = 1_000_000_000;

  private static final Request.Range HEAD =
      new Request.Range(
          MachineHead.KEY,
          Bytes.EMPTY,
          0,
          0,
          Request.SortOrder.NONE,
          Request.SortTarget.KEY,
          true,
          false,
          false,
          0,
          0,
          0,
          0);

  private final Group<Outcome> group;
  private final KeyView store;

  /// The store revision up to which the machine's log has been checked and needs no compaction.
  private long checked = 1;

  public MachineCompactor(Group<Outcome> group, KeyView store) {
    this.group = group;
    this.store = store;
  }

  public void addTo(GroupTasks tasks) {
    tasks.whenever(this::isNeeded, this::check);
  }

  private boolean isNeeded() {
    return group.isLeader() && store.revision() > checked;
  }

  private void check(GroupTasks.Done done) {
    store
        .reads()
        .range(
            HEAD,
            outcome -> {
              if (!(outcome instanceof Outcome.Done(long revision, Bytes response, _))) {
                done.after(INTERVAL_NANOS);
                return;
              }
              var head = valueIn(response);
              long compactable = head.map(MachineHead::compactable).orElse(0L);
              if (compactable > Math.max(store.compacted(), 0)) {
                compact(compactable, revision, done);
              } else {
                checked = revision;
                done.after(INTERVAL_NANOS);
              }
            });
  }

  private static Optional<Bytes> valueIn(Bytes response) {
    try {
      var found = RangeResponse.parseFrom(response.asByteBuffer()).getKvsList();
      return found.stream().findFirst().map(head -> Bytes.of(head.getValue().toByteArray()));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the store's answer to a range is malformed", e);
    }
  }

  /// Proposes a compaction. If it is refused, there is no further attempt until the next write.
  /// Only a proposal without an outcome is repeated.
  private void compact(long upTo, long revision, GroupTasks.Done done) {
    group.propose(
        CompactionCommands.ofNode(upTo),
        Callback.of(
            _ -> {
              checked = revision;
              done.after(INTERVAL_NANOS);
            },
            _ -> done.after(INTERVAL_NANOS)));
  }
}

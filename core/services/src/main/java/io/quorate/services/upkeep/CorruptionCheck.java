package io.quorate.services.upkeep;

import io.quorate.node.Group;
import io.quorate.node.GroupTasks;
import io.quorate.node.Scheduler;
import io.quorate.node.messages.StateHash;
import io.quorate.node.requests.Callback;
import io.quorate.store.KvStore;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.etcd.alarm.Alarm;
import io.quorate.store.etcd.alarm.Alarms;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.hash.StoreHash;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Finds replicas whose data differ: the leader periodically compares the hashes of all replicas up
/// to one revision, and raises the alarm `CORRUPT` for those that differ (etcd-M9).
///
/// If the store was compacted since the last check, the compacted revision is compared, because its
/// hash is already known. Otherwise all replicas compute a hash.
public final class CorruptionCheck {
  /// The member id of an alarm if it is unknown which node is corrupt (etcd-M9).
  static final long UNKNOWN_MEMBER = 0;

  private final Scheduler node;
  private final String groupName;
  private final Group<Outcome> group;
  private final KvStore store;

  private long lastCompaction = -1;

  public CorruptionCheck(Scheduler node, String groupName, Group<Outcome> group, KvStore store) {
    this.node = node;
    this.groupName = groupName;
    this.group = group;
    this.store = store;
  }

  /// @param intervalNanos time between two checks
  public void addTo(GroupTasks tasks, long intervalNanos) {
    group.questions().hashes().answerWith(this::answer);
    tasks.every(intervalNanos, () -> true, () -> check(intervalNanos));
  }

  private void check(long timeoutNanos) {
    if (group.isLeader()) {
      long compaction = store.reads().lastHashedCompaction();
      long revision = compaction > lastCompaction ? compaction : store.revision();
      lastCompaction = Math.max(compaction, lastCompaction);
      group
          .questions()
          .hashes()
          .ask(node, revision, group.replica().voters(), timeoutNanos, 1, this::compare);
    }
  }

  /// Computes the hash up to a revision. If this replica has a lower revision although it has
  /// applied the same entries, its data differ, so any hash will do.
  private void hash(long upTo, Consumer<StateHash> then) {
    // A replica that has restarted lacks the kept hash of a compaction. In an idle group, it would
    // never be compared again, so all replicas hash their newest state there.
    boolean isIdle = upTo == store.compacted() && upTo == store.revision();
    store
        .reads()
        .hash(
            isIdle ? 0 : Math.min(upTo, store.revision()),
            outcome -> {
              if (outcome instanceof StoreHash hash && hash.revision() <= upTo) {
                then.accept(new StateHash(upTo, hash.compacted(), hash.hash()));
              }
            });
  }

  /// Waits for a barrier, because the leader may have applied more entries than this replica.
  private void answer(long upTo, Consumer<StateHash> then) {
    group.barrier(Callback.of(_ -> hash(upTo, then), _ -> {}));
  }

  /// Compares the hashes. A replica is corrupt if it differs from a majority of the voters.
  private void compare(Map<Long, StateHash> answers) {
    var own = answers.get(group.replica().id().node());
    if (own == null || group.isStopped()) {
      return;
    }
    var byHash = new TreeMap<Integer, List<Long>>();
    answers.forEach((id, hash) -> {
      if (hash.compacted() == own.compacted()) {
        byHash.computeIfAbsent(hash.hash(), each -> new ArrayList<>()).add(id);
      }
    });
    if (byHash.size() > 1) {
      boolean isMajority =
          byHash.values().removeIf(same -> same.size() > group.replica().voters().size() / 2);
      if (isMajority) {
        byHash.values().forEach(same -> same.forEach(id -> raiseAlarm(id, own.revision())));
      } else {
        raiseAlarm(UNKNOWN_MEMBER, own.revision());
      }
    }
  }

  private void raiseAlarm(long corrupt, long revision) {
    if (store.alarms().raised().contains(new Alarm(corrupt, Alarm.CORRUPT))) {
      return;
    }
    var who =
        corrupt == UNKNOWN_MEMBER
            ? "the nodes hold different data"
            : "the data of node %x differ from those of most nodes".formatted(corrupt);
    node.log(
        GroupEntry.logLine(
            groupName,
            "%s up to revision %s: the alarm CORRUPT is raised, and writes are refused; what to do: docs/reliability.md"
                .formatted(who, revision)));
    var raise =
        new Request.ChangeAlarm(Request.ChangeAlarm.Action.ACTIVATE, corrupt, Alarm.CORRUPT);
    group.propose(Command.ofNode(Alarms.CHANGE, raise.encode()).encode(), Callback.ignored());
  }
}

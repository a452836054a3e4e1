package io.quorate.services.space;

import io.quorate.api.errors.Failure;
import io.quorate.node.Group;
import io.quorate.node.GroupTasks;
import io.quorate.node.Node;
import io.quorate.node.requests.CallFailure;
import io.quorate.node.requests.Callback;
import io.quorate.replica.ports.DiskRoom;
import io.quorate.services.rpc.Rpc;
import io.quorate.store.KvStore;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.etcd.alarm.Alarm;
import io.quorate.store.etcd.alarm.Alarms;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.QuotaCost;
import io.quorate.store.etcd.request.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Keeps a group below its quota, and out of the reserve of the disks that it needs.
///
/// At the quota, this node first raises the alarm `NOSPACE`, so that all nodes refuse puts, and
/// then refuses the put itself (etcd-23, M6). A full disk needs no alarm, because its node tells
/// the other nodes: see [io.quorate.node.FullDisks]. So the refusals for a full disk end by
/// themselves when it has room again.
///
/// Quota and disks are checked only before a request is proposed, because an entry that is in the
/// log must take effect on all nodes. The writes that are under way at one node may exceed the
/// quota by an eighth, or by 4 MiB.
///
/// A compaction makes room as soon as it is acknowledged, although the size falls only when the
/// store has purged the old versions. So a node at the quota first waits for a barrier, which
/// applies all acknowledged compactions. While the purge is under way, it raises no alarm, and
/// admits writes *on credit*, up to an eighth of the quota.
public final class Quota {
  private static final int SLACK_PART = 8;
  private static final long MIN_SLACK_BYTES = 4 << 20;

  /// The maximum number of writes that may wait near the quota until the writes in flight are
  /// applied.
  private static final int MAX_WAITING = 10_000;

  /// A write that the quota has admitted, or has yet to admit.
  ///
  /// @param cost what the write counts toward the quota
  /// @param mostBytes the most bytes that the write may store
  private record Write(
      long cost, long mostBytes, Callback<Outcome> call, Consumer<Callback<Outcome>> propose) {}

  /// A write for which the quota seems to have no room. It may still be admitted, because a
  /// compaction may have made room.
  private record Doubtful(long cost, long mostBytes, Runnable admit, Runnable refuse) {}

  /// The baseline from which the growth caused by deletes is measured: the store's compacted
  /// revision and size when the group began to lack disk space, or at its last compaction since
  /// then.
  private record Baseline(long compacted, long countedBytes) {}

  final StoredGroup stored;
  private final int maxValueBytes;
  private long limitBytes;
  private final EarlyCompaction earlyCompaction;
  private final SpaceAlarms alarms;
  private final List<Runnable> refused = new ArrayList<>();
  private boolean isRaisingAlarm;
  private @Nullable Baseline deletesSince;
  private boolean hasRefusedDelete;

  /// An upper bound for the bytes stored by writes on credit, which are the writes admitted above
  /// the quota while a purge is under way. It is reset whenever a write fits within the quota, or
  /// is refused at the quota while no purge runs.
  private long creditedBytes;

  /// An upper bound for the bytes that the writes under way may store.
  private long reservedBytes;

  private final ArrayDeque<Write> waiting = new ArrayDeque<>();
  private boolean isStartingWrites;

  /// Creates the quota of one group.
  ///
  /// @param bytes the quota in bytes; negative for no quota
  /// @param maxValueBytes the size that a stored value may have
  public Quota(
      Node<Outcome> node,
      String name,
      Group<Outcome> group,
      KvStore store,
      long bytes,
      int maxValueBytes) {
    this.stored = new StoredGroup(node, name, group, store);
    this.earlyCompaction = new EarlyCompaction(stored, this::limitBytes);
    this.alarms = new SpaceAlarms(stored, this::limitBytes);
    this.limitBytes = bytes;
    this.maxValueBytes = maxValueBytes;
  }

  /// The quota in bytes; negative if there is none.
  public long limitBytes() {
    return limitBytes;
  }

  /// Whether a group has enough room for its alarm to end: a twentieth of its quota. With less, the
  /// alarm would return at once.
  ///
  /// @param limitBytes negative for no quota
  public static boolean hasRoom(long usedBytes, long limitBytes) {
    return limitBytes < 0 || usedBytes < limitBytes - limitBytes / 20;
  }

  public void addTo(GroupTasks tasks) {
    stored.group().onProgress(this::chargeDeletes);
    earlyCompaction.addTo(tasks);
    alarms.addTo(tasks);
  }

  /// Changes the quota, and what happens near it.
  ///
  /// @param compactsEarly whether the group compacts its oldest history instead of refusing writes
  /// @param disarms whether the alarm ends by itself when the group has room
  public void set(long bytes, boolean compactsEarly, boolean disarms) {
    limitBytes = bytes;
    earlyCompaction.turn(compactsEarly);
    alarms.turn(disarms);
  }

  /// Whether the group compacts its oldest history near the quota, so that only live data fill it.
  private boolean compactsEarly() {
    return earlyCompaction.isOn();
  }

  /// Whether the alarm `NOSPACE` ends by itself when the group has room.
  private boolean disarms() {
    return alarms.isOn();
  }

  /// The size up to which a conversion of old data may let the storage grow. A quarter of the
  /// quota, and half of the disk's room, remain for writes.
  public long bytesForConversion() {
    long byDisk =
        stored.store().disk().bytesInUse() + stored.node().diskStates().space().roomBytes() / 2;
    return limitBytes < 0 ? byDisk : Math.min(byDisk, limitBytes / 4 * 3);
  }

  /// Runs an action if there is space for a request, at once unless the group is at its quota.
  /// Otherwise the call fails. If the quota is the reason, the alarm is raised first.
  public void admit(Request request, Rpc.Reply reply, Runnable then) {
    long cost = QuotaCost.cost(request);
    long mostBytes = cost == 0 ? 0 : QuotaCost.mostStored(request, maxValueBytes);
    if (!stored.store().admitsKey(QuotaCost.longestKey(request))) {
      reply.fail(Failure.TOO_MANY_LONG_KEYS);
    } else if (cost == 0 && isDelete(request) && !takesDelete()) {
      reply.fail(Failure.NO_SPACE);
    } else if (cost == 0 || takeRoom(cost, mostBytes)) {
      then.run();
    } else {
      doubt(new Doubtful(cost, mostBytes, then, () -> reply.fail(Failure.NO_SPACE)));
    }
  }

  private static boolean isDelete(Request request) {
    return request instanceof Request.DeleteRange
        || (request instanceof Request.Txn txn && !txn.isReadOnly());
  }

  /// Whether the group accepts a delete. Small deletes write their history at once, so enough of
  /// them would fill the disk's reserve.
  private boolean takesDelete() {
    boolean wasRefusing = hasRefusedDelete;
    hasRefusedDelete = refusesDeletes();
    if (hasRefusedDelete && !wasRefusing) {
      stored.log(describeRefusedDeletes());
    }
    return !hasRefusedDelete;
  }

  /// Whether the group refuses deletes, because their history has used up its part of the disk's
  /// reserve, so that a compaction has to come first.
  public boolean refusesDeletes() {
    return !chargeDeletes();
  }

  /// Charges the group's growth since it began to lack disk space to the part of the disk's reserve
  /// that is meant for deletes. The growth includes the deletes that other nodes have admitted, so
  /// this must be called even if this node admits none.
  ///
  /// @return whether the group may accept further deletes
  public boolean chargeDeletes() {
    boolean isLacking = lacksDiskSpace();
    if ((!isLacking && deletesSince == null) || stored.group().isStopped()) {
      return true;
    }
    var store = stored.store();
    long bytes = store.disk().space().countedBytes();
    if (!isLacking) {
      deletesSince = null;
    } else if (deletesSince == null || deletesSince.compacted != store.compacted()) {
      deletesSince = new Baseline(store.compacted(), bytes);
    }
    long grown = deletesSince == null ? 0 : bytes - deletesSince.countedBytes;
    var disk = stored.node().diskStates().space().forGroup(stored.number());
    return disk.charge(DiskRoom.Purpose.DELETES, grown) || grown <= 0;
  }

  public String describeRefusedDeletes() {
    return ("further deletes are refused, because their history would use up the reserve of a full"
            + " disk: run quorate compact %s%s, and then delete more")
        .formatted(stored.store().revision(), GroupEntry.option(stored.name()));
  }

  private boolean lacksDiskSpace() {
    return !stored.node().fullDisks().allowGrowth(stored.group());
  }

  /// Whether a write fits within the quota and the disk space. While a purge is under way, a write
  /// may also be admitted on credit, above the quota.
  private boolean takeRoom(long cost, long mostBytes) {
    if (lacksDiskSpace()) {
      return false;
    } else if (limitBytes < 0 || stored.store().disk().bytesInUse() + cost < limitBytes) {
      creditedBytes = 0;
      return true;
    } else if (stored.store().disk().isPurging()
        && creditedBytes + mostBytes <= limitBytes / SLACK_PART) {
      creditedBytes += mostBytes;
      return true;
    }
    return false;
  }

  private void doubt(Doubtful write) {
    if (lacksDiskSpace()) {
      write.refuse.run();
    } else {
      stored.group().barrier(Callback.of(_ -> judge(write, 0, true), _ -> write.refuse.run()));
    }
  }

  /// Admits or refuses a write, or compacts and judges it again.
  ///
  /// @param steps how many steps of the [EarlyCompaction] the write has waited for
  private void judge(Doubtful write, int steps, boolean mayCompact) {
    if (takeRoom(write.cost, write.mostBytes)) {
      write.admit.run();
    } else if (mayCompact && couldFitAfterCompaction(write)) {
      earlyCompaction.step(steps, advanced -> judge(write, steps + 1, advanced));
    } else if (lacksDiskSpace() || stored.store().disk().isPurging()) {
      write.refuse.run();
    } else {
      creditedBytes = 0;
      refuseWithAlarm(write.refuse);
    }
  }

  private boolean couldFitAfterCompaction(Doubtful write) {
    return compactsEarly()
        && write.cost < limitBytes
        && !lacksDiskSpace()
        && stored.store().alarms().hasSpace();
  }

  /// Proposes a write that the quota has admitted. The write waits if the writes under way might
  /// exceed the quota, because the size that a write stores is known only once it is applied.
  public void propose(
      Request request, Callback<Outcome> call, Consumer<Callback<Outcome>> propose) {
    propose(
        new Write(
            QuotaCost.cost(request), QuotaCost.mostStored(request, maxValueBytes), call, propose));
  }

  /// Admits and proposes a write that is no request of etcd's API. Without space, its outcome is
  /// [Failure#NO_SPACE].
  ///
  /// @param cost about how many bytes the write stores; 0 if it needs no space
  public void admitAndPropose(
      long cost, Callback<Outcome> call, Consumer<Callback<Outcome>> propose) {
    var write = new Write(cost, cost, call, propose);
    if (cost == 0 || takeRoom(cost, cost)) {
      propose(write);
    } else {
      doubt(write);
    }
  }

  private void doubt(Write write) {
    Runnable refuse = () -> write.call.onResult(new Outcome.Failed(Failure.NO_SPACE));
    doubt(new Doubtful(write.cost, write.mostBytes, () -> propose(write), refuse));
  }

  private void propose(Write write) {
    if (limitBytes < 0 || write.cost == 0) {
      write.propose.accept(write.call);
    } else if (waiting.isEmpty() && hasRoomBesideOthers()) {
      start(write);
    } else if (waiting.size() < MAX_WAITING) {
      waiting.add(write);
    } else {
      write.call.onFailure(CallFailure.TOO_MANY_REQUESTS);
    }
  }

  private boolean hasRoomBesideOthers() {
    long slack = Math.max(limitBytes / SLACK_PART, MIN_SLACK_BYTES);
    return reservedBytes == 0
        || stored.store().disk().bytesInUse() + reservedBytes - slack < limitBytes;
  }

  private void start(Write write) {
    long bytes = write.mostBytes;
    reservedBytes += bytes;
    write.propose.accept(
        Callback.of(
            outcome -> {
              write.call.onResult(outcome);
              release(bytes);
            },
            why -> {
              write.call.onFailure(why);
              release(bytes);
            }));
  }

  private void release(long bytes) {
    reservedBytes -= bytes;
    if (isStartingWrites) {
      return;
    }
    isStartingWrites = true;
    while (!waiting.isEmpty() && hasRoomBesideOthers()) {
      var next = waiting.remove();
      if (takeRoom(next.cost, next.mostBytes)) {
        start(next);
      } else {
        doubt(next);
      }
    }
    isStartingWrites = false;
  }

  /// Raises the alarm and then refuses a write, so that the refused client finds the alarm raised.
  private void refuseWithAlarm(Runnable refuse) {
    if (stored.store().alarms().raised().contains(noSpaceAlarm())) {
      refuse.run();
      return;
    }
    refused.add(refuse);
    if (!isRaisingAlarm) {
      isRaisingAlarm = true;
      raiseAlarm();
    }
  }

  private Alarm noSpaceAlarm() {
    return new Alarm(stored.node().id(), Alarm.NO_SPACE);
  }

  private void raiseAlarm() {
    var option = GroupEntry.option(stored.name());
    var remedy =
        compactsEarly()
            ? "delete data, or raise the quota with quorate group set"
            : "delete keys, then run quorate compact REVISION%s%s"
                .formatted(option, disarms() ? "" : " and quorate alarm disarm" + option);
    stored.log(
        "storage takes up %s bytes, and a write would reach the quota of %s: the alarm NOSPACE is raised, and writes are refused; %s"
            .formatted(stored.store().disk().bytesInUse(), limitBytes, remedy));
    var raise =
        new Request.ChangeAlarm(
            Request.ChangeAlarm.Action.ACTIVATE, stored.node().id(), Alarm.NO_SPACE);
    stored
        .group()
        .propose(
            Command.ofNode(Alarms.CHANGE, raise.encode()).encode(),
            Callback.of(_ -> answer(), _ -> answer()));
  }

  private void answer() {
    isRaisingAlarm = false;
    var due = List.copyOf(refused);
    refused.clear();
    due.forEach(Runnable::run);
  }
}

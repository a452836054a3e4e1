package io.quorate.node;

import io.quorate.node.messages.GroupMessage;
import io.quorate.replica.ports.DiskSpace;
import java.util.Collections;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Tracks which nodes have a full or a slow disk. A node repeats its state to the others while its
/// disk is full or slow, and says nothing otherwise. A state that is not repeated soon expires, as
/// does that of a node that is down.
public final class DiskStates {
  /// The advice for the operator about a full disk.
  public static final String REMEDY = "enlarge the disk, or delete keys and compact";

  /// For how many election timeouts a disk counts as slow after a slow answer, unless a fast one
  /// follows. The time is long because an election may wait for the slow disk of each voter in
  /// turn.
  private static final int SLOW_TIMEOUTS = 30;

  /// The number of election timeouts for which the disk state that another node has reported stays
  /// valid.
  private static final int VALID_TIMEOUTS = 2;

  private record Heard(GroupMessage.DiskState state, long at) {}

  /// The log reports that a disk has recovered when the disk has not been full for this time.
  private static final long RECOVERY_NANOS = 30_000_000_000L;

  private final Node<?> node;
  private final DiskSpace space;
  private final Consumer<GroupMessage> toOthers;
  private final long timeoutNanos;
  private final Map<Long, Heard> others = new TreeMap<>();

  /// The nodes with a full disk. The set is immutable, and each change replaces it.
  private SortedSet<Long> fullNodes = Collections.emptySortedSet();

  private GroupMessage.DiskState told = GroupMessage.DiskState.SOUND;
  private long toldAt;

  /// The longest recent delay of this node's disk, and when it was seen.
  private long slowNanos;

  private long slowAt;

  private long lastFrame;
  private long lastFrameAt;

  /// When the disk of each node was last full. An entry stays until the log has reported the
  /// recovery.
  private final Map<Long, Long> lastFullAt = new TreeMap<>();

  /// How long the running operation of the journal or the storage has gone without an answer.
  private long delayNanos;

  DiskStates(Node<?> node, DiskSpace space, Consumer<GroupMessage> toOthers) {
    this.node = node;
    this.space = space;
    this.toOthers = toOthers;
    this.timeoutNanos = node.timing().electionNanos();
  }

  /// Returns the tracker of the free space on this node's disk.
  public DiskSpace space() {
    return space;
  }

  /// Updates the state of this node's disk, and expires the old reports of other nodes. The node
  /// loop calls this in each turn.
  ///
  /// @param delayNow how long the journal or the storage has gone without an answer
  /// @param durableFrame the journal's last durable frame
  void turn(long now, long delayNow, long durableFrame) {
    if (durableFrame > lastFrame && Math.max(delayNanos, delayNow) < timeoutNanos / 4) {
      slowNanos = 0; // a flush was fast, so the disk no longer counts as slow
    }
    lastFrameAt = durableFrame > lastFrame ? now : lastFrameAt;
    lastFrame = durableFrame;
    space.turn(now);
    if (!others.isEmpty()) {
      others.values().removeIf(heard -> now - heard.at > VALID_TIMEOUTS * timeoutNanos);
    }
    onDelay(now, delayNow);

    boolean isFull = space.isFull();
    if (isFull != told.isFull() || !others.isEmpty() || !fullNodes.isEmpty()) {
      findFullNodes();
    }
    if (!lastFullAt.isEmpty()) {
      logRecoveries(now);
    }
    if (isFull != told.isFull()
        || ((isFull || slowNanos > 0 || told.delayNanos() > 0)
            && now - toldAt >= timeoutNanos / 4)) {
      told = ownState();
      toldAt = now;
      toOthers.accept(told);
    }
  }

  private GroupMessage.DiskState ownState() {
    return space.isFull()
        ? new GroupMessage.DiskState(
            true,
            slowNanos,
            Math.max(1, space.reserveBytes() - space.freeBytes()),
            !node.group().replica().isFollowing())
        : new GroupMessage.DiskState(false, slowNanos, 0, false);
  }

  private GroupMessage.DiskState stateOf(long which) {
    var heard = others.get(which);
    return which == node.id()
        ? ownState()
        : heard == null ? GroupMessage.DiskState.SOUND : heard.state;
  }

  private void findFullNodes() {
    var found = new TreeSet<>(others.keySet());
    found.add(node.id());
    found.removeIf(each -> !stateOf(each).isFull());
    if (found.equals(fullNodes)) {
      return;
    }
    var before = fullNodes;
    fullNodes = Collections.unmodifiableSortedSet(found);
    found.stream()
        .filter(each -> !lastFullAt.containsKey(each))
        .forEach(each -> node.log(describeFull(each) + ": " + REMEDY));
    found.forEach(each -> lastFullAt.put(each, node.now()));
    for (long each : before) {
      if (!found.contains(each) && (each == node.id() || others.containsKey(each))) {
        node.groups().forEach(group -> group.replica().onNodeUp());
      } else if (!found.contains(each)) {
        lastFullAt.remove(each); // the node is silent, so its disk may still be full
      }
    }
  }

  /// Logs the disks that have not been full for a while. A disk near its reserve becomes full again
  /// and again, and the wait lets the log report that as one event.
  private void logRecoveries(long now) {
    fullNodes.forEach(each -> lastFullAt.put(each, now));
    for (var last = lastFullAt.entrySet().iterator(); last.hasNext(); ) {
      var disk = last.next();
      if (now - disk.getValue() > RECOVERY_NANOS) {
        node.log(subjectOf(disk.getKey()) + " is no longer full");
        last.remove();
      }
    }
  }

  private void onDelay(long now, long delayNow) {
    boolean hasHung = hangs();
    long before = delayNanos;
    delayNanos = delayNow;
    if (hangs() && !hasHung) {
      node.log(describeHang());
    } else if (hasHung && !hangs()) {
      node.log("the disk answers again after %s s".formatted(before / 1_000_000_000));
    }

    if (now - slowAt > SLOW_TIMEOUTS * timeoutNanos) {
      slowNanos = 0;
    }
    if (delayNow >= Math.max(timeoutNanos / 2, slowNanos / 2)) {
      slowNanos = Math.max(slowNanos, delayNow);
      slowAt = now;
    }
  }

  /// Whether the disk should be measured with an empty flush, because it counts as slow and has
  /// been idle for a while. Without a further flush, it would count as slow, and so delay
  /// elections, long after it has recovered.
  boolean needsProbe(long now) {
    return slowNanos > 0 && delayNanos == 0 && now - lastFrameAt >= timeoutNanos / 2;
  }

  /// Returns the time at which [#turn] must be called even if no input arrives.
  long nextDeadline(long lastTurn, boolean isFlushing) {
    return isFlushing || delayNanos > 0 || !told.equals(GroupMessage.DiskState.SOUND)
        ? lastTurn + timeoutNanos / 4
        : Long.MAX_VALUE;
  }

  void onState(long other, GroupMessage.DiskState state) {
    others.put(other, new Heard(state, node.now()));
    findFullNodes();
  }

  /// Returns how long a node's disk has recently taken to answer; see
  /// [io.quorate.replica.ports.Liveness#diskDelayNanos].
  long delayNanosOf(long which) {
    var heard = others.get(which);
    return which == node.id() ? slowNanos : heard == null ? 0 : heard.state.delayNanos();
  }

  public boolean hasSlowDisks() {
    return slowNanos > 0 || !others.isEmpty();
  }

  /// Whether the disk of a node is full, which means that only its reserve of free space is left.
  public boolean isFull(long which) {
    return fullNodes.contains(which);
  }

  public boolean hasFullDisks() {
    return !fullNodes.isEmpty();
  }

  /// Returns the nodes whose disks have only their reserve of free space left. A node that is down
  /// is not included.
  public SortedSet<Long> fullNodes() {
    return fullNodes;
  }

  /// Whether a node has stopped following `default`, because its disk is full.
  boolean isOutOfService(long which) {
    return stateOf(which).isOutOfService();
  }

  /// Whether this node's journal or storage has not answered for seconds. The disks of other nodes
  /// play no part in this.
  public boolean hangs() {
    return delayNanos >= FitnessJudge.HANG_TIMEOUTS * timeoutNanos;
  }

  public String describeHang() {
    return "the disk or the storage engine has not answered for %s s: check the volume of the data directory"
        .formatted(delayNanos / 1_000_000_000);
  }

  /// Returns a message which says that a node's disk is full, and how much space it lacks.
  public String describeFull(long which) {
    return subjectOf(which) + " is full" + shortfallOf(which);
  }

  private String subjectOf(long which) {
    return which == node.id() ? "the disk" : "the disk of " + node.members().label(which);
  }

  /// Names all full disks. The text is the same at each node, so `quorate status` shows it once.
  public String describeAllFull() {
    var each =
        fullNodes.stream()
            .map(which -> node.members().label(which) + shortfallOf(which))
            .sorted()
            .toList();
    return (each.size() == 1 ? "the disk of %s is full: %s" : "the disks of %s are full: %s")
        .formatted(String.join(", ", each), REMEDY);
  }

  private String shortfallOf(long which) {
    long missing = stateOf(which).missingBytes();
    return missing == 0 ? "" : " (%s short of its reserve)".formatted(inMebibytes(missing));
  }

  /// Formats a size for a message, rounded up to whole MiB.
  public static String inMebibytes(long bytes) {
    return Math.ceilDiv(bytes, 1 << 20) + " MiB";
  }
}

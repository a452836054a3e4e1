package io.quorate.node;

import io.quorate.consensus.Era;
import io.quorate.replica.DiskSpace;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Which nodes have a full or a slow disk. A node repeats its state to the others while its disk is
/// one of the two, and says nothing otherwise. So the state of a node that is down soon expires.
public final class DiskStates {
  /// Election timeouts for which a disk counts as slow after a slow answer, unless a fast one
  /// follows. An election may need a slow answer of each voter in turn.
  private static final int SLOW_TIMEOUTS = 30;

  /// Election timeouts for which the state of another node is valid.
  private static final int VALID_TIMEOUTS = 2;

  private record Heard(GroupMessage.DiskState state, long at) {}

  private final Node<?> node;
  private final DiskSpace space;
  private final Consumer<GroupMessage> toOthers;
  private final long timeoutNanos;
  private final Map<Long, Heard> others = new TreeMap<>();

  private GroupMessage.DiskState told = GroupMessage.DiskState.SOUND;
  private long toldAt;

  /// The longest recent delay of this node's disk, and when it was seen.
  private long slowNanos;

  private long slowAt;

  private long lastFrame;
  private long lastFrameAt;

  /// The delay of the work that is under way.
  private long delayNanos;

  DiskStates(Node<?> node, DiskSpace space, Consumer<GroupMessage> toOthers) {
    this.node = node;
    this.space = space;
    this.toOthers = toOthers;
    this.timeoutNanos = node.timing().electionNanos();
  }

  /// This node's disk.
  public DiskSpace space() {
    return space;
  }

  /// @param delayNow for how long journal or storage have not answered
  /// @param durableFrame the journal's last durable frame
  void turn(long now, long delayNow, long durableFrame) {
    if (durableFrame > lastFrame && Math.max(delayNanos, delayNow) < timeoutNanos / 4) {
      slowNanos = 0; // a flush was fast
    }
    lastFrameAt = durableFrame > lastFrame ? now : lastFrameAt;
    lastFrame = durableFrame;
    space.turn(now);
    if (!others.isEmpty()) {
      others.values().removeIf(heard -> now - heard.at > VALID_TIMEOUTS * timeoutNanos);
    }
    onDelay(now, delayNow);

    boolean isFull = space.isFull();
    if (isFull != told.isFull()) {
      node.log(isFull ? describeFull() : "the disk has room again, and the groups may grow");
    }
    if (isFull != told.isFull()
        || ((isFull || slowNanos > 0 || told.delayNanos() > 0)
            && now - toldAt >= timeoutNanos / 4)) {
      told = new GroupMessage.DiskState(isFull, slowNanos);
      toldAt = now;
      toOthers.accept(told);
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

  /// Whether the disk counts as slow, and has been idle for a while. Without a further flush, it
  /// would delay elections long after it has recovered.
  boolean needsProbe(long now) {
    return slowNanos > 0 && delayNanos == 0 && now - lastFrameAt >= timeoutNanos / 2;
  }

  /// When to call [#turn] even if nothing comes in.
  long nextDeadline(long lastTurn, boolean isFlushing) {
    return isFlushing || delayNanos > 0 || !told.equals(GroupMessage.DiskState.SOUND)
        ? lastTurn + timeoutNanos / 4
        : Long.MAX_VALUE;
  }

  void onState(long other, GroupMessage.DiskState state) {
    others.put(other, new Heard(state, node.now()));
  }

  /// See [io.quorate.replica.Liveness#diskDelayNanos].
  long delayNanosOf(long which) {
    var heard = others.get(which);
    return which == node.id() ? slowNanos : heard == null ? 0 : heard.state.delayNanos();
  }

  public boolean hasSlowDisks() {
    return slowNanos > 0 || !others.isEmpty();
  }

  /// Whether a node has only its reserve left.
  public boolean isFull(long which) {
    var heard = others.get(which);
    return which == node.id() ? space.isFull() : heard != null && heard.state.isFull();
  }

  /// A node of an era that has only its reserve left. The group must not grow then, because each
  /// member stores every write.
  public OptionalLong fullNodeOf(Era era) {
    if (space.isFull()) {
      return OptionalLong.of(node.id());
    }
    for (var each : others.entrySet()) {
      if (each.getValue().state.isFull() && era.memberOn(each.getKey()) != null) {
        return OptionalLong.of(each.getKey());
      }
    }
    return OptionalLong.empty();
  }

  /// Whether this node's journal or storage have not answered for seconds, whatever other disks do.
  public boolean hangs() {
    return delayNanos >= FitnessJudge.HANG_TIMEOUTS * timeoutNanos;
  }

  public String describeHang() {
    return "the disk or the storage engine has not answered for %s s: check the volume of the data directory"
        .formatted(delayNanos / 1_000_000_000);
  }

  public String describeFull() {
    return ("the disk is full: %s MiB are free, and the reserve is %s MiB. The groups on this node"
            + " refuse puts with NOSPACE. Enlarge the disk, drain the node, or delete keys and"
            + " compact")
        .formatted(space.freeBytes() >> 20, space.reserveBytes() >> 20);
  }
}

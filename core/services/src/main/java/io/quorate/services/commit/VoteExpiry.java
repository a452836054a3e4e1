package io.quorate.services.commit;

import io.quorate.node.GroupTasks;
import io.quorate.node.requests.Callback;
import io.quorate.services.groups.ServedGroup;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.VoteCommands;
import io.quorate.store.etcd.commit.Votes;
import java.util.ArrayDeque;

/// Has a group forget its old no votes. The group then refuses all attempts that are as old, so a
/// no is kept until the proposals of those attempts have timed out. The leader does this.
public final class VoteExpiry {
  private static final long INTERVAL_NANOS = 1_000_000_000;

  /// If a group keeps more no votes than this, it forgets them after one interval, to bound their
  /// memory.
  private static final int MAX_KEPT = 10_000;

  /// The log index that this node had applied at some time.
  private record Sample(long nanos, long index) {}

  private final ServedGroup own;
  private final ArrayDeque<Sample> samples = new ArrayDeque<>();

  public VoteExpiry(ServedGroup own) {
    this.own = own;
  }

  public void addTo(GroupTasks tasks) {
    tasks.every(INTERVAL_NANOS, () -> own.group().isLeader() && kept() > 0, this::check);
  }

  private int kept() {
    return own.store().subject(Votes.class).refusals();
  }

  private void check() {
    long now = own.node().now();
    long age = kept() > MAX_KEPT ? 0 : own.group().timeoutNanos();
    long floor = 0;
    while (!samples.isEmpty() && now - samples.getFirst().nanos >= age) {
      floor = samples.removeFirst().index;
    }
    samples.add(new Sample(now, own.group().replica().applied()));
    if (floor > 0 && kept() > 0) {
      own.group()
          .propose(Command.ofNumber(VoteCommands.FORGET, floor).encode(), Callback.ignored());
    }
  }
}

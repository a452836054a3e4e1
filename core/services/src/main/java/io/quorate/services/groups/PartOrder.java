package io.quorate.services.groups;

import io.quorate.node.Scheduler;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/// Puts the parts of a restore that arrive at this node back into their order. A client sends
/// several at a time, and one may overtake another on its connection.
///
/// The reordering only saves work: the store refuses a part that is out of order, and the client
/// repeats it.
public final class PartOrder {
  /// After this time, a part is proposed even if its predecessor has not arrived.
  private static final long PATIENCE_NANOS = 1_000_000_000;

  private final Scheduler node;
  private final LongSupplier appliedParts;

  /// The actions that propose the waiting parts of the restore, by the index of the part.
  private final TreeMap<Long, Runnable> waiting = new TreeMap<>();

  private long proposedParts;
  private boolean mayOverlap = true;

  public PartOrder(Scheduler node, LongSupplier appliedParts) {
    this.node = node;
    this.appliedParts = appliedParts;
  }

  /// From now on, makes each part of the restore wait until its predecessor is applied, not just
  /// proposed.
  public void forbidOverlap() {
    mayOverlap = false;
  }

  /// Runs the action that proposes a part of a restore, as soon as the part is next in order.
  public void add(long index, Runnable propose) {
    if (waiting.putIfAbsent(index, propose) != null) {
      propose.run(); // the client has repeated a part that is still waiting
      return;
    }
    release();
    if (waiting.containsKey(index)) {
      node.after(
          PATIENCE_NANOS,
          () -> {
            if (waiting.remove(index, propose)) {
              propose.run();
            }
          });
    }
  }

  /// Proposes, in order, each waiting part of the restore whose predecessor is applied or, unless
  /// [#forbidOverlap] was called, has been proposed at this node.
  void release() {
    while (!waiting.isEmpty()
        && waiting.firstKey()
            <= Math.max(mayOverlap ? proposedParts : 0, appliedParts.getAsLong())) {
      var first = waiting.pollFirstEntry();
      proposedParts = Math.max(proposedParts, first.getKey() + 1);
      first.getValue().run();
    }
  }
}

package io.quorate.node;

/// The next run of a task on the node loop. Of several planned runs, only the earliest takes place.
public final class NextRun {
  private final Node<?> node;
  private final Runnable task;
  private long plannedAt = Long.MAX_VALUE;

  public NextRun(Node<?> node, Runnable task) {
    this.node = node;
    this.task = task;
  }

  public void planIn(long delayNanos) {
    long at = node.now() + delayNanos;
    if (at < plannedAt) {
      plannedAt = at;
      node.after(
          delayNanos,
          () -> {
            if (plannedAt == at) {
              plannedAt = Long.MAX_VALUE;
              task.run();
            }
          });
    }
  }
}

package io.quorate.services.upkeep;

import io.quorate.node.Group;
import io.quorate.node.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Runs the tasks of one group on this node, until the group stops.
///
/// A task says whether it is needed. It is asked when the group has applied entries or has another
/// leadership, and after each of its runs. So a task that is not needed has no timer. Two runs of a
/// task never overlap.
public final class GroupTasks {
  /// The pause after a run that has not reached its goal.
  static final long RETRY_NANOS = 1_000_000_000;

  /// Ends a run.
  interface Done {
    /// @param pauseNanos the least time until the next run
    void after(long pauseNanos);
  }

  private final class Task implements Done {
    private final BooleanSupplier isNeeded;
    private final Consumer<Done> run;
    private boolean isBusy;

    Task(BooleanSupplier isNeeded, Consumer<Done> run) {
      this.isNeeded = isNeeded;
      this.run = run;
    }

    void check() {
      if (!isBusy && !group.isStopped() && isNeeded.getAsBoolean()) {
        isBusy = true;
        run.accept(this);
      }
    }

    @Override
    public void after(long pauseNanos) {
      if (pauseNanos > 0) {
        node.after(group, pauseNanos, () -> after(0));
      } else {
        isBusy = false;
        check();
      }
    }
  }

  private final Scheduler node;
  private final Group<?> group;
  private final List<Task> tasks = new ArrayList<>();

  public GroupTasks(Scheduler node, Group<?> group) {
    this.node = node;
    this.group = group;
    group.onProgress(this::check);
    group.onLeadership(_ -> check());
    node.after(0, this::check);
  }

  private void check() {
    tasks.forEach(Task::check);
  }

  /// Adds a task that runs as soon as it is needed.
  void whenever(BooleanSupplier isNeeded, Consumer<Done> run) {
    tasks.add(new Task(isNeeded, run));
  }

  /// Adds a task that runs at intervals while it is needed. Each interval that has begun ends with
  /// a run.
  public void every(long intervalNanos, BooleanSupplier isNeeded, Runnable run) {
    whenever(
        isNeeded,
        done ->
            node.after(
                group,
                intervalNanos,
                () -> {
                  run.run();
                  done.after(0);
                }));
  }
}

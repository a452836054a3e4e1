package io.quorate.node;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Runs the background tasks of one group on this node, until the group stops.
///
/// Most tasks have a condition that says whether they are needed. It is checked when the group has
/// applied entries, when its leadership has changed, and after each run of the task. So a task that
/// is not needed has no timer. Two runs of a task never overlap. A task that chooses its own times
/// has a [Timer].
public final class GroupTasks {
  /// The pause before a background task runs again after a run that has not reached its goal.
  public static final long RETRY_NANOS = 1_000_000_000;

  /// The callback with which a background task reports that its run has ended.
  public interface Done {
    /// Ends the present run of the task.
    ///
    /// @param pauseNanos the minimum time until the next run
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

  /// Schedules the next run of a task that chooses its own times. If several runs are planned, only
  /// the earliest takes place.
  public final class Timer {
    private final Runnable task;
    private long plannedAt = Long.MAX_VALUE;

    private Timer(Runnable task) {
      this.task = task;
    }

    public void planIn(long delayNanos) {
      long at = node.now() + delayNanos;
      if (at < plannedAt) {
        plannedAt = at;
        node.after(
            group,
            delayNanos,
            () -> {
              if (plannedAt == at) {
                cancel();
                task.run();
              }
            });
      }
    }

    public void cancel() {
      plannedAt = Long.MAX_VALUE;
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

  /// Adds a task that runs whenever `isNeeded` holds.
  public void whenever(BooleanSupplier isNeeded, Consumer<Done> run) {
    tasks.add(new Task(isNeeded, run));
  }

  /// Adds a task that runs once, as soon as it is needed.
  public void once(BooleanSupplier isNeeded, Runnable run) {
    whenever(isNeeded, _ -> run.run());
  }

  /// Adds a task that runs at intervals while it is needed. An interval that has begun ends with a
  /// run, even if the task is not needed any more.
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

  /// Adds a task that runs only when it is scheduled through the returned timer.
  public Timer timer(Runnable task) {
    return new Timer(task);
  }
}

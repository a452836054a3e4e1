package io.quorate.services.calls;

import io.quorate.api.errors.Failure;
import io.quorate.base.accounts.Charge;
import io.quorate.node.Scheduler;
import io.quorate.services.rpc.CallTimer.Phase;
import io.quorate.services.rpc.Verdict;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Takes calls through stages. It alone decides how long a call waits in a queue, and it ends the
/// wait of a call whose client has gone.
final class Driver {
  /// The interval at which the calls in queues are checked. One timer for each wait would keep its
  /// call in memory until the deadline.
  private static final long SWEEP_NANOS = 20_000_000;

  /// What the driver needs of a call.
  interface Driven {
    boolean isOver();

    boolean isCancelled();

    /// Whether the call waits in a queue as long as it takes.
    boolean neverGivesUp();

    Charge charge();

    void enter(Phase phase);

    void refuse(Verdict.Refuse refusal);
  }

  private final Scheduler node;
  private final Set<Waiting> queued = new LinkedHashSet<>();
  private boolean isSweepPlanned;

  Driver(Scheduler node) {
    this.node = node;
  }

  /// Runs `then` when a call has passed all stages. If one refuses the call, `then` never runs.
  void run(Call call, List<Stage> stages, Runnable then) {
    for (int i = 0; i < stages.size(); i++) {
      var verdict = stages.get(i).check(call);
      if (!(verdict instanceof Verdict.Pass)) {
        var rest = stages.subList(i + 1, stages.size());
        follow(call, verdict, () -> run(call, rest, then));
        return;
      }
    }
    then.run();
  }

  /// Like [#run], for the verdict of one stage.
  void follow(Driven call, Verdict verdict, Runnable then) {
    follow(call, verdict, Charge.NEVER, then);
  }

  /// @param latest the time at which an earlier wait at the same stage would have given up
  private void follow(Driven call, Verdict verdict, long latest, Runnable then) {
    switch (verdict) {
      case Verdict.Pass _ -> then.run();
      case Verdict.Refuse refusal -> call.refuse(refusal);
      case Verdict.Wait wait -> {
        var waiting = new Waiting(call, wait.ifLate(), Math.min(latest, endOf(wait, call)), then);
        call.enter(wait.phase());
        if (wait.phase() == Phase.QUEUE) {
          queued.add(waiting);
          planSweep();
        }
        wait.begin().accept(waiting);
      }
    }
  }

  private long endOf(Verdict.Wait wait, Driven call) {
    if (wait.phase() != Phase.QUEUE || call.neverGivesUp()) {
      return Charge.NEVER;
    }
    long nanos = Math.min(wait.mostNanos(), call.charge().patience());
    return nanos == Charge.NEVER ? Charge.NEVER : node.now() + nanos;
  }

  private void planSweep() {
    if (!isSweepPlanned && !queued.isEmpty()) {
      isSweepPlanned = true;
      node.after(SWEEP_NANOS, this::sweep);
    }
  }

  private void sweep() {
    isSweepPlanned = false;
    long now = node.now();
    queued.stream().filter(each -> each.isInVain(now)).toList().forEach(Waiting::pass);
    planSweep();
  }

  private final class Waiting implements Verdict.Waiter {
    private final Failure ifLate;
    private final long givesUpAt;

    // Both are null after the wait, because a queue may keep this object for a while longer.
    private @Nullable Driven call;
    private @Nullable Runnable then;

    Waiting(Driven call, Failure ifLate, long givesUpAt, Runnable then) {
      this.call = call;
      this.ifLate = ifLate;
      this.givesUpAt = givesUpAt;
      this.then = then;
    }

    boolean isInVain(long now) {
      return call == null || call.isOver() || call.isCancelled() || now > givesUpAt;
    }

    @Override
    public boolean isWaiting() {
      return !isInVain(node.now());
    }

    @Override
    public void resume(Verdict next) {
      boolean isInVain = !isWaiting();
      var resumed = call;
      var action = then;
      call = null;
      then = null;
      queued.remove(this);
      if (resumed == null || action == null || resumed.isOver()) {
        return;
      }
      resumed.enter(Phase.OTHER);
      follow(resumed, isInVain ? Verdict.refuse(ifLate) : next, givesUpAt, action);
    }
  }
}

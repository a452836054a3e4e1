package io.quorate.simulation.workloads.clients;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.client.core.CallError;
import io.quorate.client.core.ClientCore;
import io.quorate.client.core.Done;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import io.quorate.client.core.View;
import io.quorate.simulation.faults.Profile;
import io.quorate.simulation.world.Caller;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedClock;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.Timeline;
import io.quorate.simulation.world.World;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;

/// A simulated process that runs the real core of the Java client. It has a clock of its own, and
/// may be paused without noticing. During a pause, its responses and timers wait.
public final class SimulatedClient implements Loop {
  private final Timeline timeline;
  private final Draw draw;
  private final SimulatedClock clock;
  private final ClientNetwork network;
  private final ClientCore core;

  /// The actions that have become due while the client was paused, in order.
  private final Deque<Runnable> due = new ArrayDeque<>();

  private long pausedUntil;

  /// The total time for which the client's machine was suspended, which its monotonic clock has
  /// missed.
  private long suspended;

  private int timers;
  private int openCalls;

  /// Creates a client whose clock has a random drift.
  ///
  /// @param hosts the client's endpoints, in order
  public SimulatedClient(World world, Caller caller, Draw draw, List<SimulatedHost> hosts) {
    this.timeline = world.timeline();
    this.draw = draw;
    this.clock = new SimulatedClock(timeline::now);
    clock.drift(draw.between(-Profile.MAX_DRIFT_PPM, Profile.MAX_DRIFT_PPM));
    this.network = new ClientNetwork(world, caller, draw.split(), this::whenAwake);
    this.core = new ClientCore(this, network, hosts.stream().map(SimulatedHost::toString).toList());
  }

  /// Creates a client whose endpoints are all nodes, beginning with a random one.
  public static SimulatedClient of(World world, Caller caller, Draw draw) {
    var hosts = new ArrayList<>(world.hosts());
    Collections.rotate(hosts, draw.below(hosts.size()));
    return new SimulatedClient(world, caller, draw, hosts);
  }

  public ClientCore core() {
    return core;
  }

  public ClientNetwork network() {
    return network;
  }

  @Override
  public long nanos() {
    return clock.getAsLong();
  }

  @Override
  public long wallMillis() {
    return (nanos() + suspended) / MILLISECOND;
  }

  @Override
  public long random(long bound) {
    return draw.below(bound);
  }

  @Override
  public Timer after(long nanos, Runnable action) {
    var timer = new Promise<Done>();
    timers++;
    timer.whenEnded(() -> timers--);
    timer.handle(done -> action.run(), cancelled -> {});
    later(nanos, () -> timer.complete(Done.DONE));
    return () -> timer.fail(CallError.INTERRUPTED);
  }

  /// Runs an action of the client's program after a delay, which is measured on the client's clock.
  public void later(long nanos, Runnable action) {
    timeline.at(clock.trueTimeOf(nanos() + nanos), () -> whenAwake(action));
  }

  /// Returns whether the client is paused, or has not yet run everything that became due during its
  /// pause.
  public boolean isPaused() {
    return timeline.now() <= pausedUntil;
  }

  public void pause(long nanos) {
    pausedUntil = Math.max(pausedUntil, timeline.now() + nanos);
    timeline.at(pausedUntil, this::runDue);
  }

  /// Advances the client's wall clock but not its monotonic clock, as happens while a machine is
  /// suspended.
  public void suspend(long nanos) {
    suspended += nanos;
  }

  private void whenAwake(Runnable action) {
    due.addLast(action);
    runDue();
  }

  private void runDue() {
    while (timeline.now() >= pausedUntil && !due.isEmpty()) {
      due.removeFirst().run();
    }
  }

  /// Makes a call, which must end by its deadline (K3).
  public <T> Promise<T> call(View view, Function<Task, Promise<T>> work) {
    return endingWithin(view.timeout() + view.retryFor(), work.apply(core.begin(view)));
  }

  public <T> Promise<T> endingWithin(long nanos, Promise<T> call) {
    openCalls++;
    call.whenEnded(() -> openCalls--);
    if (nanos < FOREVER) {
      // The check is scheduled with a second, short delay. If the deadline has passed while the
      // client was paused, the client can then end the call before the check runs.
      later(
          nanos,
          () ->
              later(
                  MILLISECOND,
                  () ->
                      check(
                          call.hasEnded(),
                          "K3",
                          "a call has not ended after its %s ms",
                          nanos / MILLISECOND)));
    }
    return call;
  }

  public int openCalls() {
    return openCalls;
  }

  /// Closes the client, and checks that afterwards it has no timer, call or connection, and sends
  /// nothing (K7).
  public Promise<Done> close() {
    var closed = endingWithin(ClientCore.FAREWELL, core.close());
    closed.whenEnded(() -> {
      network.forbidUse();
      later(
          MILLISECOND,
          () ->
              check(
                  timers + openCalls + network.openConnections() == 0,
                  "K7",
                  "a closed client has %s timers, %s calls and %s connections",
                  timers,
                  openCalls,
                  network.openConnections()));
    });
    return closed;
  }
}

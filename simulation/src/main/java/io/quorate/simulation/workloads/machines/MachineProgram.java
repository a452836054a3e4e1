package io.quorate.simulation.workloads.machines;

import static io.quorate.client.core.Loop.MILLISECOND;
import static io.quorate.client.core.Loop.SECOND;
import static io.quorate.simulation.checks.ViolationException.check;

import io.grpc.Status;
import io.quorate.client.Machine;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Loop;
import io.quorate.client.core.ReadLevel;
import io.quorate.client.core.View;
import io.quorate.client.core.machine.Copy;
import io.quorate.client.core.machine.Pending;
import io.quorate.client.core.machine.Reply;
import io.quorate.simulation.checks.ViolationException;
import io.quorate.simulation.machines.MachineHistory;
import io.quorate.simulation.machines.Recorded;
import io.quorate.simulation.workloads.clients.SimulatedClient;
import io.quorate.simulation.workloads.clients.SimulatedThread;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.World;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A program with a copy of a machine. It checks that its answers and reads respect real time (Y3).
final class MachineProgram<M extends Machine<C, A>, C, A extends @Nullable Object> {
  private static final List<ReadLevel> LEVELS =
      List.of(
          ReadLevel.LINEARIZABLE,
          ReadLevel.LINEARIZABLE,
          new ReadLevel("bounded", 0, 200),
          ReadLevel.SEQUENTIAL,
          ReadLevel.EVENTUAL);

  private final World world;
  private final Draw draw;
  private final MachineWorkload<M, C, A> workload;
  private final MachineHistory<M, C, A> history;
  private final int version;
  private final SimulatedClient client;
  private final SimulatedThread thread;
  private final Copy<Recorded<M, C, A>, byte[], Long> copy;
  private boolean isReady;
  private boolean isGone;
  private int openCalls;

  /// The id of the last command that was answered.
  private long lastAnswered;

  /// The highest log position that a caller has seen.
  private long seen;

  /// Starts a program with a copy of the machine.
  ///
  /// @param version the version of the machine's code that the program runs
  MachineProgram(
      MachineWorkload<M, C, A> workload,
      SimulatedCluster cluster,
      Draw draw,
      int version,
      long timeout) {
    this.world = cluster.world;
    this.draw = draw;
    this.workload = workload;
    this.history = workload.history();
    this.version = version;
    this.client = SimulatedClient.of(world, cluster.root, draw.split());
    this.thread = new SimulatedThread(client, draw.split());
    client.suspend(draw.below(3 * SECOND)); // a random suspension makes the programs' clocks differ
    var settings =
        new Copy.Settings(
            "",
            "simulated",
            (int) draw.magnitude(20, 2_000),
            history.subject().chunkBytes(),
            workload.logBytes(),
            this::rethrowCause);
    var task = client.core().begin(View.DEFAULT.inGroup(MachineWorkload.GROUP).within(timeout));
    copy = Copy.begin(task, Recorded.type(history, version), thread, settings);
    copy.ready().handle(done -> isReady = true, why -> {});
    copy.ended().handle(done -> {}, this::onStop);
  }

  int version() {
    return version;
  }

  boolean isReady() {
    return isReady;
  }

  boolean isGone() {
    return isGone;
  }

  boolean isIdle() {
    return isGone || openCalls == 0;
  }

  long position() {
    return copy.position();
  }

  int machineVersion() {
    return copy.version();
  }

  /// Ends the run with a violation if the machine or a check has thrown an exception on the copy's
  /// thread.
  private void rethrowCause(CallError why) {
    if (why.status().getCause() instanceof ViolationException violation) {
      throw violation;
    } else if (why.status().getCause() != null) {
      var thrown = new ViolationException("Y6", String.valueOf(why.status().getDescription()));
      thrown.initCause(why.status().getCause());
      throw thrown;
    }
  }

  /// Checks the reason why a copy has stopped. Outdated code may stop at any time. Any other copy
  /// may fail only while it starts, and not with `DATA_LOSS` or `FAILED_PRECONDITION`.
  private void onStop(CallError why) {
    rethrowCause(why);
    var text = String.valueOf(why.status().getDescription());
    boolean isOutdated =
        version < history.subject().type().version() && text.contains("run its newer code");
    boolean isFinal = why.is(Status.Code.DATA_LOSS) || why.is(Status.Code.FAILED_PRECONDITION);
    check(isOutdated || !(isReady || isFinal), "Y4", "a copy stops: %s", text);
    if (isOutdated) {
      world.coverage().record("copy with old code stopped");
    }
    close();
  }

  void act() {
    if (client.isPaused() || !isReady || openCalls > 20) {
      return;
    } else if (draw.chance(0.5)) {
      IntStream.range(0, draw.chance(0.7) ? 1 : 4).forEach(_ -> submit());
    } else {
      read(draw.pick(LEVELS), draw.below(Math.max(1, history.subject().reads().size())));
    }
  }

  void strike() {
    long length = (long) draw.magnitude(10 * MILLISECOND, 4 * SECOND);
    switch (draw.below(6)) {
      case 0 -> client.pause(length);
      case 1 -> thread.block(length);
      case 2 -> crash();
      case 3 -> close();
      default -> client.network().disturb(length);
    }
  }

  private void crash() {
    isGone = true;
    client.pause(Loop.FOREVER);
    client.network().reset();
  }

  void close() {
    if (!isGone) {
      isGone = true;
      client.later(0, () -> copy.close().whenEnded(() -> client.later(0, client::close)));
    }
  }

  void submit() {
    var subject = history.subject();
    var command = subject.commands().apply(draw.generator(), copy.version());
    var encoded = Copy.encode(subject.type(), command);
    subject.checkCodec(command, encoded);
    long id = history.nextCommand();
    long before = history.log().size();
    LongConsumer onAnswer =
        position -> {
          history.onAnswered(id, position);
          check(position > before, "Y3", "command %s is ahead of an earlier one", position);
          check(id > lastAnswered, "Y3", "command %s has overtaken one of its copy", position);
          lastAnswered = id;
        };
    Consumer<CallError> onFailure =
        why -> {
          history.onFailed(id, why.effect());
          world.coverage().record("command of a machine fails with effect " + why.effect());
        };
    interruptible(copy.submit(Recorded.command(id, encoded), new Waiter(onAnswer, onFailure)));
  }

  /// Reads from the copy, and checks that the result is fresh enough. A linearizable read must see
  /// each command that any copy had applied before the read.
  void read(ReadLevel level, int number) {
    long least =
        level.equals(ReadLevel.LINEARIZABLE)
            ? history.log().size()
            : level.maxStalenessMillis() < 0
                ? 0
                : workload.logLengthBefore(level.maxStalenessMillis() * MILLISECOND);
    LongConsumer onResult =
        position ->
            check(
                position >= least,
                "Y3",
                "a %s read sees command %s, but not command %s",
                level.name(),
                position,
                least);
    interruptible(copy.read(level, machine -> machine.read(number), new Waiter(onResult, _ -> {})));
  }

  private void interruptible(Pending call) {
    if (workload.hasFaults() && draw.chance(0.02)) {
      client.later(draw.delay(MILLISECOND), () -> call.fail(CallError.INTERRUPTED));
    }
  }

  private final class Waiter implements Reply<Long> {
    private final LongConsumer onResult;
    private final Consumer<CallError> onFailure;
    private boolean isDone;

    Waiter(LongConsumer onResult, Consumer<CallError> onFailure) {
      this.onResult = onResult;
      this.onFailure = onFailure;
      openCalls++;
    }

    private boolean end() {
      boolean isFirst = !isDone;
      isDone = true;
      openCalls -= isFirst ? 1 : 0;
      return isFirst;
    }

    @Override
    public void complete(Long position) {
      if (end()) {
        check(position >= seen, "Y3", "a copy goes back from command %s to %s", seen, position);
        seen = position;
        onResult.accept(position);
        workload.onAnswered();
      }
    }

    @Override
    public void fail(CallError why) {
      if (end()) {
        onFailure.accept(why);
        workload.onFailed(why);
      }
    }

    @Override
    public void onThrown(Throwable thrown) {
      throw thrown instanceof RuntimeException e ? e : new IllegalStateException(thrown);
    }

    @Override
    public boolean isDone() {
      return isDone;
    }
  }
}

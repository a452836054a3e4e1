package io.quorate.simulation.workloads.machines;

import static io.quorate.client.core.Loop.MILLISECOND;
import static io.quorate.client.core.Loop.SECOND;
import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.api.CompactionRequest;
import io.quorate.client.Machine;
import io.quorate.client.core.CallError;
import io.quorate.client.core.ReadLevel;
import io.quorate.simulation.machines.MachineHistory;
import io.quorate.simulation.workloads.Workload;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A workload in which three programs run copies of a user's machine. The programs crash, pause,
/// lose their connections and get newer code. Snapshots are frequent, and an operator tries to
/// compact the log.
public final class MachineWorkload<M extends Machine<C, A>, C, A extends @Nullable Object>
    implements Workload {
  public static final String GROUP = "machine";

  private static final int PROGRAMS = 3;
  private static final long STEP = 50 * MILLISECOND;
  private static final long PATIENCE = 60 * SECOND;

  private final SimulatedCluster cluster;
  private final World world;
  private final Draw draw;
  private final MachineHistory<M, C, A> history;
  private final long logBytes;
  private final List<MachineProgram<M, C, A>> programs = new ArrayList<>();

  /// Samples of the length of the machine's log, by time.
  private final NavigableMap<Long, Long> lengths = new TreeMap<>();

  /// The time from which new programs run the newest version of the machine's code.
  private long upgrade;

  private long faultsUntil;
  private int answered;
  private int unknown;
  private @Nullable CallError lastFailure;

  private MachineWorkload(SimulatedCluster cluster, Draw draw, MachineHistory<M, C, A> history) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.draw = draw;
    this.history = history;
    this.logBytes = (long) draw.magnitude(500, 8_000);
  }

  public static <M extends Machine<C, A>, C, A extends @Nullable Object> Workload of(
      SimulatedCluster cluster, Draw draw, MachineHistory<M, C, A> history) {
    return new MachineWorkload<>(cluster, draw, history);
  }

  MachineHistory<M, C, A> history() {
    return history;
  }

  long logBytes() {
    return logBytes;
  }

  boolean hasFaults() {
    return now() < faultsUntil;
  }

  /// Returns a length that the log had already reached `nanos` ago, as measured by the slowest
  /// clock that a program can have.
  long logLengthBefore(long nanos) {
    var then = lengths.floorEntry(now() - nanos - nanos / 10);
    return then == null ? 0 : then.getValue();
  }

  void onAnswered() {
    answered++;
  }

  void onFailed(CallError why) {
    lastFailure = why;
    unknown += why.effect() == CallError.Effect.UNKNOWN ? 1 : 0;
  }

  private long now() {
    return world.timeline().now();
  }

  @Override
  public void begin(long until) {
    faultsUntil = until;
    upgrade = draw.between(now(), until);
    long gap = (long) draw.magnitude(4 * MILLISECOND, 40 * MILLISECOND);
    long faultGap = (long) draw.magnitude(200 * MILLISECOND, 3 * SECOND);
    var timeline = world.timeline();
    timeline.repeat(now(), until, () -> draw.delay(gap), this::act);
    timeline.repeat(now(), until, () -> draw.delay(faultGap), this::strike);
    timeline.repeat(now(), until, () -> draw.delay(SECOND), this::compact);
  }

  private void act() {
    lengths.put(now(), (long) history.log().size());
    anyProgram().act();
  }

  /// Strikes a program, unless the faults have ended. The timeline runs a repeated event once more
  /// after its end, perhaps during [#finish].
  private void strike() {
    if (hasFaults()) {
      anyProgram().strike();
    }
  }

  private MachineProgram<M, C, A> anyProgram() {
    refill();
    return draw.pick(programs);
  }

  /// Replaces the programs that are gone.
  private void refill() {
    programs.removeIf(MachineProgram::isGone);
    while (programs.size() < PROGRAMS) {
      var subject = history.subject();
      int version = now() < upgrade ? subject.firstVersion() : subject.type().version();
      long timeout = hasFaults() ? (long) draw.magnitude(200 * MILLISECOND, 10 * SECOND) : PATIENCE;
      programs.add(new MachineProgram<>(this, cluster, draw.split(), version, timeout));
    }
  }

  /// Tries to compact the whole history of the machine's group, as a compaction job meant for other
  /// groups would (Y4).
  private void compact() {
    var stores = cluster.stores(GROUP);
    if (!stores.isEmpty()) {
      var request = CompactionRequest.newBuilder().setRevision(draw.pick(stores).revision());
      cluster.root.in(GROUP).call(draw.pick(world.hosts()), "KV/Compact", request.build(), _ -> {});
    }
  }

  /// Checks the healed cluster. The copies that have lived through the faults must work, and so
  /// must new copies, which load the last snapshot. The machine's version must then rise, because
  /// no old code is left.
  @Override
  public void finish() {
    await("its calls", () -> programs.stream().allMatch(MachineProgram::isIdle));
    world.run(5 * SECOND); // waits until the faults that were injected into the programs have ended
    await("a copy that has lived through the faults", this::survivorsCaughtUp);
    programs.forEach(MachineProgram::close);
    await(
        "new copies",
        () -> {
          refill();
          return programs.stream().allMatch(MachineProgram::isReady);
        });
    int newest = history.subject().type().version();
    await(
        "the newest version",
        () -> programs.stream().allMatch(each -> each.machineVersion() == newest));
    for (int round = 0; round < 10; round++) {
      lastFailure = null;
      programs.forEach(this::use);
      await("answers", () -> programs.stream().allMatch(MachineProgram::isIdle));
      // A call may still fail with an error that says that its command was applied. A lagging copy
      // may load a snapshot that already includes its own command, and so never computes the
      // answer.
      check(
          lastFailure == null || lastFailure.effect() == CallError.Effect.APPLIED,
          "Y4",
          "a call of a machine fails on the healed cluster: %s",
          lastFailure);
    }
    history.verify();
    programs.forEach(MachineProgram::close);
    if (!history.loads().isEmpty()) {
      world.coverage().record("snapshot of a machine loaded");
    }
  }

  /// Whether the programs that have survived the faults have applied the whole log. They need not
  /// answer calls, because their timeouts may be too short for this cluster.
  private boolean survivorsCaughtUp() {
    programs.removeIf(MachineProgram::isGone);
    return programs.stream().allMatch(each -> each.position() == history.log().size());
  }

  private void use(MachineProgram<M, C, A> program) {
    program.submit();
    for (int read = 0; read < Math.max(1, history.subject().reads().size()); read++) {
      program.read(ReadLevel.LINEARIZABLE, read);
    }
  }

  private void await(String what, BooleanSupplier isDone) {
    check(
        world.runUntil(isDone, STEP, PATIENCE),
        "Y4",
        "the cluster is healed, but a machine still waits for %s",
        what);
  }

  @Override
  public Counts counts() {
    return new Counts(answered, unknown, 0, 0);
  }
}

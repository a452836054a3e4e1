package io.quorate.simulation.scenarios.client;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static io.quorate.simulation.workloads.keys.ClientProgram.bytes;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.quorate.api.CompactionRequest;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.KVGrpc;
import io.quorate.api.quorate.DeleteGroupRequest;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.client.core.CallError;
import io.quorate.client.core.CallError.Effect;
import io.quorate.client.core.KeyValueCalls;
import io.quorate.client.core.Promise;
import io.quorate.client.core.ReadLevel;
import io.quorate.client.core.View;
import io.quorate.client.core.machine.Copy;
import io.quorate.client.core.machine.MachineStatus;
import io.quorate.client.core.machine.Reply;
import io.quorate.client.core.recipes.Keys;
import io.quorate.node.GroupTasks;
import io.quorate.services.space.AutoCompactor;
import io.quorate.simulation.faults.Fault;
import io.quorate.simulation.machines.Digest;
import io.quorate.simulation.scenarios.fixtures.ClientScenario;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.workloads.clients.SimulatedClient;
import io.quorate.simulation.workloads.clients.SimulatedThread;
import io.quorate.simulation.world.Draw;
import io.quorate.store.KvStore;
import io.quorate.store.cluster.directory.Retention;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Copies of a machine. A snapshot is due after about every eighth bundle.
class MachineTest extends ClientScenario {
  private static final View VIEW = View.DEFAULT.inGroup("machine");
  private static final String LOG = "quorate/machine/log";
  private static final int SNAPSHOT = 8;

  /// A copy in a program of its own.
  private final class Program {
    final SimulatedClient own = scenario.client(List.of(first, scenario.leader()));
    final SimulatedThread thread = new SimulatedThread(own, new Draw(1));
    final Copy<Digest, Long, Long> copy;

    Program(int version) {
      IntStream.range(0, ++programs).forEach(_ -> own.random(2)); // so that the ids differ
      var settings = new Copy.Settings("zab", "host " + programs, 1_000, 64, 1_100, why -> {});
      copy = Copy.begin(own.core().begin(VIEW), Digest.TYPE.version(version), thread, settings);
    }

    Promise<Long> submit() {
      var reply = new Promised();
      copy.submit(Copy.encode(Digest.TYPE, 1L), reply);
      return reply.promise;
    }

    long apply(int commands) {
      return IntStream.range(0, commands)
          .mapToLong(_ -> result(submit()))
          .reduce(0, (_, last) -> last);
    }

    Promise<Long> read(ReadLevel level) {
      var reply = new Promised();
      copy.read(level, Digest::value, reply);
      return reply.promise;
    }
  }

  private static final class Promised implements Reply<Long> {
    final Promise<Long> promise = new Promise<>();

    @Override
    public void complete(Long result) {
      promise.complete(result);
    }

    @Override
    public void fail(CallError why) {
      promise.fail(why);
    }

    @Override
    public void onThrown(Throwable thrown) {
      throw new AssertionError(thrown);
    }

    @Override
    public boolean isDone() {
      return promise.hasEnded();
    }
  }

  private int programs;

  private Program start(int version) {
    var program = new Program(version);
    result(program.copy.ready());
    return program;
  }

  private KvStore store() {
    return scenario.store(first, Scenario.FIRST_GROUP);
  }

  private long head(String field) {
    var text = get(other, VIEW, "quorate/machine/head").getKvs(0).getValue().toStringUtf8();
    var line = text.lines().filter(each -> each.startsWith(field + " ")).findFirst().orElseThrow();
    return Long.parseLong(line.substring(field.length() + 1));
  }

  private List<String> chunks() {
    var range = new Keys(bytes("quorate/machine/snapshot/"), bytes("quorate/machine/snapshot0"));
    return result(other.call(VIEW, task -> KeyValueCalls.range(task, range.range().build())))
        .getKvsList()
        .stream()
        .map(each -> each.getKey().toStringUtf8())
        .toList();
  }

  private Promise<?> compact(long revision) {
    var request = CompactionRequest.newBuilder().setRevision(revision).build();
    return other.call(VIEW, task -> task.write(KVGrpc.getCompactMethod(), request));
  }

  private static String text(CallError why) {
    return String.valueOf(why.status().getDescription());
  }

  private MachineStatus status() {
    var all = new Keys(bytes("quorate/machine/"), bytes("quorate/machine0")).range().build();
    var values = new TreeMap<String, String>();
    long bundles = 0;
    for (var each : result(other.call(VIEW, task -> KeyValueCalls.range(task, all))).getKvsList()) {
      values.put(each.getKey().toStringUtf8(), each.getValue().toStringUtf8());
      bundles = each.getKey().toStringUtf8().equals(LOG) ? each.getVersion() : bundles;
    }
    return MachineStatus.decode(
            requireNonNull(values.get(MachineStatus.HEAD_KEY)),
            bundles,
            values.getOrDefault(MachineStatus.POSITION_KEY, ""),
            values.subMap(MachineStatus.COPIES_PREFIX, "quorate/machine/copies0"))
        .orElseThrow();
  }

  private Map<String, Long> lagsByHost() {
    var status = status();
    return status.copies().stream()
        .collect(
            Collectors.toMap(
                MachineStatus.RunningCopy::host, copy -> status.lagOf(copy).orElseThrow()));
  }

  @Test
  void positionOfTheLogIsKnownAlsoAfterItsWriterHasClosed() {
    var writer = start(1);
    assertThat(status().log()).isEqualTo(new MachineStatus.Position(0, true));
    writer.apply(3);
    assertThat(status().log()).isEqualTo(new MachineStatus.Position(0, false));
    run(3 * SECOND);
    assertThat(status().log()).isEqualTo(new MachineStatus.Position(3, true));

    writer.apply(2);
    result(writer.copy.close());
    assertThat(status().log()).isEqualTo(new MachineStatus.Position(5, true));
  }

  @Test
  void lateReportDoesNotLowerThePosition() {
    var late = start(1);
    var writer = start(1);
    late.apply(1);
    late.own.network().cutOff(4 * SECOND);
    writer.apply(2);
    run(8 * SECOND);
    assertThat(status().log()).isEqualTo(new MachineStatus.Position(3, true));
  }

  @Test
  void slowCopyShowsItsLagUntilItHasCaughtUp() {
    var writer = start(1);
    var slow = start(1);
    writer.apply(1);
    run(SECOND);
    slow.thread.block(8 * SECOND);
    writer.apply(3);
    run(6 * SECOND);
    assertThat(lagsByHost()).isEqualTo(Map.of("host 1", 0L, "host 2", 3L));
    run(6 * SECOND);
    assertThat(lagsByHost()).isEqualTo(Map.of("host 1", 0L, "host 2", 0L));
  }

  @Test
  void reportOfALagWithoutAnAnswerIsCorrected() {
    var writer = start(1);
    var slow = start(1);
    run(SECOND);
    slow.thread.block(6 * SECOND);
    writer.apply(1);
    run(2 * SECOND);
    scenario
        .world
        .hosts()
        .forEach(host -> slow.own.network().silence(host, Fault.Way.OUT, 7 * SECOND));
    run(20 * SECOND);
    assertThat(lagsByHost()).isEqualTo(Map.of("host 1", 0L, "host 2", 0L));
  }

  @Test
  void reportsDoNotGrowWithTheCopies() {
    var writer = start(1);
    IntStream.range(0, 4).forEach(_ -> start(1));
    run(3 * SECOND);
    long before = store().revision();
    for (int i = 0; i < 3; i++) {
      writer.apply(1);
      run(10 * SECOND);
    }
    assertThat(store().revision() - before).as("three bundles and their reports").isEqualTo(6);
  }

  @Test
  void noCompactionPassesTheHead() {
    var writer = start(1);
    long value = writer.apply(3);
    for (var host : scenario.world.hosts()) {
      var node = Scenario.nodeOf(host);
      var group = node.groups().getLast();
      var retention = new Retention.Time(SECOND);
      host.onLoop(() ->
          new AutoCompactor(
                  new GroupTasks(node, group), group, scenario.store(host, group.number()))
              .retain(retention));
    }
    run(5 * SECOND);

    assertThat(store().compacted()).isEqualTo(-1);
    assertThat(text(failure(compact(store().revision())))).contains("the log of a machine");
    assertThat(result(start(1).read(ReadLevel.EVENTUAL))).isEqualTo(value);
  }

  @Test
  void theLeaderCompactsUpToThePreviousSnapshot() {
    var writer = start(1);
    long value = writer.apply(5 * SNAPSHOT);
    run(3 * SECOND);

    assertThat(store().compacted())
        .isPositive()
        .isEqualTo(head("keep"))
        .isLessThan(head("revision"));
    assertThat(chunks()).hasSize((int) head("chunks")).hasSizeGreaterThan(1);
    assertThat(failure(compact(head("keep") + 1)).is(Status.Code.FAILED_PRECONDITION)).isTrue();
    assertThat(result(start(1).read(ReadLevel.EVENTUAL))).isEqualTo(value);
  }

  @Test
  void aCommandWhoseAnswerIsLostIsAppliedOnce() {
    var writer = start(1);
    writer.apply(1);
    writer.own.network().silence(first, Fault.Way.OUT, 8 * SECOND);

    writer.apply(1);

    assertThat(get(other, VIEW, LOG).getKvs(0).getVersion()).isEqualTo(2);
  }

  @Test
  void aLinearizableReadWaitsForTheLog() {
    var writer = start(1);
    var reader = start(1);
    long old = writer.apply(1);
    result(reader.read(ReadLevel.LINEARIZABLE));
    reader.own.network().silence(first, Fault.Way.OUT, 3 * SECOND); // the node of its watch
    long value = writer.apply(1);

    assertThat(result(reader.read(ReadLevel.EVENTUAL))).isEqualTo(old);
    assertThat(result(reader.read(new ReadLevel("bounded", 0, 1_000)))).isEqualTo(old);
    var atPosition = reader.read(ReadLevel.EVENTUAL.atLeast(2));
    assertThat(result(reader.read(ReadLevel.LINEARIZABLE))).isEqualTo(value);
    assertThat(result(atPosition)).isEqualTo(value);
  }

  @Test
  void withoutAClusterOnlyLocalReadsWork() {
    var program = start(1);
    long value = program.apply(1);
    program.own.network().cutOff(60 * SECOND);
    run(SECOND);
    var sent = program.submit();
    run(MILLISECOND);

    assertThat(result(program.read(ReadLevel.SEQUENTIAL))).isEqualTo(value);
    assertThat(failure(program.read(new ReadLevel("bounded", 0, 100))).effect())
        .isEqualTo(Effect.NONE);
    assertThat(failure(sent).effect()).isEqualTo(Effect.UNKNOWN);
  }

  @Test
  void aSlowCopySkipsItsOwnCommandByASnapshot() {
    var writer = start(1);
    var slow = start(1);
    slow.thread.block(8 * SECOND);
    writer.apply(1);
    run(SECOND / 10);
    slow.own.network().reset(); // so that its node buffers nothing for it
    var skipped = slow.submit();
    long value = writer.apply(5 * SNAPSHOT);

    var why = failure(skipped);
    assertThat(why.effect()).isEqualTo(Effect.APPLIED);
    assertThat(text(why)).contains("loaded a snapshot that includes it");
    assertThat(result(slow.read(ReadLevel.LINEARIZABLE))).isEqualTo(value);
    assertThat(slow.apply(1)).isEqualTo(result(writer.read(ReadLevel.LINEARIZABLE)));
  }

  @Test
  void aLateSnapshotDoesNotReplaceANewerOne() {
    var slow = start(1);
    var writer = start(1);
    slow.apply(SNAPSHOT);
    scenario.world.runUntil(() -> store().revision() > 20, MILLISECOND / 10, 2 * MILLISECOND);
    slow.own.pause(5 * SECOND);
    assertThat(head("position")).isZero();
    long value = writer.apply(SNAPSHOT);
    run(10 * SECOND);

    assertThat(head("position")).isEqualTo(2 * SNAPSHOT);
    assertThat(chunks()).hasSize((int) head("chunks"));
    assertThat(result(start(1).read(ReadLevel.EVENTUAL))).isEqualTo(value);
  }

  @Test
  void theVersionRisesWhenAllCopiesSupportIt() {
    var old = start(1);
    var upgraded = start(3);
    var between = start(2);
    run(5 * SECOND);
    assertThat(upgraded.apply(1)).isEqualTo(result(old.read(ReadLevel.LINEARIZABLE)));
    assertThat(upgraded.copy.version()).isEqualTo(1);

    result(old.copy.close());
    run(3 * SECOND);

    assertThat(List.of(upgraded.copy.version(), between.copy.version())).containsOnly(2);
    assertThat(text(failure(new Program(1).copy.ready()))).contains("version 2", "only up to 1");
  }

  @Test
  void oldCodeThatShutsDownHoldsTheVersionUntilItIsClosed() {
    var old = start(1);
    var upgraded = start(2);

    result(old.own.core().prepareExit());
    run(5 * SECOND);
    old.apply(1);
    assertThat(upgraded.copy.version()).isEqualTo(1);

    result(old.copy.close());
    run(3 * SECOND);
    assertThat(upgraded.copy.version()).isEqualTo(2);
  }

  @Test
  void oldCodeThatMissedTheRiseStops() {
    var old = start(1);
    var upgraded = start(2);
    old.own.pause(20 * SECOND);
    run(19 * SECOND);

    assertThat(upgraded.copy.version()).isEqualTo(2);
    assertThat(text(failure(old.copy.ended()))).contains("run its newer code");
    assertThat(old.copy.version()).isEqualTo(1);
  }

  @Test
  void aForeignValueInTheLogStopsTheCopy() {
    var program = start(1);
    result(put(other, VIEW, LOG, "hello"));

    assertThat(failure(program.copy.ended()).is(Status.Code.DATA_LOSS)).isTrue();
    assertThat(failure(program.read(ReadLevel.EVENTUAL)).is(Status.Code.DATA_LOSS)).isTrue();
  }

  @Test
  void aDeletedLogStopsEachCopy() {
    var program = start(1);
    program.apply(1);
    var delete = DeleteRangeRequest.newBuilder().setKey(bytes(LOG)).build();
    result(other.call(VIEW, task -> KeyValueCalls.delete(task, delete)));

    assertThat(text(failure(program.copy.ended()))).contains("deleted the keys");
    assertThat(failure(new Program(1).copy.ended()).effect()).isEqualTo(Effect.NONE);
  }

  @Test
  void aDamagedSnapshotIsNotLoaded() {
    start(1).apply(SNAPSHOT);
    run(SECOND);
    var head = get(other, VIEW, "quorate/machine/head").getKvs(0);
    result(put(other, VIEW, chunks().getFirst(), "damage"));
    result(put(other, VIEW, head.getKey().toStringUtf8(), head.getValue().toStringUtf8()));

    assertThat(text(failure(new Program(1).copy.ready()))).contains("wrong checksum");
  }

  @Test
  void aNewGroupOfTheSameNameEndsTheCopy() {
    var program = start(1);
    program.apply(1);
    program.own.pause(5 * SECOND);
    var delete = DeleteGroupRequest.newBuilder().setName("machine").build();
    result(other.call(View.DEFAULT, task -> task.write(GroupsGrpc.getDeleteMethod(), delete)));
    run(SECOND); // until all nodes know
    var next = start(1);
    var late = program.submit();

    failure(late);
    failure(program.copy.ended());
    result(next.read(ReadLevel.LINEARIZABLE));
    assertThat(next.copy.position()).isZero();
  }
}

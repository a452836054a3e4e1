package io.quorate.simulation.scenarios.backups;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.RangeResponse;
import io.quorate.base.Bytes;
import io.quorate.node.Node;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.simulation.scenarios.fixtures.TransactionScenario;
import io.quorate.simulation.workloads.BackupCall;
import io.quorate.simulation.world.SimulatedDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Tests that a backup of all groups shows one moment.
class BackupTest extends TransactionScenario {
  private final Map<String, RangeResponse> restored = new TreeMap<>();
  private final List<String> errors = new ArrayList<>();
  private final List<StreamRpc.Requests> streams = new ArrayList<>();

  private void start(int node) {
    restored.clear();
    var host = world.host(node);
    host.onLoop(() -> {
      streams.add(
          scenario.open(
              host,
              BackupCall.METHOD,
              Rpc.Metadata.NONE,
              new BackupCall(restored::putAll, errors::add)));
      streams.getLast().onRequest(Bytes.EMPTY);
    });
  }

  private void await() {
    scenario.until(() -> !restored.isEmpty() || !errors.isEmpty(), 30 * SECOND);
  }

  private void save(int node) {
    start(node);
    await();
    assertThat(errors).isEmpty();
  }

  private List<Integer> values(String group) {
    return requireNonNull(restored.get(group)).getKvsList().stream()
        .map(kv -> Integer.valueOf(kv.getValue().toStringUtf8()))
        .toList();
  }

  @Test
  void transactionsAreSavedCompletely() {
    keepCommitting(12, (key, value) -> writing("b", key, value));
    for (int node = 0; node < 3; node++) {
      save(node);
      assertThat(values("a")).hasSize(12).isEqualTo(values("b"));
      assertThat(timeOf(put(node, "default", "k", "1"))).isLessThan(SECOND / 2);
    }
  }

  /// A client writes rising numbers to the groups in turn. The writes to one group reach one node
  /// late.
  @Test
  void writesAreSavedInTheirOrder() {
    var groups = List.of("a", "b", "default");
    // At the third node, `a` lags behind the other groups.
    scenario.lead(world.host(0), PAXOS);
    scenario.lead(world.host(1), ZAB);
    scenario.lead(world.host(1), Node.DEFAULT_GROUP);
    world.network().slow(world.host(0).id(), world.host(2).id(), SECOND / 5);
    keepCalling(next -> put(1, groups.get((int) (next % 3)), "k", String.valueOf(next)));
    world.run(SECOND);
    for (int node = 0; node < 3; node++) {
      int before = Integer.parseInt(get(1, "a", "k"));
      save(node);
      var saved = groups.stream().map(group -> values(group).getFirst()).sorted().toList();
      assertThat(saved.getLast()).isEqualTo(saved.getFirst() + 2).isGreaterThanOrEqualTo(before);
    }
  }

  /// The node has the second write and lacks the first one. It sees no change while it takes the
  /// snapshots, so only a barrier can tell.
  @Test
  void laterWriteIsNotSavedWithoutAnEarlierOne() {
    scenario.lead(world.host(0), PAXOS);
    scenario.lead(world.host(1), ZAB);
    scenario.lead(world.host(1), Node.DEFAULT_GROUP);
    world.network().slow(world.host(0).id(), world.host(2).id(), SECOND / 5);
    world.run(SECOND);
    start(2);
    world.run(SECOND / 10);
    done(put(1, "a", "k", "1"));
    done(put(1, "b", "k", "1"));
    await();
    assertThat(errors).isEmpty();
    assertThat(values("a")).containsExactly(1).isEqualTo(values("b"));
  }

  @Test
  void halfCommittedTransactionIsAwaited() throws Exception {
    decide(prepare(writing("b", "k", "1")), writing("a", "k", "1"));
    save(1);
    assertThat(values("a")).containsExactly(1).isEqualTo(values("b"));
  }

  @Test
  void cancelledBackupEndsItsPause() throws Exception {
    prepare(writing("b", "k", "1"));
    start(1);
    world.run(SECOND / 5);
    var put = put(0, "a", "k", "1");
    world.run(SECOND / 5);
    assertThat(put.isAnswered()).isFalse();
    world.host(1).onLoop(streams.getLast()::onCancel);
    assertThat(timeOf(put)).isLessThan(SECOND / 5);
  }

  @Test
  void pauseOfADeadNodeEnds() throws Exception {
    prepare(writing("b", "k", "1"));
    start(1);
    world.run(SECOND / 5);
    world.host(1).crash(SimulatedDisk.Loss.NOTHING);
    assertThat(timeOf(put(0, "a", "k", "1"))).isBetween(SECOND, 3 * SECOND);
  }

  @Test
  void groupsMayChangeDuringABackup() throws Exception {
    create("old", "zab");
    prepare(writing("b", "k", "1"));
    start(1);
    world.run(SECOND / 5);
    done(delete("old"));
    create("new", "zab");
    await();
    assertThat(restored).containsOnlyKeys("a", "b", "default", "new");
  }

  @Test
  void nodeWithoutALeaderRefuses() {
    scenario.cutOff(world.host(1));
    world.run(3 * SECOND);
    start(1);
    await();
    assertThat(errors).singleElement().asString().contains("did not reach a leader");
  }
}

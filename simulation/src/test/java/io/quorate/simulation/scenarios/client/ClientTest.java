package io.quorate.simulation.scenarios.client;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static io.quorate.simulation.workloads.keys.ClientProgram.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.CompactionRequest;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.KVGrpc;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.mvcc.Event;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.DeleteGroupRequest;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.api.quorate.ListGroupsRequest;
import io.quorate.client.core.CallError;
import io.quorate.client.core.CallError.Effect;
import io.quorate.client.core.ConnectionMonitor;
import io.quorate.client.core.Done;
import io.quorate.client.core.KeyValueCalls;
import io.quorate.client.core.Promise;
import io.quorate.client.core.ReadLevel;
import io.quorate.client.core.ResumingWatch;
import io.quorate.client.core.View;
import io.quorate.client.core.recipes.Acquirable;
import io.quorate.client.core.recipes.Keys;
import io.quorate.client.core.recipes.LockQueue;
import io.quorate.simulation.faults.Fault;
import io.quorate.simulation.scenarios.fixtures.ClientScenario;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedHost;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Scenarios for the calls, sessions and watches of the real Java client.
class ClientTest extends ClientScenario {
  private static final View PLAIN = View.DEFAULT.writingOnce(false);
  private static final View ORDERS = View.DEFAULT.inGroup("orders");

  private final List<String> heard = new ArrayList<>();

  private void watch(View view) {
    watch(view, WatchCreateRequest.newBuilder().setKey(bytes("watched")).build());
  }

  private void watch(View view, WatchCreateRequest create) {
    result(
        ResumingWatch.begin(
                client.core().begin(view),
                create,
                new ResumingWatch.Listener() {
                  @Override
                  public Promise<Done> onEvents(List<Event> events) {
                    events.forEach(each -> heard.add(each.getKv().getValue().toStringUtf8()));
                    return Promise.done();
                  }

                  @Override
                  public void onEnd(CallError why, long oldest) {
                    heard.add("end: " + why.status().getDescription());
                  }
                })
            .begun());
  }

  private void createOrders() {
    result(
        other.call(
            View.DEFAULT,
            task ->
                task.write(
                    GroupsGrpc.getCreateMethod(),
                    CreateGroupRequest.newBuilder().setProtocol("zab").setName("orders").build())));
  }

  private void deleteOrders() {
    result(
        other.call(
            View.DEFAULT,
            task ->
                task.write(
                    GroupsGrpc.getDeleteMethod(),
                    DeleteGroupRequest.newBuilder().setName("orders").build())));
  }

  /// Leaves all nodes without a leader, and lets them elect one again.
  private void loseTheLeader() {
    var hosts = scenario.world.hosts();
    hosts.forEach(scenario::cutOff);
    run(2_500 * MILLISECOND);
    scenario.world.timeline().at(now() + SECOND / 2, () -> hosts.forEach(scenario::reconnect));
  }

  @Test
  void watchBeginsDuringAnElection() {
    loseTheLeader();
    watch(View.DEFAULT);
    result(put(other, View.DEFAULT, "watched", "1"));
    run(SECOND);
    assertThat(heard).containsExactly("1");
  }

  @Test
  void writeSkipsAnEndpointThatDoesNotConnect() {
    first.pause(60 * SECOND);
    result(put(client, View.DEFAULT, "a", "1"));
    assertThat(get(other, View.DEFAULT, "a").getKvs(0).getVersion()).isEqualTo(1);
  }

  @Test
  void plainWriteThatWasSentIsNotRepeated() {
    get(client, View.DEFAULT, "a");
    client.network().silence(first, Fault.Way.OUT, 60 * SECOND);
    var write = put(client, PLAIN, "a", "1");
    run(3 * SECOND);
    client.network().reset();
    assertThat(failure(write).effect()).isEqualTo(Effect.UNKNOWN);
    assertThat(get(client, View.DEFAULT, "a").getKvs(0).getVersion()).isEqualTo(1);
  }

  @Test
  void firstWriteOfASessionSkipsASilentNode() {
    get(client, View.DEFAULT, "a");
    first.pause(60 * SECOND);
    assertThat(result(put(client, View.DEFAULT.within(SECOND), "a", "1")).getHeader().getRevision())
        .isEqualTo(2);
  }

  @Test
  void endlessReadOutlastsATimeoutBelowTheLatency() {
    result(put(client, View.DEFAULT, "a", "1"));
    var task = client.core().begin(View.DEFAULT.within(MILLISECOND / 20)).endless();
    var read = KeyValueCalls.range(task, Keys.single(bytes("a")).range().build());
    assertThat(result(read).getCount()).isOne();
  }

  @Test
  void cutAnswerIsNoResult() {
    result(put(client, View.DEFAULT, "a", "x".repeat(5_000)));
    client.network().silence(first, Fault.Way.OUT, 60 * SECOND);
    var delete = DeleteRangeRequest.newBuilder().setKey(bytes("a")).setPrevKv(true).build();
    assertThat(
            failure(client.call(View.DEFAULT, task -> KeyValueCalls.delete(task, delete))).effect())
        .isEqualTo(Effect.APPLIED);
  }

  @Test
  void writeIsSettledWithinItsDeadline() {
    result(put(client, View.DEFAULT, "a", "1"));
    client.network().cutOff(9 * SECOND);
    result(put(client, View.DEFAULT, "a", "2"));
    assertThat(get(other, View.DEFAULT, "a").getKvs(0).getVersion()).isEqualTo(2);
  }

  @Test
  void finalRefusalOfANumberedWriteComesAtOnce() {
    long start = now();
    assertThat(failure(put(client, View.DEFAULT, "", "1")).effect()).isEqualTo(Effect.NONE);
    assertThat(now() - start).isLessThan(SECOND / 2);
  }

  @Test
  void viewsShareOneSessionThatUsesAllNodes() {
    createOrders();
    result(put(client, ORDERS.only(0), "a", "1"));
    first.crash(SimulatedDisk.Loss.NOTHING);
    IntStream.range(0, 300)
        .mapToObj(i -> put(client, View.DEFAULT.inGroup("orders"), "a", "1"))
        .toList()
        .forEach(this::result);
    assertThat(get(other, ORDERS, "a").getKvs(0).getVersion()).isEqualTo(301);
    assertThat(leases(ORDERS)).hasSize(1);
  }

  @Test
  void revokedSessionIsReplaced() {
    result(put(client, View.DEFAULT, "a", "1"));
    revoke(leases(View.DEFAULT).getFirst());
    result(put(client, View.DEFAULT, "a", "2"));
    assertThat(get(other, View.DEFAULT, "a").getKvs(0).getVersion()).isEqualTo(2);
  }

  @Test
  void sequentialReadSeesItsWriteInAnotherGroup() {
    createOrders();
    result(put(client, ORDERS, "a", "old"));
    scenario.cutOff(first);
    run(4 * SECOND);
    result(put(client, ORDERS.only(1), "b", "new"));
    assertThat(get(client, ORDERS.reading(ReadLevel.SEQUENTIAL), "b").getCount()).isEqualTo(1);
  }

  @Test
  void listOfGroupsShowsNoRevision() {
    createOrders();
    result(put(client, View.DEFAULT, "a", "1"));
    result(
        client.call(
            ORDERS,
            task -> task.read(GroupsGrpc.getListMethod(), ListGroupsRequest.getDefaultInstance())));
    long start = now();
    get(client, ORDERS.reading(ReadLevel.SEQUENTIAL), "a");
    assertThat(now() - start).isLessThan(100 * MILLISECOND);
  }

  @Test
  void newGroupOfTheSameNameIsAnotherHistory() {
    createOrders();
    watch(ORDERS);
    result(put(client, ORDERS, "a", "old"));
    client.network().cutOff(2 * SECOND);
    // A new connection, so that the watch misses the end of the old group.
    client.network().reset();
    deleteOrders();
    createOrders();
    assertThat(get(client, ORDERS.reading(ReadLevel.SEQUENTIAL), "a").getCount()).isZero();
    result(put(client, ORDERS, "watched", "new"));
    run(SECOND);
    assertThat(heard).singleElement().asString().contains("deleted and created again");
  }

  @Test
  void deletionOfItsGroupEndsAWatch() {
    createOrders();
    watch(ORDERS);
    run(SECOND);
    deleteOrders();
    run(SECOND);
    assertThat(heard).singleElement().asString().contains("there is no group");
  }

  @Test
  void sequentialReaderNoticesAnotherHistory() {
    createOrders();
    result(put(client, ORDERS, "a", "old"));
    deleteOrders();
    createOrders();
    assertThat(get(client, ORDERS.reading(ReadLevel.SEQUENTIAL), "a").getCount()).isZero();
  }

  @Test
  void idleWatchSurvivesACompaction() {
    watch(View.DEFAULT);
    result(put(other, View.DEFAULT, "a", "1"));
    long revision = result(put(other, View.DEFAULT, "a", "2")).getHeader().getRevision();
    run(5 * SECOND);
    result(
        other.call(
            View.DEFAULT,
            task ->
                task.write(
                    KVGrpc.getCompactMethod(),
                    CompactionRequest.newBuilder().setRevision(revision).build())));
    first.crash(SimulatedDisk.Loss.NOTHING);
    result(put(other, View.DEFAULT, "watched", "green"));
    run(SECOND);
    assertThat(heard).containsExactly("green");
  }

  @Test
  void watchLeavesASilentNode() {
    watch(View.DEFAULT);
    first.pause(60 * SECOND);
    result(put(other, View.DEFAULT, "watched", "green"));
    run(10 * SECOND);
    assertThat(heard).containsExactly("green");
  }

  /// The keys of these watches do not fit into the memory of one node.
  @Test
  void watchLeavesANodeThatHasNoMemoryForIt() {
    var create =
        WatchCreateRequest.newBuilder()
            .setKey(bytes("watched"))
            .setRangeEnd(bytes("x".repeat(200_000)));
    for (int i = 0; i < 50; i++) {
      watch(View.DEFAULT, create.build());
    }
    result(put(other, View.DEFAULT, "watched", "green"));
    run(SECOND);
    assertThat(heard).hasSize(50).containsOnly("green");
  }

  @Test
  void watchWaitsForALeaderAsLongAsCallsAreRetried() {
    var rest = scenario.world.hosts().stream().filter(host -> host != first).toList();
    rest.forEach(host -> host.crash(SimulatedDisk.Loss.NOTHING));
    run(5 * SECOND);
    scenario.world.timeline().in(15 * SECOND, () -> rest.forEach(SimulatedHost::start));
    watch(View.DEFAULT.retryingFor(60 * SECOND));
    result(put(client, View.DEFAULT, "watched", "green"));
    run(SECOND);
    assertThat(heard).containsExactly("green");
  }

  @Test
  void connectionMonitorReportsEachChangeOnce() {
    ConnectionMonitor.begin(
        client.core().begin(View.DEFAULT), failure -> heard.add(failure.isEmpty() ? "up" : "down"));
    run(3 * SECOND);
    first.pause(60 * SECOND);
    run(5 * SECOND);
    client.network().cutOff(10 * SECOND);
    run(14 * SECOND);
    assertThat(heard).containsExactly("up", "down", "up");
  }

  @Test
  void lockEndsWithItsGroup() {
    createOrders();
    var hold =
        result(
                client.call(
                    ORDERS,
                    task ->
                        LockQueue.ofLock("a", false)
                            .acquire(task, new Acquirable.Claim(bytes("me"), 60), 0)))
            .orElseThrow();
    run(SECOND);
    deleteOrders();
    run(5 * SECOND);
    assertThat(hold.isHeld()).isFalse();
  }

  @Test
  void deepTransactionIsRefused() {
    var deep =
        Stream.iterate(
                TxnRequest.getDefaultInstance(),
                inner ->
                    TxnRequest.newBuilder()
                        .addSuccess(RequestOp.newBuilder().setRequestTxn(inner))
                        .build())
            .skip(50_000)
            .findFirst()
            .orElseThrow();
    assertThat(failure(client.call(View.DEFAULT, task -> KeyValueCalls.txn(task, deep))).effect())
        .isEqualTo(Effect.NONE);
  }
}

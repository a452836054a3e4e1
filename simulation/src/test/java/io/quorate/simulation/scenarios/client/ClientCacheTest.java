package io.quorate.simulation.scenarios.client;

import static io.quorate.simulation.scenarios.client.CacheInstance.bounded;
import static io.quorate.simulation.scenarios.client.CacheInstance.numberIn;
import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.quorate.api.AlarmRequest;
import io.quorate.api.AlarmType;
import io.quorate.api.CompactionRequest;
import io.quorate.api.KVGrpc;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.WatchResponse;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.DeleteGroupRequest;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.client.core.ReadLevel;
import io.quorate.client.core.View;
import io.quorate.client.core.cache.ChangeHold;
import io.quorate.client.core.cache.Moment;
import io.quorate.simulation.faults.Fault;
import io.quorate.simulation.scenarios.fixtures.ClientScenario;
import io.quorate.simulation.workloads.clients.ClientNetwork;
import io.quorate.simulation.workloads.clients.SimulatedClient;
import io.quorate.simulation.world.SimulatedHost;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Scenarios for the shared cache of the real Java client.
class ClientCacheTest extends ClientScenario {
  private static final long MAX_AGE = 2 * SECOND;
  private static final long LIFE = 600;
  private static final long ROOM = 1 << 20;

  private final CacheInstance north = open(client, bounded(MAX_AGE), LIFE);
  private final CacheInstance south = open(other, ReadLevel.LINEARIZABLE, LIFE);

  private CacheInstance open(SimulatedClient by, ReadLevel level, long life) {
    var cache = new CacheInstance(by, View.DEFAULT, level, life, ROOM);
    run(100 * MILLISECOND);
    return cache;
  }

  private @Nullable Long get(CacheInstance cache, String key) {
    return numberIn(result(cache.lookup(key)));
  }

  private void copy(CacheInstance cache, String key, long value) {
    result(south.put(key, value));
    assertThat(get(cache, key)).isEqualTo(value);
    assertThat(cache.local(key)).isEqualTo(value);
  }

  /// From now on, [#client] gets nothing from its watch.
  private void silenceWatch() {
    client
        .network()
        .tap(
            new ClientNetwork.Tap() {
              @Override
              public void onResponse(Object response, long sent, Runnable delivery) {
                if (!(response instanceof WatchResponse)) {
                  delivery.run();
                }
              }
            });
  }

  @Test
  void loadBeforeAnEvictionIsNeverStored() {
    var miss = result(north.lookup("tea"));
    result(south.evict("tea"));
    client.pause(300 * SECOND);
    run(301 * SECOND);
    assertThat(result(north.store(miss, 3))).isFalse();
    assertThat(result(north.store(result(north.lookup("tea")), 4))).isTrue();
    assertThat(get(south, "tea")).isEqualTo(4);
  }

  /// @param others further keys whose eviction fails. Beyond 1,000, the cache is cleared
  @ParameterizedTest
  @ValueSource(ints = {0, 20, 1_001})
  void failedEvictionIsAMissUntilItIsRepeated(int others) {
    copy(north, "tea", 3);
    result(south.put("rum", 5));
    scenario.world.hosts().forEach(SimulatedHost::switchOff);
    IntStream.range(0, others).forEach(i -> north.evict("other" + i));
    var eviction = north.evict("tea");
    run(40 * SECOND);
    assertThat(failure(eviction).isTransient()).isTrue();

    scenario.world.hosts().forEach(SimulatedHost::switchOn);

    assertThat(get(north, "tea")).isNull();
    run(10 * SECOND);
    assertThat(get(south, "tea")).isNull();
    assertThat(get(south, "rum")).isEqualTo(others > 1_000 ? null : Long.valueOf(5));
    copy(north, "tea", 4);
  }

  private boolean loads(CacheInstance cache, String key) {
    return result(cache.store(result(cache.lookup(key)), 1));
  }

  /// @param key null for a change of all keys
  @ParameterizedTest
  @NullSource
  @ValueSource(strings = "tea")
  void keyIsNotStoredUntilItsLastChangeHasEnded(@Nullable String key) {
    result(south.put("tea", 3));
    var early = result(south.lookup("tea"));
    var own = result(north.beginChange(key));
    var foreign = result(south.beginChange(key));
    assertThat(result(south.store(early, 3))).isFalse();
    assertThat(loads(south, "tea/green")).isEqualTo(key != null);

    result(south.endChange(foreign));
    result(south.clear());
    result(south.put("tea", 4));
    assertThat(get(south, "tea")).isNull();
    assertThat(loads(south, "tea")).isFalse();

    result(north.endChange(own));
    assertThat(loads(south, "tea")).isTrue();
  }

  private boolean isAbandoned(String key) {
    return result(south.lookup(key)).changes().getFirst().isAbandoned();
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = "tea")
  void changeOfASilentClientEndsAfterItsLeaseAndTheTimeToLive(@Nullable String key) {
    var hold = result(north.beginChange(key));
    run(2 * LIFE * SECOND);
    result(north.confirmChange(hold));
    client.pause((LIFE + 20) * SECOND);
    run((LIFE + 5) * SECOND);
    assertThat(isAbandoned("tea")).isFalse();
    run(10 * SECOND);
    assertThat(isAbandoned("tea")).isTrue();

    var during = south.protocol.now();
    var miss = result(south.lookup("tea"));
    result(south.endAbandoned(miss.changes().getFirst()));
    assertThat(result(south.store(miss, 3))).isFalse();
    assertThat(result(south.store(result(south.lookup("tea")).since(during), 3))).isFalse();
    assertThat(loads(south, "tea")).isTrue();

    run(10 * SECOND);
    assertThat(failure(north.confirmChange(hold)).is(Status.Code.NOT_FOUND)).isTrue();
    result(north.confirmChange(result(north.beginChange("rum"))));
    assertThat(isAbandoned("rum")).isFalse();
  }

  @Test
  void changeIsNotConfirmedDuringALongOutage() {
    var hold = result(north.beginChange("tea"));
    scenario.world.hosts().forEach(SimulatedHost::switchOff);
    run(5 * SECOND);
    result(north.confirmChange(hold));
    run(6 * SECOND);
    assertThat(failure(north.confirmChange(hold)).isTransient()).isTrue();

    scenario.world.hosts().forEach(SimulatedHost::switchOn);
    run(10 * SECOND);
    result(north.confirmChange(hold));
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = "tea")
  void loadFromASnapshotThatBeganDuringAChangeIsNotStored(@Nullable String key) {
    var hold = result(north.beginChange(key));
    result(south.lookup("rum"));
    var snapshot = south.protocol.now();
    result(north.endChange(hold));

    var miss = result(south.lookup("tea"));
    assertThat(result(south.store(miss.since(snapshot), 3))).isFalse();
    assertThat(result(south.store(miss.since(Moment.UNKNOWN), 3))).isFalse();
    assertThat(result(south.store(miss.since(south.protocol.now()), 4))).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"tea, tea", "tea,", ", tea", ","})
  void newValueIsStoredOnlyAfterAChangeThatNoOtherHasOverlapped(
      @Nullable String own, @Nullable String foreign) {
    var earlier = result(south.beginChange(foreign));
    var hold = result(north.beginChange(own));
    result(south.endChange(earlier));
    assertThat(storesAfter(hold)).as("the other ends first").isFalse();

    earlier = result(south.beginChange(foreign));
    assertThat(storesAfter(result(north.beginChange(own)))).as("the other is open").isFalse();
    result(south.endChange(earlier));

    assertThat(storesAfter(result(north.beginChange(own)))).isTrue();
  }

  private boolean storesAfter(ChangeHold hold) {
    return result(north.store(result(north.endChange(hold)).missOf("tea"), 3));
  }

  @Test
  void changeThatAnotherClientHasEndedEvictsAtItsEnd() {
    var hold = result(north.beginChange("tea"));
    result(south.endAbandoned(result(south.lookup("tea")).changes().getFirst()));
    assertThat(loads(south, "tea")).isTrue();
    result(north.endChange(hold));
    assertThat(get(south, "tea")).isNull();
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = "tea")
  void changeOutlastsAPauseAndLaterChanges(@Nullable String key) {
    var early = result(south.lookup("tea"));
    var hold = result(north.beginChange(key));
    assertThat(result(south.store(early, 3))).isFalse();
    client.pause(200 * SECOND);
    run(190 * SECOND);
    result(south.endChange(result(south.beginChange(key))));
    result(south.clear());
    assertThat(loads(south, "tea")).isFalse();
    assertThat(result(south.lookup("tea")).changes().getFirst().owner()).isEqualTo("a host");

    run(11 * SECOND);
    result(north.endChange(hold));
    assertThat(loads(south, "tea")).isTrue();
  }

  /// @param micros the time from the begin of a change until the outage
  @ParameterizedTest
  @ValueSource(ints = {0, 200, 400, 600, 800})
  void changesThatEndOrFailInAnOutageAreReleasedAfterIt(int micros) {
    var hold = result(north.beginChange("tea"));
    var interrupted = north.beginChange("rum");
    run(micros * MILLISECOND / 1_000);
    scenario.world.hosts().forEach(SimulatedHost::switchOff);
    var end = north.endChange(hold);
    interrupted.map(begun -> north.endChange(begun));
    run(40 * SECOND);
    assertThat(failure(end).isTransient()).isTrue();

    scenario.world.hosts().forEach(SimulatedHost::switchOn);
    run(20 * SECOND);
    assertThat(loads(south, "tea")).isTrue();
    assertThat(loads(south, "rum")).isTrue();
  }

  @Test
  void loadBeforeAClearIsNotStored() {
    var miss = result(north.lookup("tea"));
    result(south.clear());
    assertThat(result(north.store(miss, 3))).isFalse();
  }

  @Test
  void loadBeforeAPutIsNotStoredAfterThatHasExpired() {
    var miss = result(north.lookup("tea"));
    result(open(other, ReadLevel.LINEARIZABLE, 1).put("tea", 4));
    run(5 * SECOND);
    assertThat(get(south, "tea")).isNull();
    assertThat(result(north.store(miss, 3))).isFalse();
  }

  @Test
  void evictionOfAnotherKeyDoesNotHinderALoad() {
    var miss = result(north.lookup("tea"));
    result(south.evict("coffee"));
    assertThat(result(north.store(miss, 3))).isTrue();
  }

  @Test
  void linearizableCacheDoesNotTrustANodeThatIsCutOff() {
    var strict = open(client, ReadLevel.LINEARIZABLE, LIFE);
    result(south.put("tea", 3));
    assertThat(get(strict, "tea")).isEqualTo(3);
    scenario.cutOff(first);
    result(south.evict("tea"));
    assertThat(get(strict, "tea")).isNull();
  }

  @Test
  void answerThatAnEventHasOvertakenIsNotKept() {
    result(south.put("tea", 3));
    result(client.call(View.DEFAULT.only(1), task -> north.protocol.read(task, "coffee")));
    client.network().silence(scenario.leader(), Fault.Way.OUT, 500 * MILLISECOND);
    var lookup = client.call(View.DEFAULT.only(1), task -> north.protocol.read(task, "tea"));
    run(100 * MILLISECOND);
    result(south.evict("tea"));
    assertThat(numberIn(result(lookup))).isEqualTo(3);
    assertThat(north.local("tea")).isNull();
  }

  @Test
  void copiesAgeWhileOnlyTheWatchIsSilent() {
    copy(north, "tea", 3);
    silenceWatch();
    result(south.put("tea", 4));
    assertThat(north.local("tea")).isEqualTo(3);
    run(MAX_AGE + 50 * MILLISECOND);
    assertThat(north.local("tea")).isNull();
    assertThat(get(north, "tea")).isEqualTo(4);
  }

  @Test
  void clientSeesItsOwnWritesBeforeTheirEvents() {
    copy(north, "tea", 3);
    copy(north, "coffee", 5);
    silenceWatch();
    result(north.put("tea", 4));
    assertThat(get(north, "tea")).isEqualTo(4);
    result(north.evict("tea"));
    assertThat(get(north, "tea")).isNull();
    result(north.clear());
    assertThat(get(north, "coffee")).isNull();
  }

  @Test
  void copiesStayUsableWhileOnlyOtherKeysChange() {
    copy(north, "tea", 3);
    for (int i = 0; i < 10; i++) {
      result(put(other, View.DEFAULT, "elsewhere", "1"));
      run(SECOND);
      assertThat(north.local("tea")).isEqualTo(3);
    }
  }

  @Test
  void copiesAreTooOldAfterTheMachineWasSuspended() {
    copy(north, "tea", 3);
    client.suspend(MAX_AGE);
    assertThat(north.local("tea")).isNull();
    run(SECOND);
    assertThat(north.local("tea")).isEqualTo(3);
  }

  @Test
  void onlyEventualCopiesOutlastAnOutage() {
    var eventual = open(client, ReadLevel.EVENTUAL, LIFE);
    copy(eventual, "tea", 3);
    assertThat(get(north, "tea")).isEqualTo(3);
    client.network().cutOff(20 * SECOND);
    result(south.put("tea", 4));
    run(MAX_AGE + 50 * MILLISECOND);
    assertThat(failure(north.lookup("tea")).isTransient()).isTrue();
    assertThat(eventual.local("tea")).isEqualTo(3);
    run(20 * SECOND);
    assertThat(get(eventual, "tea")).isEqualTo(4);
  }

  @Test
  void copiesAreDroppedIfTheirEventsAreCompacted() {
    copy(north, "tea", 3);
    client.network().cutOff(5 * SECOND);
    client.network().reset();
    result(south.evict("tea"));
    long revision = result(put(other, View.DEFAULT, "elsewhere", "1")).getHeader().getRevision();
    var request = CompactionRequest.newBuilder().setRevision(revision).build();
    result(other.call(View.DEFAULT, task -> task.write(KVGrpc.getCompactMethod(), request)));
    run(15 * SECOND);
    assertThat(get(north, "tea")).isNull();
    assertThat(north.watchFailures).isEmpty();
    copy(north, "tea", 4);
  }

  @Test
  void nothingOfADeletedGroupReachesItsSuccessor() {
    var create = CreateGroupRequest.newBuilder().setName("shop").setProtocol("zab").build();
    var delete = DeleteGroupRequest.newBuilder().setName("shop").build();
    result(other.call(View.DEFAULT, task -> task.write(GroupsGrpc.getCreateMethod(), create)));
    var cache =
        new CacheInstance(client, View.DEFAULT.inGroup("shop"), bounded(MAX_AGE), LIFE, ROOM);
    run(SECOND);
    result(cache.put("tea", 3));
    assertThat(get(cache, "tea")).isEqualTo(3);
    var miss = result(cache.lookup("coffee"));
    result(other.call(View.DEFAULT, task -> task.write(GroupsGrpc.getDeleteMethod(), delete)));
    result(other.call(View.DEFAULT, task -> task.write(GroupsGrpc.getCreateMethod(), create)));
    run(5 * SECOND);
    assertThat(cache.watchFailures).isNotEmpty();
    assertThat(get(cache, "tea")).isNull();
    assertThat(result(cache.store(miss, 5))).isFalse();
    result(cache.put("tea", 4));
    assertThat(get(cache, "tea")).isEqualTo(4);
    assertThat(cache.local("tea")).isEqualTo(4);
  }

  @Test
  void entriesShareLeasesAndLiveForTheirTime() {
    var cache = open(other, ReadLevel.LINEARIZABLE, 20);
    for (int i = 0; i < 30; i++) {
      assertThat(result(cache.store(result(cache.lookup("k" + i)), i))).isTrue();
      run(100 * MILLISECOND);
    }
    assertThat(leases(View.DEFAULT)).hasSize(2);
    assertThat(get(north, "k0")).isZero();
    run(16 * SECOND);
    assertThat(north.local("k0")).isZero();
    run(4 * SECOND);
    assertThat(get(north, "k0")).isNull();
    assertThat(get(north, "k29")).isEqualTo(29);
  }

  @Test
  void revokedLeaseIsReplaced() {
    result(south.store(result(south.lookup("tea")), 3));
    revoke(leases(View.DEFAULT).getFirst());
    assertThat(result(south.store(result(south.lookup("tea")), 4))).isTrue();
  }

  @Test
  void copiesInUseSurviveAScan() {
    var small = new CacheInstance(client, View.DEFAULT, bounded(MAX_AGE), LIFE, 1100);
    run(100 * MILLISECOND);
    copy(small, "tea", 3);
    for (int i = 0; i < 20; i++) {
      result(south.put("k" + i, i));
      assertThat(get(small, "k" + i)).isEqualTo(i);
      assertThat(small.local("tea")).isEqualTo(3);
      assertThat(small.copies.bytes()).isLessThanOrEqualTo(1100);
    }
    assertThat(small.copies.size()).isEqualTo(4);
    assertThat(small.copies.displaced()).isEqualTo(17);
  }

  @Test
  void fullStoreStillLosesTheOldValue() {
    result(south.put("tea", 3));
    var alarm =
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.ACTIVATE)
            .setAlarm(AlarmType.NOSPACE)
            .setMemberID(first.nodeId())
            .build();
    result(other.call(View.DEFAULT, task -> task.write(MaintenanceGrpc.getAlarmMethod(), alarm)));
    assertThat(failure(south.put("tea", 4)).is(Status.Code.RESOURCE_EXHAUSTED)).isTrue();
    assertThat(get(south, "tea")).isNull();
  }

  @Test
  void turnOfALostLoaderPassesOn() {
    assertThat(result(north.awaitTurn("a/b", 0))).isPresent();
    assertThat(result(south.awaitTurn("a", 0))).isPresent();
    client.pause(60 * SECOND);
    var turn = south.awaitTurn("a/b", 30 * SECOND);
    run(5 * SECOND);
    assertThat(turn.hasEnded()).isFalse();
    assertThat(result(turn)).isPresent();
  }

  @Test
  void closedClientHasNoCopies() {
    copy(north, "tea", 3);
    result(client.close());
    run(SECOND);
    assertThat(north.copies.size()).isZero();
    assertThat(north.watchFailures).isEmpty();
  }
}

package io.quorate.simulation.scenarios.client;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static io.quorate.simulation.workloads.keys.ClientProgram.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.quorate.api.CompactionRequest;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.KVGrpc;
import io.quorate.api.RangeRequest;
import io.quorate.api.mvcc.Event;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.DeleteGroupRequest;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.KeyValueCalls;
import io.quorate.client.core.Promise;
import io.quorate.client.core.RangeFollower;
import io.quorate.client.core.View;
import io.quorate.simulation.scenarios.fixtures.ClientScenario;
import io.quorate.simulation.workloads.clients.ClientNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Scenarios for the local view of the real Java client.
class ClientLocalViewTest extends ClientScenario {
  private static final long MAX_AGE = 2 * SECOND;
  private static final View ORDERS = View.DEFAULT.inGroup("orders");
  private static final RangeRequest RANGE =
      RangeRequest.newBuilder().setKey(bytes("v/")).setRangeEnd(bytes("v0")).build();

  private final List<String> heard = new ArrayList<>();

  /// The keys according to the listener's events.
  private final TreeMap<String, KeyValue> replayed = new TreeMap<>();

  private Promise<Done> listenerReturns = Promise.done();

  private final class Listener implements RangeFollower.Listener {
    @Override
    public Promise<Done> onChanges(List<Event> changes) {
      for (var each : changes) {
        var key = each.getKv().getKey().toStringUtf8();
        boolean isPut = each.getType() == Event.EventType.PUT;
        var previous = isPut ? replayed.put(key, each.getKv()) : replayed.remove(key);
        assertThat(each.hasPrevKv() ? each.getPrevKv() : null).isEqualTo(previous);
        heard.add(isPut ? key + "=" + each.getKv().getValue().toStringUtf8() : "no " + key);
      }
      return listenerReturns;
    }

    @Override
    public void onCurrent(boolean isCurrent) {
      heard.add(isCurrent ? "current" : "stale");
    }

    @Override
    public void onFailure(CallError why) {
      heard.add("failure");
    }
  }

  private RangeFollower begin(View view) {
    return RangeFollower.begin(client.core().begin(view), RANGE, MAX_AGE, new Listener());
  }

  private RangeFollower load(View view) {
    var follower = begin(view);
    result(follower.loaded());
    return follower;
  }

  private long write(String key, String value) {
    return result(put(other, View.DEFAULT, key, value)).getHeader().getRevision();
  }

  private long delete(String key) {
    var request = DeleteRangeRequest.newBuilder().setKey(bytes(key)).build();
    return result(other.call(View.DEFAULT, task -> KeyValueCalls.delete(task, request)))
        .getHeader()
        .getRevision();
  }

  private void compact(long revision) {
    var request = CompactionRequest.newBuilder().setRevision(revision).build();
    result(
        other.call(View.DEFAULT, task -> task.write(KVGrpc.getCompactMethod(), request)).ended());
  }

  private List<KeyValue> stored(long revision) {
    var request = RANGE.toBuilder().setRevision(revision).build();
    return result(other.call(View.DEFAULT, task -> KeyValueCalls.range(task, request)))
        .getKvsList();
  }

  private void fill() {
    for (int i = 100; i < 250; i++) {
      write("v/" + i, "old");
    }
  }

  /// Pauses the client for half a second when the first page arrives.
  private void pauseAtFirstPage() {
    client
        .network()
        .tap(
            new ClientNetwork.Tap() {
              private boolean isFirst = true;

              @Override
              public void onResponse(Object response, long sent, Runnable delivery) {
                if (isFirst) {
                  isFirst = false;
                  client.pause(500 * MILLISECOND);
                }
                delivery.run();
              }
            });
  }

  private RangeFollower beginRetrying(View view) {
    return RangeFollower.beginRetrying(client.core().begin(view), RANGE, MAX_AGE, new Listener());
  }

  @Test
  void viewThatBeginsDuringAnOutageLoadsAfterIt() {
    write("v/a", "1");
    client.network().cutOff(30 * SECOND);
    var follower = beginRetrying(View.DEFAULT);
    run(29 * SECOND);
    assertThat(follower.copy().size()).isZero();
    assertThat(follower.isCurrent()).isFalse();
    assertThat(heard).containsExactly("failure");
    result(client.call(View.DEFAULT, follower::sync));
    assertThat(follower.copy().size()).isEqualTo(1);
    write("v/b", "2");
    run(3 * MAX_AGE);
    assertThat(heard).containsExactly("failure", "v/a=1", "current", "v/b=2");
  }

  @Test
  void viewThatIsClosedBeforeItsFirstLoadStopsTrying() {
    write("v/a", "1");
    client.network().cutOff(15 * SECOND);
    var task = client.core().begin(View.DEFAULT);
    var follower = RangeFollower.beginRetrying(task, RANGE, MAX_AGE, new Listener());
    run(12 * SECOND);
    task.cancel();
    run(10 * SECOND);
    assertThat(follower.copy().size()).isZero();
    assertThat(heard).containsExactly("failure");
  }

  @Test
  void viewWaitsForAGroupThatDoesNotExistYet() {
    var follower = beginRetrying(ORDERS);
    run(5 * SECOND);
    var create = CreateGroupRequest.newBuilder().setProtocol("zab").setName("orders").build();
    result(other.call(View.DEFAULT, task -> task.write(GroupsGrpc.getCreateMethod(), create)));
    result(follower.loaded());
    assertThat(heard).containsExactly("failure", "current");
  }

  @Test
  void pagesAreOfOneRevision() {
    fill();
    pauseAtFirstPage();
    var follower = begin(View.DEFAULT);
    run(100 * MILLISECOND);
    write("v/100", "new");
    write("v/249", "new");
    assertThat(follower.loaded().hasEnded()).isFalse();
    result(follower.loaded());
    assertThat(follower.copy().all()).hasSize(150).isEqualTo(stored(follower.copy().revision()));
    run(SECOND);
    assertThat(heard).endsWith("v/249=old", "current", "v/100=new", "v/249=new");
  }

  @Test
  void loadBeginsAgainIfItsRevisionIsCompacted() {
    fill();
    pauseAtFirstPage();
    var follower = begin(View.DEFAULT);
    run(100 * MILLISECOND);
    compact(delete("v/100"));
    assertThat(follower.loaded().hasEnded()).isFalse();
    result(follower.loaded());
    assertThat(follower.copy().all()).hasSize(149).isEqualTo(stored(0));
    assertThat(heard).doesNotContain("v/100=old", "failure");
  }

  @Test
  void viewStaysCurrentWhileOnlyOtherKeysChange() {
    var follower = load(View.DEFAULT);
    long revision = 0;
    for (int i = 0; i < 20; i++) {
      revision = write("w", "1");
      run(SECOND);
    }
    assertThat(heard).containsExactly("current");
    assertThat(follower.copy().revision()).isEqualTo(revision);
  }

  @Test
  void reloadAfterACompactionReportsTheDifferences() {
    write("v/changed", "1");
    write("v/deleted", "1");
    write("v/same", "1");
    var follower = load(View.DEFAULT);
    run(SECOND);
    heard.clear();
    client.network().cutOff(5 * SECOND);
    client.network().reset();
    write("v/changed", "2");
    write("v/changed", "3");
    delete("v/deleted");
    compact(write("v/new", "1"));
    run(MAX_AGE);
    assertThat(follower.isCurrent()).isFalse();
    assertThat(follower.copy().size()).isEqualTo(3);
    run(10 * SECOND);
    assertThat(heard).containsExactly("stale", "no v/deleted", "v/changed=3", "v/new=1", "current");
  }

  @Test
  void viewIsStaleWhileItsNodeIsCutOffFromTheLeader() {
    var follower = load(View.DEFAULT);
    run(SECOND);
    scenario.cutOff(first);
    write("v/a", "1");
    run(MAX_AGE);
    assertThat(follower.isCurrent()).isEqualTo(follower.copy().size() == 1);
    run(15 * SECOND);
    assertThat(heard).endsWith("v/a=1", "current");
  }

  @Test
  void viewIsStaleAfterItsMachineWasSuspended() {
    var follower = load(View.DEFAULT);
    client.suspend(MAX_AGE);
    assertThat(follower.isCurrent()).isFalse();
    run(SECOND);
    assertThat(follower.isCurrent()).isTrue();
  }

  @Test
  void busyListenerMakesTheViewStale() {
    var follower = load(View.DEFAULT);
    listenerReturns = new Promise<>();
    write("v/a", "1");
    run(SECOND);
    write("v/a", "2");
    assertThat(failure(client.call(View.DEFAULT, follower::sync)).status().getDescription())
        .contains("did not catch up");
    listenerReturns.complete(Done.DONE);
    run(SECOND);
    assertThat(heard).containsExactly("current", "v/a=1", "stale", "v/a=2", "current");
  }

  @Test
  void viewFollowsANewGroupOfTheSameName() {
    assertThat(failure(begin(ORDERS).loaded()).is(Status.Code.NOT_FOUND)).isTrue();
    var create = CreateGroupRequest.newBuilder().setProtocol("zab").setName("orders").build();
    var delete = DeleteGroupRequest.newBuilder().setName("orders").build();
    result(other.call(View.DEFAULT, task -> task.write(GroupsGrpc.getCreateMethod(), create)));
    for (int i = 0; i < 5; i++) {
      result(put(other, ORDERS, "v/old", "1"));
    }
    var follower = load(ORDERS);
    result(other.call(View.DEFAULT, task -> task.write(GroupsGrpc.getDeleteMethod(), delete)));
    run(5 * SECOND);
    assertThat(heard).containsExactlyInAnyOrder("v/old=1", "current", "failure", "stale");
    result(other.call(View.DEFAULT, task -> task.write(GroupsGrpc.getCreateMethod(), create)));
    result(put(other, ORDERS, "v/new", "1"));
    result(client.call(ORDERS, follower::sync));
    assertThat(replayed).containsOnlyKeys("v/new");
    assertThat(follower.copy().revision()).isEqualTo(2);
    assertThat(follower.isCurrent()).isTrue();
  }

  /// The copy is always a state of the store, and a current one has all writes that are old enough.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void promisesHoldUnderFaults(long seed) {
    var random = new Random(seed);
    var follower = load(View.DEFAULT);
    var states = new TreeMap<Long, List<KeyValue>>();
    var acknowledged = new TreeMap<Long, Long>();
    states.put(0L, List.of());
    acknowledged.put(0L, 0L);
    for (int step = 0; step < 150; step++) {
      var key = (random.nextInt(4) == 0 ? "w/" : "v/") + random.nextInt(5);
      long revision = random.nextInt(4) == 0 ? delete(key) : write(key, "" + step);
      acknowledged.put(now(), revision);
      states.put(revision, stored(revision));
      switch (random.nextInt(30)) {
        case 0 -> client.network().cutOff(random.nextLong(6 * SECOND));
        case 1 -> client.network().reset();
        case 2 -> first.pause(random.nextLong(6 * SECOND));
        case 3 -> client.pause(random.nextLong(4 * SECOND));
        case 4, 5, 6, 7 -> compact(revision);
        default -> run(random.nextLong(600 * MILLISECOND));
      }
      var copy = follower.copy();
      assertThat(copy.all()).isEqualTo(states.floorEntry(copy.revision()).getValue());
      if (follower.isCurrent()) {
        long oldEnough = Math.max(0, now() - MAX_AGE - 10 * MILLISECOND); // the clock drifts
        assertThat(copy.revision())
            .isGreaterThanOrEqualTo(acknowledged.floorEntry(oldEnough).getValue());
      }
    }
    run(10 * SECOND);
    write("v/last", "1");
    result(client.call(View.DEFAULT, follower::sync));
    assertThat(replayed.values()).containsExactlyElementsOf(stored(0));
    result(client.close());
    run(SECOND);
    assertThat(follower.isCurrent()).isFalse();
  }
}

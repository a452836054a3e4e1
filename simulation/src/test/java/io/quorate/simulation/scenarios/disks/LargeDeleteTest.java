package io.quorate.simulation.scenarios.disks;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.DeleteRangeResponse;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.consensus.Protocol;
import io.quorate.simulation.scenarios.fixtures.PendingCall;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.scenarios.fixtures.Variants;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;

/// Nodes write a large delete in many slices, each of which takes a while.
@ParameterizedClass
@Variants.OneProtocol
class LargeDeleteTest {
  private static final int KEYS = 300;
  private static final ByteString FROM = ByteString.copyFromUtf8("k");
  private static final ByteString TO = ByteString.copyFromUtf8("l");

  private final Scenario scenario;
  private final World world;
  private long revision;
  private long term;

  LargeDeleteTest(Protocol protocol) {
    scenario = Scenario.ofThree(protocol);
    world = scenario.world;
  }

  @BeforeEach
  void delete() {
    scenario.begin();
    scenario.serve();
    world.run(5 * SECOND); // raises the feature level
    for (int i = 0; i < KEYS; i++) {
      put("k" + i);
    }
    world.run(2 * SECOND);
    term = term();
    world
        .hosts()
        .forEach(host -> host.begin(new SimulatedHost.Speed(MILLISECOND, 50 * MILLISECOND, 0)));
    var request = DeleteRangeRequest.newBuilder().setKey(FROM).setRangeEnd(TO).build();
    var delete =
        PendingCall.of(
            scenario,
            scenario.leader(),
            "etcdserverpb.KV/DeleteRange",
            request,
            DeleteRangeResponse.parser());
    world.run(2 * SECOND);
    assertThat(delete.response().getDeleted()).isEqualTo(KEYS);
    revision = delete.response().getHeader().getRevision();
    assertThat(revision).isEqualTo(KEYS + 2);
  }

  private void put(String key) {
    var request = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    PendingCall.of(
        scenario, scenario.leader(), "etcdserverpb.KV/Put", request, PutResponse.parser());
  }

  private long term() {
    return Scenario.nodeOf(scenario.leader()).group().leadership().term();
  }

  private void awaitEqualStates() {
    assertThat(
            world.runUntil(() -> world.areCaughtUp(world.hosts()), 100 * MILLISECOND, 100 * SECOND))
        .isTrue();
    assertThat(world.hosts().stream().map(host -> scenario.store(host).digest()).distinct())
        .hasSize(1);
  }

  private PendingCall<RangeResponse> readAll() {
    var request = RangeRequest.newBuilder().setKey(FROM).setRangeEnd(TO).build();
    return PendingCall.of(
        scenario, scenario.follower(), "etcdserverpb.KV/Range", request, RangeResponse.parser());
  }

  @Test
  void writesAndReadsOfTheDeletedRangeDoNotWaitForTheSlices() {
    put("k99");
    put("a");
    world.run(SECOND);
    var read = readAll();
    world.run(SECOND);

    assertThat(world.hosts()).allMatch(world::hasPendingDeletes);
    assertThat(read.response().getHeader().getRevision()).isEqualTo(revision + 2);
    assertThat(read.response().getKvsList())
        .singleElement()
        .matches(kv -> kv.getCreateRevision() > revision);
    awaitEqualStates();
    assertThat(term()).isEqualTo(term);
  }

  @Test
  void restartedNodesContinueAndShowNoPart() {
    for (var loss : SimulatedDisk.Loss.values()) {
      for (var host : world.hosts()) {
        host.onLoop(() -> scenario.store(host).makeDurable(() -> {}));
      }
      world.run(SECOND);
      world.hosts().forEach(host -> host.crash(loss));
      world.startAll();
      world.run(MILLISECOND);
      assertThat(world.hosts()).allMatch(world::hasPendingDeletes);
    }
    world.run(3 * SECOND);
    var request =
        RangeRequest.newBuilder().setKey(FROM).setRangeEnd(TO).setSerializable(true).build();
    var read =
        PendingCall.of(
            scenario,
            scenario.follower(),
            "etcdserverpb.KV/Range",
            request,
            RangeResponse.parser());
    awaitEqualStates();
    world.run(2 * SECOND);
    assertThat(read.response().getCount()).isZero();
    assertThat(read.response().getHeader().getRevision()).isEqualTo(revision);
  }
}

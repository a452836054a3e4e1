package io.quorate.simulation;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.base.Bytes;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.ReplicaId;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SimulatedDisk.Loss;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/// Bugs of other systems, with complete nodes.
@ParameterizedClass
@MethodSource("io.quorate.simulation.scenarios.fixtures.Scenario#protocols")
class RegressionTest {
  private static final SimulatedHost.Speed SLOW =
      new SimulatedHost.Speed(300 * MILLISECOND, MILLISECOND, 0);

  private final Scenario scenario;
  private final World world;
  private final List<String> answers = new ArrayList<>();
  private final List<Long> versions = new ArrayList<>();

  RegressionTest(Protocol protocol) {
    scenario = Scenario.ofThree(protocol);
    world = scenario.world;
  }

  private void call(SimulatedHost host, String method, MessageLite request) {
    if (!host.isUp()) {
      answers.add("down");
      return;
    }
    scenario.call(
        host,
        "etcdserverpb.KV/" + method,
        request,
        new Rpc.Reply() {
          @Override
          public void complete(Bytes response) {
            answers.add(method.equals("Put") ? "ok" : value(response));
          }

          @Override
          public void fail(RpcError why) {
            answers.add(why.text());
          }
        });
  }

  private String value(Bytes response) {
    try {
      var found = RangeResponse.parseFrom(response.asByteBuffer());
      if (found.getKvsCount() == 0) {
        return "nothing";
      }
      versions.add(found.getKvs(0).getVersion());
      return found.getKvs(0).getValue().toStringUtf8();
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  private void put(SimulatedHost host, String value) {
    call(
        host,
        "Put",
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setValue(ByteString.copyFromUtf8(value))
            .build());
  }

  private void get(SimulatedHost host) {
    call(host, "Range", RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build());
  }

  /// SR07: etcd 3879.
  @Test
  void restartedNodeAnswersReadsOnlyAfterCatchingUp() {
    scenario.begin();
    var follower = scenario.follower();
    for (int i = 1; i <= 50; i++) {
      put(scenario.leader(), "v" + i);
      world.run(10 * MILLISECOND);
    }
    follower.crash(Loss.EVERYTHING);
    put(scenario.leader(), "last");
    world.run(100 * MILLISECOND);
    answers.clear();

    // The follower's disk is slow, so it gets the read index from the leader long before it has
    // made that entry durable.
    follower.begin(SLOW);
    follower.start();
    get(follower);
    world.run(5 * SECOND);
    assertThat(answers).containsExactly("last");
  }

  private void untilAnswered() {
    scenario.until(() -> !answers.isEmpty(), 10 * SECOND);
    assertThat(answers).containsExactly("ok");
    answers.clear();
  }

  /// Checks the value at each node.
  private void allHave(String value) {
    answers.clear();
    world.hosts().forEach(this::get);
    world.run(SECOND);
    assertThat(answers).hasSize(3).containsOnly(value);
    answers.clear();
  }

  /// SR11: a voter crashes as soon as its candidate leads. The old leader does not know of the
  /// election and may continue with the restarted voter. The new leader must not revert writes that
  /// they acknowledge. The new leader's process is down meanwhile. If it were only isolated, the
  /// voter would wait for it until the old leader has stepped down.
  @Test
  void voteSurvivesACrashOfTheVoter() {
    scenario.beginServing();
    var before = scenario.leader();
    var next = scenario.followers().getFirst();
    var voter = scenario.followers().getLast();
    var slow = voter.begin(SLOW);
    world.network().cut(next.id(), before.id());
    before.onLoop(() -> Scenario.nodeOf(before).group().transferTo(new ReplicaId(next.id(), 1)));
    scenario.until(() -> Scenario.leads(next), 10 * SECOND);
    assertThat(Scenario.leads(next)).isTrue();

    voter.crash(Loss.EVERYTHING);
    next.crash(Loss.NOTHING);
    slow.run();
    voter.start();
    put(before, "kept");
    untilAnswered();

    before.crash(Loss.EVERYTHING);
    next.start();
    world.run(5 * SECOND);
    world.network().heal();
    before.start();
    world.run(5 * SECOND);
    allHave("kept");
  }

  /// SR13: one follower is isolated, so the leader and the other follower decide entries. The
  /// leader then loses its unforced entries, and the other follower does not return.
  @Test
  void leaderCountsOnlyItsDurableEntries() {
    scenario.beginServing();
    var leader = scenario.leader();
    var other = scenario.followers().getFirst();
    var away = scenario.followers().getLast();
    scenario.cutOff(away);
    var slow = leader.begin(SLOW);
    put(other, "kept");
    untilAnswered();

    other.crash(Loss.EVERYTHING);
    leader.crash(Loss.EVERYTHING);
    slow.run();
    leader.start();
    scenario.reconnect(away);
    world.run(5 * SECOND);
    get(away);
    world.run(SECOND);
    assertThat(answers).containsExactly("kept");
  }

  /// SR29: in Jepsen's test of Redis-Raft, all data were lost after a failover. Here all nodes lose
  /// power as soon as a write is acknowledged or has reached the storage of some nodes. The nodes
  /// that lag restart first.
  @Test
  void acknowledgedWritesSurviveAPowerLossOfAllNodes() {
    scenario.begin();
    for (int round = 0; round < 5; round++) {
      var leader = scenario.leader();
      var others = scenario.followers();
      var slow = others.stream().map(host -> host.begin(SLOW)).toList();
      put(leader, "kept " + round);
      untilAnswered();
      world.run(15 * MILLISECOND * round);

      for (int again = 0; again < 2; again++) {
        world.hosts().forEach(host -> host.crash(Loss.EVERYTHING));
        slow.forEach(Runnable::run);
        others.forEach(SimulatedHost::start);
        world.run(3 * SECOND);
        leader.start();
        world.run(3 * SECOND);
        allHave("kept " + round);
      }
    }
  }

  /// SR36: FoundationDB's `commit_unknown_result`. A node is isolated after it received a call,
  /// usually before it knows the outcome. The client retries at another node, and the first node
  /// proposes its batch again after the isolation.
  @Test
  void retriedCallTakesEffectOncePerRequest() {
    scenario.beginServing();
    var origin = scenario.follower();
    int rounds = 12;
    for (int round = 0; round < rounds; round++) {
      put(origin, "asked");
      world.run(round * MILLISECOND / 4);
      scenario.cutOff(origin);
      world.run(3 * SECOND);
      put(scenario.leader(), "asked again");
      world.run(SECOND);
      scenario.reconnect(origin);
      world.run(3 * SECOND);
    }
    assertThat(answers).hasSize(2 * rounds).containsOnly("ok");

    world.hosts().forEach(this::get);
    world.run(SECOND);
    assertThat(versions).containsExactly(2L * rounds, 2L * rounds, 2L * rounds);
  }

  /// SR35: a failed fsync is never retried.
  @Test
  void nodeRestartsIntactAfterADiskError() {
    scenario.begin();
    for (int operation = 0; operation < 12; operation++) {
      var victim = scenario.leader();
      victim.failAfter(operation);
      for (int i = 0; i < 5; i++) {
        put(world.host(i % 3), operation + "." + i);
        world.run(10 * MILLISECOND);
      }
      world.run(3 * SECOND);
      assertThat(victim.isUp()).isFalse();
      victim.start();
      world.run(2 * SECOND);
    }
    answers.clear();
    get(world.host(0));
    world.run(SECOND);
    var found = answers.getFirst();
    allHave(found);
  }
}

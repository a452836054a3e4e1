package io.quorate.simulation.scenarios.calls;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.quorate.api.AlarmRequest;
import io.quorate.api.AlarmResponse;
import io.quorate.api.AlarmType;
import io.quorate.api.CompactionRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.quorate.ListGroupsRequest;
import io.quorate.api.quorate.ListGroupsResponse;
import io.quorate.base.Bytes;
import io.quorate.consensus.raft.Raft;
import io.quorate.node.Fitness;
import io.quorate.node.Node;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.simulation.checks.Checker;
import io.quorate.simulation.scenarios.fixtures.PendingCall;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import io.quorate.store.etcd.alarm.Alarm;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.keys.KeyCommands;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the periodic check for corruption (etcd-M9).
@Tag("slow")
class CorruptionCheckTest {
  private static final Rpc.Reply NOBODY_WAITS =
      new Rpc.Reply() {
        @Override
        public void complete(Bytes response) {}

        @Override
        public void fail(RpcError why) {}
      };

  /// A scenario without invariant checks, because they would stop a replica whose data differ.
  private final Scenario scenario =
      new Scenario(1, World.Settings.of(3, Raft.PROTOCOL), Checker.NONE);

  private final World world = scenario.world;

  @BeforeEach
  void begin() {
    scenario.checkCorruption(10 * SECOND);
    scenario.begin();
    scenario.serve();
    write(5);
  }

  private void write(int times) {
    for (int i = 0; i < times; i++) {
      scenario.call(scenario.leader(), "etcdserverpb.KV/Put", put("a", "b" + i), NOBODY_WAITS);
      world.run(SECOND / 10);
    }
  }

  private static PutRequest put(String key, String value) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFromUtf8(value))
        .build();
  }

  /// Changes the data of one replica.
  private void corrupt(SimulatedHost host) {
    var command = Command.of(KeyCommands.PUT, Bytes.of(put("c", "d").toByteArray())).encode();
    host.onLoop(() -> scenario.store(host).apply(command, false));
    write(5);
  }

  private void compact() {
    long revision = scenario.store(scenario.leader()).revision() - 1;
    var request = CompactionRequest.newBuilder().setRevision(revision).build();
    scenario.call(scenario.leader(), "etcdserverpb.KV/Compact", request, NOBODY_WAITS);
    world.run(SECOND);
  }

  private void areCorrupt(long... nodes) {
    assertThat(scenario.store(scenario.leader()).alarms().raised())
        .containsExactlyInAnyOrderElementsOf(
            Arrays.stream(nodes).mapToObj(node -> new Alarm(node, Alarm.CORRUPT)).toList());
  }

  @Test
  void equalReplicasRaiseNoAlarm() {
    for (int i = 0; i < 5; i++) {
      write(20);
      compact();
      world.run(10 * SECOND);
    }
    scenario.follower().crash(SimulatedDisk.Loss.NOTHING);
    write(5);
    world.run(30 * SECOND);

    areCorrupt();
  }

  @Test
  void compactionsBetweenTheReadsOfAPieceRaiseNoAlarm() {
    scenario.follower().begin(new SimulatedHost.Speed(SECOND / 10, SECOND / 1_000, 0));
    for (int i = 0; i < 2_400; i++) {
      scenario.call(scenario.leader(), "etcdserverpb.KV/Put", put("a", "b" + i), NOBODY_WAITS);
      var request =
          CompactionRequest.newBuilder().setRevision(scenario.store(scenario.leader()).revision());
      scenario.call(scenario.leader(), "etcdserverpb.KV/Compact", request.build(), NOBODY_WAITS);
      world.run(SECOND / 200);
    }
    areCorrupt();
  }

  /// Adds keys for many pieces, and compacts them.
  private void fill() {
    var value = "x".repeat((int) scenario.store(scenario.leader()).limits().checkPieceBytes());
    for (int i = 0; i < 30; i++) {
      scenario.call(scenario.leader(), "etcdserverpb.KV/Put", put("k" + i, value), NOBODY_WAITS);
      world.run(SECOND / 20);
    }
  }

  @Test
  void differenceInAnOldValueIsFound() {
    fill();
    var follower = scenario.follower();
    for (var host : world.hosts()) {
      var put = put("unread", host.equals(follower) ? "b" : "a");
      var command = Command.of(KeyCommands.PUT, Bytes.of(put.toByteArray())).encode();
      host.onLoop(() -> scenario.store(host).apply(command, false));
    }
    fill();
    compact();
    world.run(30 * SECOND);
    areCorrupt(follower.id());
  }

  /// The time since the last check, as `status` gets it from a node.
  private OptionalLong millisSinceCheck(SimulatedHost host) throws InvalidProtocolBufferException {
    var answers = new ArrayList<Bytes>();
    var request = ListGroupsRequest.newBuilder().setSerializable(true).build();
    scenario.call(host, "quorate.v1.Groups/List", request, Rpc.Reply.of(answers::add, _ -> {}));
    scenario.until(() -> !answers.isEmpty(), SECOND);
    var status = ListGroupsResponse.parseFrom(answers.getFirst().asByteBuffer()).getGroups(0);
    return status.hasMillisSinceCheck()
        ? OptionalLong.of(status.getMillisSinceCheck())
        : OptionalLong.empty();
  }

  /// The slow follower needs about 50 ms to hash each of the 30 pieces, and the check then pauses
  /// for 24 times as long.
  @Test
  void slowReplicaSetsThePace() throws Exception {
    fill();
    scenario.follower().begin(new SimulatedHost.Speed(SECOND / 5_000, SECOND / 20, 0));
    world.run(25 * SECOND);
    assertThat(millisSinceCheck(scenario.leader())).isEmpty();
    world.run(200 * SECOND);
    assertThat(millisSinceCheck(scenario.leader())).isPresent();
  }

  /// No leadership lasts for a whole check.
  @Test
  void newLeaderContinuesWhereTheLastOneStopped() throws Exception {
    fill();
    scenario.follower().begin(new SimulatedHost.Speed(SECOND / 5_000, SECOND / 20, 0));
    for (int i = 0; i < 15 && millisSinceCheck(scenario.leader()).isEmpty(); i++) {
      world.run(20 * SECOND);
      scenario.lead(scenario.followers().getLast(), Node.DEFAULT_GROUP);
    }
    assertThat(millisSinceCheck(scenario.leader())).isPresent();
  }

  @Test
  void laggingFollowerRaisesNoAlarm() {
    world.run(8 * SECOND);
    scenario.follower().begin(new SimulatedHost.Speed(SECOND / 2, SECOND / 1_000, 0));
    write(50); // the check begins meanwhile
    areCorrupt();
  }

  @Test
  void corruptFollowerIsNamed() {
    corrupt(scenario.follower());
    world.run(11 * SECOND);

    areCorrupt(scenario.follower().id());
  }

  private <T> PendingCall<T> ask(
      SimulatedHost host, String method, MessageLite request, Parser<T> parser) {
    var call = PendingCall.of(scenario, host, "etcdserverpb." + method, request, parser);
    scenario.until(call::isAnswered, 5 * SECOND);
    return call;
  }

  private PendingCall<RangeResponse> read(SimulatedHost host, boolean isSerializable) {
    var key = ByteString.copyFromUtf8("c");
    var request = RangeRequest.newBuilder().setKey(key).setSerializable(isSerializable);
    return ask(host, "KV/Range", request.build(), RangeResponse.parser());
  }

  @Test
  void namedNodeServesNoDataUntilItsAlarmIsDisarmed() {
    var named = scenario.follower();
    corrupt(named);
    world.run(11 * SECOND);

    assertThat(named.node().group().fitness()).isEqualTo(Fitness.CORRUPT);
    assertThat(read(named, true).error()).startsWith("14 ").contains("CORRUPT");
    assertThat(read(named, false).error()).startsWith("14 ").contains("CORRUPT");
    assertThat(read(scenario.leader(), false).response().getKvsList()).isEmpty();

    var disarm =
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
            .setAlarm(AlarmType.CORRUPT)
            .setMemberID(named.id());
    assertThat(ask(named, "Maintenance/Alarm", disarm.build(), AlarmResponse.parser()).error())
        .isNull();
    assertThat(read(named, false).error()).isNull();
  }

  @Test
  void corruptLeaderIsNamed() {
    corrupt(scenario.leader());
    world.run(11 * SECOND);

    areCorrupt(scenario.leader().id());
  }

  @Test
  void differenceOutlastsACompaction() {
    corrupt(scenario.follower());
    compact();
    world.run(11 * SECOND);

    areCorrupt(scenario.follower().id());
  }

  @Test
  void withoutAMajorityNoNodeIsNamed() {
    var different = scenario.followers().getLast();
    scenario.follower().crash(SimulatedDisk.Loss.NOTHING);
    corrupt(different);
    world.run(21 * SECOND);

    areCorrupt(0);
  }

  @Test
  void newLeaderContinuesChecking() {
    corrupt(scenario.follower());
    long corrupt = scenario.follower().id();
    scenario.leader().crash(SimulatedDisk.Loss.NOTHING);
    world.run(SECOND);
    world.hosts().forEach(SimulatedHost::start);
    world.run(SECOND);
    scenario.serve();
    world.run(22 * SECOND);

    areCorrupt(corrupt);
  }
}

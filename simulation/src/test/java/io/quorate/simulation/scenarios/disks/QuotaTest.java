package io.quorate.simulation.scenarios.disks;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.api.AlarmRequest;
import io.quorate.api.AlarmRequest.AlarmAction;
import io.quorate.api.AlarmType;
import io.quorate.api.CompactionRequest;
import io.quorate.api.DefragmentRequest;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.StatusRequest;
import io.quorate.api.StatusResponse;
import io.quorate.base.Bytes;
import io.quorate.consensus.raft.Raft;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

class QuotaTest {
  private static final String DONE = "done";
  private static final String NO_SPACE = "8 etcdserver: mvcc: database space exceeded";

  private final Scenario scenario = Scenario.ofThree(Raft.PROTOCOL);
  private final World world = scenario.world;
  private SimulatedHost node;
  private SimulatedHost other;
  private Bytes response = Bytes.EMPTY;

  QuotaTest() {
    scenario.quota(20_000);
    scenario.beginServing();
    node = scenario.followers().get(0);
    other = scenario.followers().get(1);
  }

  private String call(SimulatedHost at, String method, MessageLite request) {
    var answers = new ArrayList<String>();
    scenario.call(
        at,
        "etcdserverpb." + method,
        request,
        new Rpc.Reply() {
          @Override
          public void complete(Bytes body) {
            response = body;
            answers.add(DONE);
          }

          @Override
          public void fail(RpcError why) {
            answers.add(why.code().number() + " " + why.text());
          }
        });
    scenario.until(() -> !answers.isEmpty(), 10 * SECOND);
    assertThat(answers).hasSize(1);
    return answers.getFirst();
  }

  private static PutRequest put(String key) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFrom(new byte[1_000]))
        .build();
  }

  private String alarm(AlarmAction action, long of) {
    return call(
        node,
        "Maintenance/Alarm",
        AlarmRequest.newBuilder()
            .setAction(action)
            .setMemberID(of)
            .setAlarm(AlarmType.NOSPACE)
            .build());
  }

  /// Puts until the node refuses.
  private String fill(SimulatedHost at) {
    var answer = DONE;
    for (int i = 0; i < 100 && answer.equals(DONE); i++) {
      answer = call(at, "KV/Put", put("key " + i));
    }
    return answer;
  }

  @Test
  void fullNodeRefusesPutsEverywhere() throws Exception { // etcd-23, 24
    assertThat(fill(node)).isEqualTo(NO_SPACE);
    assertThat(call(other, "KV/Put", put("another"))).isEqualTo(NO_SPACE);
    assertThat(call(scenario.leader(), "KV/Put", put(""))).isEqualTo(NO_SPACE); // etcd-8
    assertThat(call(other, "Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setTTL(60).build()))
        .isEqualTo(NO_SPACE);
    call(other, "Maintenance/Status", StatusRequest.getDefaultInstance());
    var status = StatusResponse.parseFrom(response.toArray());
    assertThat(status.getDbSizeQuota()).isEqualTo(20_000);
    assertThat(status.getErrorsList())
        .contains(
            "memberID:%s alarm:NOSPACE ".formatted(Long.toUnsignedString(node.id()))); // etcd-M2
  }

  @Test
  void putsSucceedAfterFreeingSpaceAndDisarming() { // etcd-M7
    fill(node);
    var all =
        DeleteRangeRequest.newBuilder()
            .setKey(ByteString.copyFrom(new byte[1]))
            .setRangeEnd(ByteString.copyFrom(new byte[1]))
            .build();
    assertThat(call(other, "KV/DeleteRange", all)).isEqualTo(DONE);
    long revision = scenario.store(other).revision();
    var compaction = CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build();
    assertThat(call(other, "KV/Compact", compaction)).isEqualTo(DONE);
    world.run(SECOND);
    assertThat(call(other, "KV/Put", put("another"))).isEqualTo(NO_SPACE);
    for (var host : world.hosts()) {
      assertThat(call(host, "Maintenance/Defragment", DefragmentRequest.getDefaultInstance()))
          .isEqualTo(DONE);
    }
    world.run(SECOND);
    for (var host : world.hosts()) {
      alarm(AlarmAction.DEACTIVATE, host.id());
    }
    assertThat(call(node, "KV/Put", put("another"))).isEqualTo(DONE);
    assertThat(call(other, "KV/Put", put("another"))).isEqualTo(DONE);
  }

  /// Follows the manual's steps for an exceeded quota at the leader: deletes the keys, compacts,
  /// and disarms the alarm.
  private void deleteCompactAndDisarm() {
    var leader = scenario.leader();
    var all =
        DeleteRangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("key"))
            .setRangeEnd(ByteString.copyFromUtf8("kez"));
    assertThat(call(leader, "KV/DeleteRange", all.build())).isEqualTo(DONE);
    var compaction = CompactionRequest.newBuilder().setRevision(scenario.store(leader).revision());
    assertThat(call(leader, "KV/Compact", compaction.build())).isEqualTo(DONE);
    var disarm =
        AlarmRequest.newBuilder()
            .setAction(AlarmAction.DEACTIVATE)
            .setMemberID(node.id())
            .setAlarm(AlarmType.NOSPACE);
    assertThat(call(leader, "Maintenance/Alarm", disarm.build())).isEqualTo(DONE);
  }

  @Test
  void compactionMakesRoomBeforeItsPurge() {
    fill(node);
    world.run(SECOND);
    node.begin(new SimulatedHost.Speed(SECOND / 1_000, SECOND / 50, 0));
    deleteCompactAndDisarm();
    // The flush of the compaction is under way then, and the purge has to wait.
    scenario.until(() -> scenario.store(node).disk().isPurging(), SECOND);
    node.storage().hangUntil(world.timeline().now() + SECOND);

    assertThat(call(node, "KV/Put", put("on credit"))).isEqualTo(DONE);
    assertThat(call(node, "KV/Put", put("beyond an eighth"))).isEqualTo(NO_SPACE);
    assertThat(scenario.store(node).disk().isPurging()).isTrue();

    scenario.until(() -> !scenario.store(node).disk().isPurging(), 10 * SECOND);
    assertThat(scenario.store(node).alarms().raised()).isEmpty();
    assertThat(call(node, "KV/Put", put("after the purge"))).isEqualTo(DONE);
  }

  @Test
  void nodeThatHasNotAppliedTheCompactionRaisesNoAlarm() {
    fill(node);
    scenario.cutOff(node);
    deleteCompactAndDisarm();
    scenario.reconnect(node);

    assertThat(scenario.store(node).compacted()).isNegative();
    assertThat(call(node, "KV/Put", put("another"))).isEqualTo(DONE);
    assertThat(scenario.store(node).alarms().raised()).isEmpty();
  }

  @Test
  void compactionThatFreesNothingEndsInTheAlarm() {
    fill(node);
    var compaction = CompactionRequest.newBuilder().setRevision(scenario.store(node).revision());
    assertThat(call(node, "KV/Compact", compaction.build())).isEqualTo(DONE);
    alarm(AlarmAction.DEACTIVATE, node.id());
    scenario.until(() -> !scenario.store(node).disk().isPurging(), 10 * SECOND);

    assertThat(call(node, "KV/Put", put("another"))).isEqualTo(NO_SPACE);
    assertThat(scenario.store(node).alarms().raised()).hasSize(1);
  }

  @Test
  void alarmDisarmedAtAnotherNodeRefusesNothing() {
    var small = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
    alarm(AlarmAction.ACTIVATE, 1);
    assertThat(call(other, "KV/Put", small)).isEqualTo(NO_SPACE);
    for (int i = 0; i < 20; i++) {
      alarm(AlarmAction.ACTIVATE, 1);
      alarm(AlarmAction.DEACTIVATE, 1);
      assertThat(call(other, "KV/Put", small)).isEqualTo(DONE);
    }
  }
}

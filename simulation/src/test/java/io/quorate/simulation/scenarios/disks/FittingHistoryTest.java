package io.quorate.simulation.scenarios.disks;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.api.AlarmRequest;
import io.quorate.api.AlarmType;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.ConfigureGroupRequest;
import io.quorate.api.quorate.GroupSettings;
import io.quorate.base.Bytes;
import io.quorate.consensus.raft.Raft;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.store.KvStore;
import io.quorate.store.cluster.directory.Retention;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests groups that keep as much history as fits into their quota.
class FittingHistoryTest {
  private static final int QUOTA = 200_000;
  private static final String DONE = "done";
  private static final String NO_SPACE = Failure.NO_SPACE.text();

  private final Scenario scenario = Scenario.ofThree(Raft.PROTOCOL);

  FittingHistoryTest() {
    scenario.quota(QUOTA);
    scenario.leaveRetentionUnset();
    scenario.beginServing();
    scenario.world.run(3 * SECOND);
  }

  private KvStore store() {
    return scenario.store(scenario.leader());
  }

  /// Sends all requests to a follower at once, and returns their answers.
  private List<String> call(String method, List<? extends MessageLite> requests) {
    var answers = new ArrayList<String>();
    var reply =
        new Rpc.Reply() {
          @Override
          public void complete(Bytes body) {
            answers.add(DONE);
          }

          @Override
          public void fail(RpcError why) {
            answers.add(why.text());
          }
        };
    requests.forEach(request -> scenario.call(scenario.follower(), method, request, reply));
    scenario.until(() -> answers.size() == requests.size(), 60 * SECOND);
    assertThat(answers).hasSameSizeAs(requests);
    return answers;
  }

  private String put(String key, int bytes) {
    var request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFrom(new byte[bytes]));
    return call("etcdserverpb.KV/Put", List.of(request.build())).getFirst();
  }

  /// Puts up to 1,000 values of 1,000 bytes, and returns the last answer.
  private String write(boolean isOneKey) {
    var answer = DONE;
    for (int i = 0; i < 1_000 && answer.equals(DONE); i++) {
      answer = put(isOneKey ? "status" : "key " + (1_000 + i), 1_000);
    }
    return answer;
  }

  private void delete(String from, String to) {
    var request =
        DeleteRangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(from))
            .setRangeEnd(ByteString.copyFromUtf8(to));
    assertThat(call("etcdserverpb.KV/DeleteRange", List.of(request.build()))).containsOnly(DONE);
  }

  private void configure(GroupSettings.Builder settings) {
    var request = ConfigureGroupRequest.newBuilder().setName("default").setSettings(settings);
    assertThat(call("quorate.v1.Groups/Configure", List.of(request.build()))).containsOnly(DONE);
    scenario.world.run(SECOND);
  }

  @Test
  void overwritesKeepAsMuchHistoryAsFits() {
    assertThat(write(true)).isEqualTo(DONE);
    scenario.world.run(2 * SECOND);

    assertThat(store().disk().bytesInUse()).isBetween(QUOTA * 2L / 3, QUOTA * 7L / 8);
    assertThat(store().revision() - store().compacted()).isGreaterThan(120);
  }

  @Test
  void historyThatFitsIsNotCompacted() {
    for (int i = 0; i < 150; i++) {
      put("status", 1_000);
    }
    scenario.world.run(120 * SECOND);
    assertThat(store().compacted()).isNegative();
  }

  @Test
  void writeThatExceedsTheQuotaByItselfDiscardsNoHistory() {
    put("status", 1_000);
    assertThat(put("huge", QUOTA)).isEqualTo(NO_SPACE);
    assertThat(store().compacted()).isNegative();
  }

  @Test
  void burstsWaitForTheCompaction() {
    var request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("status"))
            .setValue(ByteString.copyFrom(new byte[20_000]))
            .build();
    for (int i = 0; i < 5; i++) {
      assertThat(call("etcdserverpb.KV/Put", Collections.nCopies(50, request))).containsOnly(DONE);
    }
  }

  @Test
  void historyMakesWayForLiveDataWhoseAlarmEndsAfterADelete() {
    write(true);
    assertThat(write(false)).isEqualTo(NO_SPACE);
    assertThat(store().compacted()).isEqualTo(store().revision());
    scenario.world.run(5 * SECOND);
    assertThat(store().alarms().hasSpace()).isFalse();

    delete("key 1000", "key 1050");
    scenario.world.run(5 * SECOND);
    assertThat(put("status", 1_000)).isEqualTo(DONE);
  }

  @Test
  void tombstonesOfTheLastDeleteAreCompactedToo() {
    var answer = DONE;
    for (int i = 0; answer.equals(DONE); i++) {
      answer = put("k".repeat(2_000) + i, 0);
    }
    delete("k", "l");
    scenario.world.run(5 * SECOND);
    assertThat(put("status", 1_000)).isEqualTo(DONE);
  }

  @Test
  void alarmEndsWhenTheQuotaIsRaised() {
    write(false);
    configure(GroupSettings.newBuilder().setQuotaBytes(2 * QUOTA));
    scenario.world.run(2 * SECOND);
    assertThat(put("status", 1_000)).isEqualTo(DONE);
  }

  @Test
  void alarmOfAClientStays() {
    var raise =
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.ACTIVATE)
            .setMemberID(scenario.leader().id())
            .setAlarm(AlarmType.NOSPACE);
    call("etcdserverpb.Maintenance/Alarm", List.of(raise.build()));
    scenario.world.run(5 * SECOND);
    assertThat(put("status", 1)).isEqualTo(NO_SPACE);

    restartAll();
    assertThat(put("status", 1)).isEqualTo(NO_SPACE);
  }

  @Test
  void alarmOfAFullGroupStillEndsAfterARestart() {
    assertThat(write(false)).isEqualTo(NO_SPACE);
    restartAll();

    delete("key 1000", "key 1050");
    scenario.world.run(5 * SECOND);
    assertThat(put("status", 1_000)).isEqualTo(DONE);
  }

  /// Makes the stores durable first, so that the nodes do not apply the alarm's command again.
  private void restartAll() {
    for (var host : scenario.world.hosts()) {
      host.onLoop(() -> scenario.store(host).makeDurable(() -> {}));
    }
    scenario.world.run(5 * SECOND);
    scenario.world.hosts().forEach(host -> host.crash(SimulatedDisk.Loss.NOTHING));
    scenario.world.hosts().forEach(SimulatedHost::start);
    scenario.world.run(5 * SECOND);
    scenario.serve();
    scenario.world.run(5 * SECOND);
  }

  @Test
  void retentionOfZeroKeepsAllHistoryUntilItIsRemoved() {
    configure(GroupSettings.newBuilder().setRetentionMillis(0));
    assertKeepsAllHistory();

    configure(GroupSettings.newBuilder().setRetentionMillis(-1));
    scenario.world.run(5 * SECOND);
    assertThat(write(true)).isEqualTo(DONE);
  }

  @Test
  void dataFromEtcdKeepAllHistory() {
    configure(GroupSettings.newBuilder().setFitsHistory(false));
    assertKeepsAllHistory();
  }

  private void assertKeepsAllHistory() {
    assertThat(write(true)).isEqualTo(NO_SPACE);
    scenario.world.run(5 * SECOND);
    assertThat(store().compacted()).isNegative();
    assertThat(store().alarms().hasSpace()).isFalse();
  }

  @Test
  void clusterIsNewEvenIfItsLastFounderStartsAfterWritesAndRestarts() {
    var late = new ChangeScenario(5, Raft.PROTOCOL);
    var early = List.of(late.site(1), late.site(2), late.site(3), late.site(4));
    early.forEach(site -> site.host.start());
    late.world.run(3 * SECOND);
    late.calls.await(late.put(late.site(1), "default"));
    early.forEach(late::restart);
    late.world.run(5 * SECOND);

    late.site(5).host.start();
    late.world.run(10 * SECOND);

    var groups = late.cluster.machines.of(late.site(3).host, 1).groups();
    assertThat(groups.limitsOf(1).retention()).isEqualTo(Retention.FITTING);
  }
}

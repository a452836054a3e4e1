package io.quorate.simulation.scenarios.calls;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.PutRequest;
import io.quorate.base.Bytes;
import io.quorate.consensus.raft.Raft;
import io.quorate.node.GroupTasks;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.space.AutoCompactor;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.World;
import io.quorate.store.cluster.directory.Retention;
import org.junit.jupiter.api.Test;

/// Tests automatic compaction (etcd-F13).
class AutoCompactionTest {
  private static final Rpc.Reply NOBODY_WAITS =
      new Rpc.Reply() {
        @Override
        public void complete(Bytes response) {}

        @Override
        public void fail(RpcError why) {}
      };

  private final Scenario scenario = Scenario.ofThree(Raft.PROTOCOL);
  private final World world = scenario.world;

  private void begin(Retention retention) {
    scenario.begin();
    for (var host : world.hosts()) {
      host.onLoop(() -> {
        var node = Scenario.nodeOf(host);
        new AutoCompactor(new GroupTasks(node, node.group()), node.group(), scenario.store(host))
            .retain(retention);
      });
    }
    world.run(SECOND / 2);
  }

  /// Writes once per second.
  private void write(int seconds) {
    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
    for (int i = 0; i < seconds; i++) {
      scenario.call(scenario.leader(), "etcdserverpb.KV/Put", put, NOBODY_WAITS);
      world.run(SECOND);
    }
  }

  private long revision() {
    return scenario.store(scenario.leader()).revision();
  }

  private long compacted() {
    return scenario.store(scenario.follower()).compacted();
  }

  @Test
  void revisionsOlderThanThePeriodAreCompacted() {
    begin(new Retention.Time(100 * SECOND));
    write(99);
    assertThat(compacted()).as("within the first period").isEqualTo(-1);
    write(50);
    long first = compacted();
    assertThat(first).isBetween(1L, revision() - 100);
    write(60);
    assertThat(compacted()).as("once in a period").isBetween(first + 90, revision() - 100);
  }

  @Test
  void newLeaderContinuesCompaction() {
    begin(new Retention.Time(100 * SECOND));
    write(150);
    long first = compacted();
    scenario.leader().crash(SimulatedDisk.Loss.NOTHING);
    world.run(10 * SECOND);
    write(110);
    assertThat(scenario.store(scenario.leader()).compacted())
        .isBetween(first + 80, revision() - 100);
  }

  @Test
  void idleStoreIsNotCompacted() {
    begin(new Retention.Time(10 * SECOND));
    world.run(60 * SECOND);
    long applied = Scenario.nodeOf(scenario.leader()).group().replica().applied();
    world.run(60 * SECOND);
    assertThat(Scenario.nodeOf(scenario.leader()).group().replica().applied()).isEqualTo(applied);
  }

  @Test
  void configuredNumberOfRevisionsIsRetained() {
    begin(new Retention.Revisions(30));
    write(60);
    assertThat(compacted()).isEqualTo(-1);
    world.run(241 * SECOND);
    assertThat(compacted()).isEqualTo(revision() - 30);
    write(20);
    assertThat(compacted()).as("each five minutes").isEqualTo(revision() - 50);
    world.run(300 * SECOND);
    assertThat(compacted()).isEqualTo(revision() - 30);
  }
}

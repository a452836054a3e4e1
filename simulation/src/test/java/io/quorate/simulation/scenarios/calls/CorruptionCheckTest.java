package io.quorate.simulation.scenarios.calls;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.CompactionRequest;
import io.quorate.api.PutRequest;
import io.quorate.base.Bytes;
import io.quorate.consensus.raft.Raft;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.simulation.checks.Checker;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import io.quorate.store.etcd.alarm.Alarm;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.keys.KeyCommands;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// etcd-M9.
@Tag("slow")
class CorruptionCheckTest {
  private static final Rpc.Reply NOBODY_WAITS =
      new Rpc.Reply() {
        @Override
        public void complete(Bytes response) {}

        @Override
        public void fail(RpcError why) {}
      };

  /// Without invariant checks, which would stop a replica whose data differ.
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

  /// The restarted replica no longer has the hash from before the compaction.
  @Test
  void restartAfterACompactionRaisesNoAlarm() {
    compact();
    var restarted = scenario.follower();
    // A crash keeps a random part of what the engine has not synced. Without the compaction, the
    // replica applies it again, and so computes the hash again.
    do {
      restarted.crash(SimulatedDisk.Loss.NOTHING);
      restarted.start();
      world.run(SECOND / 10);
    } while (scenario.store(restarted).reads().lastHashedCompaction() > 0);
    scenario.serve();
    world.run(20 * SECOND);

    areCorrupt();
  }

  @Test
  void laggingFollowerRaisesNoAlarm() {
    scenario.follower().begin(new SimulatedHost.Speed(SECOND / 10, SECOND / 1_000, 0));
    for (int i = 0; i < 12_000; i++) {
      scenario.call(scenario.leader(), "etcdserverpb.KV/Put", put("a", "b" + i), NOBODY_WAITS);
      world.run(SECOND / 1_000);
    }

    areCorrupt();
  }

  @Test
  void corruptFollowerIsNamed() {
    corrupt(scenario.follower());
    world.run(11 * SECOND);

    areCorrupt(scenario.follower().id());
  }

  @Test
  void corruptLeaderIsNamed() {
    corrupt(scenario.leader());
    world.run(11 * SECOND);

    areCorrupt(scenario.leader().id());
  }

  @Test
  void compactedRevisionIsComparedByItsStoredHash() {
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

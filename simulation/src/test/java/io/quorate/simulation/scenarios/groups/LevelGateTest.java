package io.quorate.simulation.scenarios.groups;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.CreateGroupResponse;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.client.core.View;
import io.quorate.client.core.recipes.BufferedTransaction;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.raft.Raft;
import io.quorate.node.Node;
import io.quorate.simulation.scenarios.fixtures.GroupFixture;
import io.quorate.simulation.scenarios.fixtures.PendingCall;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.scenarios.fixtures.Variants;
import io.quorate.simulation.world.SimulatedDisk.Loss;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import io.quorate.store.cluster.directory.DirectoryCommands;
import io.quorate.store.cluster.directory.NodeEntry;
import io.quorate.store.cluster.directory.Publication;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.TransactionCommands;
import io.quorate.store.etcd.keys.KeyCommands;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/// A group with a low feature level rises to that of the previous release, before it takes any
/// other command.
class LevelGateTest {
  /// The level of version 0.2.0.
  private static final long OLD_LEVEL = 3;

  /// A cluster with one key at the old level. Its nodes raise no level until they serve.
  private static final class OldCluster extends GroupFixture {
    OldCluster(int size, Protocol protocol) {
      super(new Scenario(1, World.Settings.of(size, protocol)));
      scenario.begin();
      var nodes = world.hosts().stream().map(OldCluster::entryOf).toList();
      decide(0, DirectoryCommands.CREATE, NodeEntry.LIST_CODEC.encode(nodes));
      var raise = Command.ofNumber(DirectoryCommands.RAISE_LEVEL, OLD_LEVEL);
      decide(0, DirectoryCommands.RAISE_LEVEL, raise.request());
      decide(0, KeyCommands.PUT, Bytes.of(putOf("old").toByteArray()));
      assertThat(levels()).containsOnly(OLD_LEVEL);
    }

    private static NodeEntry entryOf(SimulatedHost host) {
      return new NodeEntry(
          host.nodeId(),
          NodeEntry.NO_DISK,
          "n" + host.id(),
          List.of(),
          List.of(),
          "0.2.0",
          OLD_LEVEL);
    }

    /// The levels of the running nodes.
    List<Long> levels() {
      return world.hosts().stream()
          .filter(SimulatedHost::isUp)
          .map(host -> scenario.store(host).featureLevel())
          .toList();
    }

    PendingCall<PutResponse> putAt(SimulatedHost host, String value) {
      return PendingCall.of(
          scenario, host, "etcdserverpb.KV/Put", putOf(value), PutResponse.parser());
    }

    void assertRisen() {
      world.run(3 * SECOND);
      assertThat(levels()).containsOnly((long) FeatureLevel.UNDERSTOOD);
      assertThat(get(0, "default")).isEqualTo("old");
      put(0, "default", "new");
    }
  }

  private static PutRequest putOf(String value) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8("key"))
        .setValue(ByteString.copyFromUtf8(value))
        .build();
  }

  /// The lost node keeps the cluster at the level of the previous release, as in a rolling upgrade.
  @Test
  void transactionTakesTwoPhasesUntilItsGroupsCanVote() {
    var old = new OldCluster(3, Raft.PROTOCOL);
    old.world.host(2).crash(Loss.EVERYTHING);
    old.scenario.serve();
    old.world.run(5 * SECOND);
    old.create(0, "other", "zab");
    var client = old.scenario.client(old.world.hosts().subList(0, 2));
    var transaction = new BufferedTransaction();
    transaction.put("default", putOf("both"));
    transaction.put("other", putOf("both"));

    var commit = client.call(View.DEFAULT.committingEarly(), transaction::commit);
    old.scenario.until(commit::hasEnded, 10 * SECOND);

    assertThat(old.levels()).containsOnly((long) FeatureLevel.OLDEST_PEER);
    assertThat(transaction.revisions()).containsOnlyKeys("default", "other");
    assertThat(List.of(old.get(0, "default"), old.get(1, "other"))).containsOnly("both");
  }

  @Test
  void levelRisesWithoutALostNode() {
    var old = new OldCluster(3, Raft.PROTOCOL);
    var lost = old.world.host(2);
    var before = old.scenario.store(lost).directory();
    long id = lost.nodeId();
    lost.crash(Loss.EVERYTHING);
    old.scenario.serve();
    old.world.run(5 * SECOND);

    assertThat(old.levels()).containsOnly((long) FeatureLevel.OLDEST_PEER);
    var name = before.stream().filter(each -> each.id() == id).findAny().orElseThrow().name();
    assertThat(old.scenario.store(old.world.host(0)).directory())
        .anyMatch(
            each -> each.id() == id && each.name().equals(name) && each.version().equals("0.2.0"));
  }

  /// The previous release leads like a node that does not serve: while a node is lost, it does not
  /// raise the level that this version needs.
  @Test
  void writeAtAFollowerWaitsUntilThatNodeHasRaisedTheLevel() {
    var old = new OldCluster(3, Raft.PROTOCOL);
    var follower = old.scenario.follower();
    var put = old.putAt(follower, "new");
    old.world.run(SECOND / 2);
    assertThat(put.isAnswered()).isFalse();
    assertThat(old.get(old.world.hosts().indexOf(follower), "default")).isEqualTo("old");
    assertThat(old.levels()).containsOnly(OLD_LEVEL);

    old.done(put);
    assertThat(old.scenario.store(follower).featureLevel()).isEqualTo(FeatureLevel.OLDEST_PEER);
  }

  /// A follower must not raise the feature level while it has no links to a quorum: the nodes that
  /// it cannot reach may be too old for that level, and the group needs them.
  @Test
  void followerWithoutLinksToAQuorumRaisesNothing() {
    var old = new OldCluster(5, Raft.PROTOCOL);
    var followers = old.scenario.followers();
    var alone = followers.getFirst();
    alone.crash(Loss.EVERYTHING);
    for (var other : followers.subList(1, followers.size())) {
      old.world.network().cut(alone.id(), other.id());
      old.world.network().cut(other.id(), alone.id());
    }
    alone.start();
    old.world.run(5 * SECOND);

    var put = old.putAt(alone, "new");
    old.world.run(10 * SECOND);
    assertThat(put.reason()).isEqualTo(Failure.NO_LEADER_IN_TIME);
    assertThat(old.levels()).containsOnly(OLD_LEVEL);
    assertThat(old.get(old.world.hosts().indexOf(alone), "default")).isEqualTo("old");
  }

  @Test
  void groupWithoutAQuorumServesSerializableReads() {
    var old = new OldCluster(3, Raft.PROTOCOL);
    old.world.host(1).crash(Loss.EVERYTHING);
    old.world.host(2).crash(Loss.EVERYTHING);
    old.scenario.serve();
    old.world.run(10 * SECOND);

    var request =
        RangeRequest.newBuilder().setKey(putOf("").getKey()).setSerializable(true).build();
    var read = old.call(0, "default", "etcdserverpb.KV/Range", request, RangeResponse.parser());
    assertThat(old.done(read).getKvs(0).getValue().toStringUtf8()).isEqualTo("old");
    assertThat(old.levels()).containsOnly(OLD_LEVEL);
  }

  @Test
  void crashBetweenThePublicationsAndTheRaise() {
    var old = new OldCluster(3, Raft.PROTOCOL);
    for (var entry : old.scenario.store(old.world.host(0)).directory()) {
      var publication = Publication.inNameOf(entry, FeatureLevel.OLDEST_PEER);
      old.decide(0, DirectoryCommands.PUBLISH, Publication.CODEC.encode(publication));
    }
    assertThat(old.levels()).containsOnly(OLD_LEVEL);
    old.restartAll();
    old.assertRisen();
  }

  /// Each node crashes at its first disk operation while the feature level is raised, then at its
  /// second, and so on.
  @ParameterizedTest
  @Variants.OneProtocol
  void crashAtEachDiskOperationOfTheRise(Protocol protocol) {
    int operations = 0;
    boolean hasRisenBeforeTheCrash = false;
    while (!hasRisenBeforeTheCrash) {
      operations++;
      for (var loss : Loss.values()) {
        var old = new OldCluster(3, protocol);
        for (var host : old.world.hosts()) {
          host.crashAfter(operations, loss);
        }
        old.scenario.serve();
        old.scenario.until(
            () -> old.levels().size() < 3 || !old.levels().contains(OLD_LEVEL), SECOND);
        hasRisenBeforeTheCrash = old.levels().size() == 3;
        old.world.hosts().stream().filter(SimulatedHost::isUp).forEach(host -> host.crash(loss));
        old.world.hosts().forEach(SimulatedHost::heal);

        old.scenario.begin();
        old.scenario.serve();
        old.assertRisen();
      }
    }
    assertThat(operations).isGreaterThan(2);
  }

  /// At a low feature level, an interrupted deletion finishes only if its client repeats it.
  @Test
  void riseDoesNotFinishAnOldDeletion() {
    var old = new OldCluster(3, Raft.PROTOCOL);
    old.scenario.serve();
    var creation = CreateGroupRequest.newBuilder().setName("orders").build();
    old.call(0, "default", "quorate.v1.Groups/Create", creation, CreateGroupResponse.parser());
    var host = old.world.host(0);
    Node<?> node = Scenario.nodeOf(host);
    old.scenario.until(() -> node.table().get(Scenario.FIRST_GROUP) != null, 5 * SECOND);
    var group = requireNonNull(Scenario.nodeOf(host).table().get(Scenario.FIRST_GROUP));
    host.onLoop(() -> {
      var put = Command.of(KeyCommands.PUT, Bytes.of(putOf("kept").toByteArray()));
      group.proposeAtAnyLevel(put.encode(), Scenario.NOBODY_WAITS);
      var close = Command.of(TransactionCommands.CLOSE, Bytes.EMPTY);
      group.proposeAtAnyLevel(close.encode(), Scenario.NOBODY_WAITS);
    });
    old.world.run(20 * SECOND);

    assertThat(group.replica().featureLevel()).isEqualTo(FeatureLevel.UNDERSTOOD);
    assertThat(old.get(0, "orders")).isEqualTo("kept");
    old.delete(0, "orders");
    assertThat(old.list(0)).hasSize(1);
  }
}

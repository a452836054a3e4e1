package io.quorate.simulation.scenarios.members;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.raft.Raft;
import io.quorate.node.Node;
import io.quorate.simulation.checks.Checker;
import io.quorate.simulation.checks.PeerFrames;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.scenarios.fixtures.RestoreFixture;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SimulatedDisk.Loss;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Nodes join in schedules that random runs seldom reach.
class JoiningTest {
  private static final Protocol RAFT = Raft.PROTOCOL;

  /// The log of a restored group lacks the initial state.
  @Test
  void nodeThatJoinsARestoredClusterGetsTheRestoredKeys() throws MalformedException {
    var old = Scenario.ofThree(RAFT);
    old.begin();
    old.serve();
    RestoreFixture.put(old, old.leader(), GroupEntry.DEFAULT, "restored");
    var snapshot = RestoreFixture.snapshot(old, Node.DEFAULT_GROUP);
    var scenario = new ChangeScenario(1, RAFT);
    var founder = scenario.site(1);
    RestoreFixture.restore(
        snapshot,
        scenario.cluster.machines.storage(founder.host, Node.DEFAULT_GROUP),
        GroupDirectory.EMPTY);
    scenario.cluster.found(ChangeScenario.groups(RAFT));

    scenario.calls.await(scenario.calls.add(founder, scenario.site(2), false));
    scenario.join(scenario.site(2));
    scenario.verify();
    assertThat(scenario.keys(scenario.site(2), GroupEntry.DEFAULT)).containsExactly("key");
  }

  /// The first leader has not met the fifth founder, so the directory begins without its disk.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lateFounderBindsNoSecondDisk(boolean joins) {
    var scenario = withoutFifthFounder();
    scenario.cluster.found(ChangeScenario.groups(RAFT));
    scenario.write(scenario.site(5));
    var fifth = scenario.site(5);
    long id = scenario.id(5);
    scenario.cluster.loseDisk(fifth);
    if (joins) {
      scenario.cluster.startEmpty(fifth);
    } else {
      scenario.cluster.startEmptyAsFounder(fifth);
    }
    scenario.world.run(10 * SECOND);
    assertThat(Scenario.nodeOf(fifth.host).outOfService()).contains("member replace n5");

    long successor = scenario.calls.await(scenario.calls.replace(scenario.site(1), id)).getNewId();
    scenario.until("the empty node joins", () -> scenario.id(5) == successor);
    scenario.verify();
  }

  private static ChangeScenario withoutFifthFounder() {
    var scenario = new ChangeScenario(5, RAFT);
    for (int number = 1; number < 5; number++) {
      scenario.site(number).host.start();
    }
    scenario.world.run(3 * SECOND);
    return scenario;
  }

  /// The fifth founder never reports that it supports the current feature level, like a node that
  /// was lost before an upgrade.
  @Test
  void founderThatNeverReportedItsLevelIsReplaced() {
    var scenario = withoutFifthFounder();
    var first = scenario.site(1);
    assertThat(scenario.group(first, Node.DEFAULT_GROUP).replica().featureLevel())
        .isEqualTo(FeatureLevel.OLDEST_PEER);
    scenario.calls.await(scenario.put(first, GroupEntry.DEFAULT));
    scenario.cluster.loseDisk(scenario.site(5));

    scenario.calls.await(scenario.calls.replace(first, scenario.id(5)));
    scenario.join(scenario.site(5));
    scenario.world.run(SECOND);
    scenario.cluster.createGroups(ChangeScenario.groups(RAFT));
    scenario.verify();
    assertThat(scenario.voters(Node.DEFAULT_GROUP)).hasSize(5).contains(scenario.id(5));
  }

  @ParameterizedTest
  @MethodSource("io.quorate.simulation.scenarios.fixtures.Scenario#protocols")
  void returningNodeFollowsPeersThatItHasNeverMet(Protocol protocol) {
    var scenario = ChangeScenario.of(3, protocol);
    var absent = scenario.site(3);
    scenario.lead(scenario.site(1), Node.DEFAULT_GROUP);
    // Members are only added while all nodes are connected.
    scenario.withhold(absent, Node.DEFAULT_GROUP);
    scenario.calls.await(scenario.calls.add(scenario.site(1), scenario.site(4), false));
    scenario.calls.await(scenario.calls.add(scenario.site(1), scenario.site(5), false));
    absent.host.crash(Loss.EVERYTHING);
    scenario.join(scenario.site(4));
    scenario.join(scenario.site(5));
    removeFirstTwo(scenario);

    absent.host.start();
    scenario.verify();
  }

  private static void removeFirstTwo(ChangeScenario scenario) {
    scenario.world.run(10 * SECOND);
    scenario.remove(scenario.site(4), scenario.site(1));
    scenario.remove(scenario.site(4), scenario.site(2));
    scenario.write(scenario.site(4));
  }

  /// A node starts from an old copy of its data directory, which knows only nodes that are gone. Of
  /// the present voters, only the slow one can tell that it is a copy.
  @Test
  void olderCopyWaitsForTheVotersOfANewEra() {
    var scenario = new ChangeScenario(3, RAFT);
    var world = scenario.world;
    var copied = scenario.site(3).host;
    world.startAll();
    world.run(SECOND / 2);
    copied.crash(Loss.EVERYTHING);
    var copy = copied.disk().image();
    scenario.cluster.found(ChangeScenario.groups(RAFT));
    world.run(5 * SECOND);
    var knowing = scenario.site(4);
    var unknowing = scenario.site(5);
    scenario.calls.await(scenario.calls.add(scenario.site(1), knowing, false));
    scenario.join(knowing);
    world.run(10 * SECOND);
    scenario.calls.await(scenario.calls.add(scenario.site(1), unknowing, false));
    copied.crash(Loss.EVERYTHING);
    scenario.join(unknowing);
    removeFirstTwo(scenario);
    scenario.lead(unknowing, Node.DEFAULT_GROUP);

    world.onWipe(copied);
    copied.disk().restore(copy);
    var eras = new TreeSet<Long>();
    world.replaceChecker(erasOfMessages(copied.nodeId(), eras));
    world.network().slow(knowing.host.id(), copied.id(), 700 * MILLISECOND);
    copied.start();
    scenario.until("the copy is refused", () -> !Scenario.nodeOf(copied).refusedBy().isEmpty());
    assertThat(scenario.group(scenario.site(3), Node.DEFAULT_GROUP).replica().era().number())
        .as("the era that the copy has caught up to")
        .isGreaterThan(1);
    world.run(5 * SECOND);
    assertThat(eras).as("eras in which the copy took part").isSubsetOf(1L);
  }

  private static Checker erasOfMessages(long sender, Set<Long> eras) {
    return new Checker() {
      @Override
      public void onSent(long from, long to, Bytes frame) {
        PeerFrames.forEach(
            to,
            frame,
            new PeerFrames.Visitor() {
              @Override
              public void onProtocolMessage(
                  int group, long era, ReplicaId receiver, Bytes message) {
                if (from == sender) {
                  eras.add(era);
                }
              }

              @Override
              public void onBarrierRequest(int group, long number) {}
            });
      }
    };
  }

  /// A restart takes the node's directory of groups back to a state that does not name the new
  /// replica yet.
  @Test
  void newReplicaSurvivesAnEarlierDirectory() {
    var scenario = ChangeScenario.of(1, RAFT);
    var joining = scenario.site(2);
    scenario.withhold(scenario.site(1), ChangeScenario.GROUP_A);
    scenario.calls.await(scenario.calls.add(scenario.site(1), joining, true));
    scenario.join(joining);
    scenario.world.run(2 * SECOND);
    scenario.restart(scenario.site(1));
    scenario.until(
        "the replica is open", () -> scenario.find(joining, ChangeScenario.GROUP_A) != null);
    scenario.until(
        "it has its image", scenario.group(joining, ChangeScenario.GROUP_A).replica()::hasBegun);
    joining.host.crash(Loss.EVERYTHING);
    joining.host.start();
    scenario.verify();
  }

  /// The answer to a join must name the address in the directory.
  @Test
  void nodeJoinsThroughAMemberWhoseFlagsHaveItsFormerAddress() {
    var scenario = ChangeScenario.of(1, RAFT);
    var moved = scenario.site(1);
    scenario.cluster.beginMove(moved);
    scenario.calls.await(scenario.calls.update(moved, scenario.id(1), moved.nextUrl()));
    scenario.cluster.endMove(moved);
    scenario.world.run(2 * SECOND);
    scenario.calls.await(scenario.calls.add(moved, scenario.site(2), false));
    scenario.join(scenario.site(2));
    scenario.verify();
  }

  /// The learner's directory gives the addresses of all voters to nodes that no longer exist.
  @Test
  void learnerReturnsAfterAllVotersWereReplacedAtTheirAddresses() {
    var scenario = ChangeScenario.of(3, RAFT);
    var learner = scenario.site(4);
    scenario.calls.await(scenario.calls.add(scenario.site(1), learner, true));
    scenario.join(learner);
    scenario.settle();
    learner.host.crash(Loss.NOTHING);
    for (int number = 1; number <= 3; number++) {
      var lost = scenario.site(number);
      long old = scenario.id(number);
      scenario.cluster.checker.allowRemoval(old);
      scenario.cluster.loseDisk(lost);
      scenario.world.run(5 * SECOND);
      scenario.calls.await(scenario.calls.replace(scenario.site(number % 3 + 1), old));
      scenario.join(lost);
      scenario.world.run(10 * SECOND);
    }
    scenario.write(scenario.site(1));
    learner.host.start();
    scenario.verify();
  }

  /// A cluster of one node keeps serving while an added node is down. With etcd, it would stop
  /// until the second node has caught up.
  @ParameterizedTest
  @MethodSource("io.quorate.simulation.scenarios.fixtures.Scenario#protocols")
  void nodeThatIsNotInStepGetsNoVote(Protocol protocol) {
    var scenario = ChangeScenario.of(1, protocol);
    scenario.calls.await(scenario.calls.add(scenario.site(1), scenario.site(2), false));
    scenario.join(scenario.site(2));
    scenario.site(2).host.crash(Loss.EVERYTHING);
    scenario.world.run(5 * SECOND);
    scenario.write(scenario.site(1));
    assertThat(scenario.voters(Node.DEFAULT_GROUP)).containsExactly(scenario.id(1));

    scenario.site(2).host.start();
    scenario.verify();
  }

  /// The first time, the cluster knows the founder's id. The second time, it expects a successor,
  /// and the founder ends if it hears that its id is removed.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void wipedSoleFounderStopsServingItsSecondCluster(boolean isReplaced) {
    var scenario = ChangeScenario.of(1, RAFT);
    var founder = scenario.site(1);
    for (int number = 2; number <= 3; number++) {
      scenario.calls.await(scenario.calls.add(founder, scenario.site(number), false));
      scenario.join(scenario.site(number));
      scenario.settle();
    }
    long first = scenario.id(1);
    scenario.cluster.loseDisk(founder);
    scenario.world.run(5 * SECOND);
    if (isReplaced) {
      scenario.calls.await(scenario.calls.replace(scenario.site(2), first));
      scenario.world.run(5 * SECOND);
    }
    scenario.site(2).host.crash(Loss.NOTHING);
    scenario.site(3).host.crash(Loss.NOTHING);
    scenario.world.replaceChecker(Checker.NONE); // two clusters with one id break the invariants
    scenario.cluster.startEmptyAsFounder(founder);
    scenario.world.run(5 * SECOND);
    assertThat(Scenario.nodeOf(founder.host).outOfService()).isNull();

    scenario.site(2).host.start();
    scenario.world.run(5 * SECOND);
    if (isReplaced && !founder.host.isUp()) {
      assertThat(scenario.world.coverage().counts()).containsKey("node hears that it is removed");
    } else {
      assertThat(Scenario.nodeOf(founder.host).outOfService()).contains("empty the data directory");
    }
  }
}

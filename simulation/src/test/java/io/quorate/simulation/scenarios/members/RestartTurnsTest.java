package io.quorate.simulation.scenarios.members;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.Protocol;
import io.quorate.consensus.raft.Raft;
import io.quorate.services.members.Redundancy;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.scenarios.fixtures.Variants;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.Site;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/// The checks with which nodes restart one at a time: [Redundancy].
class RestartTurnsTest {
  private ChangeScenario scenario = new ChangeScenario(1, Raft.PROTOCOL);

  /// The sites whose turn to stop has come, and that have not stopped yet.
  private final List<Site> allowed = new ArrayList<>();

  private Redundancy at(Site site) {
    return scenario.cluster.machines.wiring(site.host).members().redundancy();
  }

  /// @return the obstacle; empty if the check has passed
  private String check(Site site, BiConsumer<Redundancy, Consumer<Optional<String>>> check) {
    var results = new ArrayList<Optional<String>>();
    site.host.onLoop(() -> check.accept(at(site), results::add));
    scenario.until("the check ends", () -> !results.isEmpty());
    return results.getFirst().orElse("");
  }

  private String rolloutCheck(int number) {
    return check(scenario.site(number), Redundancy::checkRollout);
  }

  private String sizeCheck(int nodes) {
    return check(scenario.site(1), (redundancy, then) -> redundancy.checkSize(nodes, then));
  }

  private void requestStop(Site site) {
    site.host.onLoop(() -> at(site).awaitTurnToStop(() -> allowed.add(site)));
  }

  private void stop(Site site) {
    site.host.crash(SimulatedDisk.Loss.NOTHING);
  }

  private void run(int seconds) {
    scenario.world.run(seconds * SECOND);
  }

  @ParameterizedTest
  @Variants.OneProtocol
  void nodesThatAreAskedTogetherStopOneAtATime(Protocol protocol) {
    scenario = ChangeScenario.of(3, protocol);
    var sites = scenario.cluster.sites(Site.Use.MEMBER);
    sites.forEach(this::requestStop);
    for (int turn = 0; turn < 3; turn++) {
      scenario.until("a node may stop", () -> !allowed.isEmpty());
      run(10);
      assertThat(allowed).as("while the first one has not stopped").hasSize(1);
      var stopped = allowed.removeFirst();
      stop(stopped);
      run(10);
      assertThat(allowed).as("while the first one is down").isEmpty();
      scenario.write(sites.stream().filter(site -> site.host.isUp()).findFirst().orElseThrow());
      stopped.host.start();
    }
    scenario.verify();
  }

  /// Two nodes cannot reach each other, as when DNS gives each of two restarted nodes the former
  /// address of the other one.
  @Test
  void nodeThatAloneLinksTheOthersKeepsRunning() {
    scenario = ChangeScenario.of(3, Raft.PROTOCOL);
    for (int group = 1; group <= 3; group++) {
      scenario.lead(scenario.site(1), group);
    }
    var mend = scenario.cut(scenario.site(2), scenario.site(3));
    requestStop(scenario.site(1));
    run(20);
    assertThat(allowed).isEmpty();
    mend.run();
    scenario.until("n1 may stop", () -> !allowed.isEmpty());
  }

  @Test
  void noNodeRestartsWhileAReplacementLacksItsVote() {
    scenario = ChangeScenario.of(3, Raft.PROTOCOL);
    long old = scenario.id(3);
    scenario.cluster.loseDisk(scenario.site(3));
    run(5);
    scenario.calls.await(scenario.calls.replace(scenario.site(1), old));
    run(5);

    requestStop(scenario.site(1));
    run(20);
    assertThat(allowed).isEmpty();
    assertThat(rolloutCheck(2)).isEqualTo("group default has only the voters n1, n2 so far");
    assertThat(sizeCheck(3)).isNotEmpty();

    scenario.cluster.startEmpty(scenario.site(3));
    scenario.until("n1 may stop", () -> !allowed.isEmpty());
    assertThat(scenario.voters(1)).hasSize(3);
  }

  @Test
  void nodeStopsAtOnceIfWaitingWouldNotHelp() {
    for (int nodes : List.of(1, 3)) {
      scenario = ChangeScenario.of(nodes, Raft.PROTOCOL);
      scenario.cluster.sites(Site.Use.MEMBER).stream().skip(1).forEach(this::stop);
      requestStop(scenario.site(1));
      run(2);
      assertThat(allowed).containsExactly(scenario.site(1));
      allowed.clear();
    }
  }

  @Test
  void onlyTheVotersOfAPlacedGroupWaitForEachOther() {
    scenario = ChangeScenario.placed(5, 3, 600 * SECOND);
    var voters = scenario.with(GROUP_A);
    stop(voters.getFirst());
    run(5);
    requestStop(voters.getLast());
    run(20);
    assertThat(allowed).as("although default could lose a second node").isEmpty();
  }

  @ParameterizedTest
  @Variants.OneProtocol
  void restartedNodePassesOnlyWhenEachNodeReachesIt(Protocol protocol) {
    scenario = ChangeScenario.of(3, protocol);
    run(30); // until the idle groups sleep
    var mend = scenario.cut(scenario.site(2), scenario.site(3));
    scenario.restart(scenario.site(3));
    run(10);
    assertThat(rolloutCheck(3)).contains("cannot count on", "n2");
    mend.run();
    run(10);
    assertThat(rolloutCheck(3)).isEmpty();
    stop(scenario.site(2));
    run(5);
    assertThat(rolloutCheck(3)).as("after a later failure").isEmpty();
  }

  @Test
  void nodeWithAGroupThatLagsDoesNotPass() {
    scenario = ChangeScenario.of(3, Raft.PROTOCOL);
    scenario.lead(scenario.site(1), GROUP_A);
    scenario.restart(scenario.site(3));
    scenario.world.runUntil(() -> scenario.find(scenario.site(3), GROUP_A) != null, 1, SECOND);
    run(3);
    scenario.withhold(scenario.site(3), GROUP_A);
    scenario.fill(scenario.site(1), "a", 3);
    run(3);
    assertThat(rolloutCheck(3)).contains("n3");
  }

  @Test
  void degradedClusterKeepsExactlyItsFirstNodeInService() {
    scenario = ChangeScenario.of(3, Raft.PROTOCOL);
    stop(scenario.site(1));
    run(10);
    assertThat(rolloutCheck(2)).isEmpty();
    assertThat(rolloutCheck(3)).contains("cannot count on n1");
  }

  /// n3 needs n2 for its quorum, and a rollout would stop n2 next.
  @Test
  void nodeThatAnswersLateDoesNotCountAsLost() {
    scenario = ChangeScenario.of(3, Raft.PROTOCOL);
    var _ = scenario.cut(scenario.site(1), scenario.site(3));
    scenario.restart(scenario.site(3));
    run(10);
    scenario.site(2).host.pause(7 * SECOND / 10);
    assertThat(rolloutCheck(3)).isNotEmpty();
  }

  @Test
  void lateAnswersDoNotAllowAStop() {
    scenario = ChangeScenario.of(3, Raft.PROTOCOL);
    stop(scenario.site(3));
    run(10);
    scenario.site(2).host.pause(7 * SECOND / 10);
    requestStop(scenario.site(1));
    run(10);
    assertThat(allowed).isEmpty();
  }

  @Test
  void fiveNodesTolerateARolloutWithOneDownButLackTheirFullSize() {
    scenario = ChangeScenario.of(5, Raft.PROTOCOL);
    assertThat(sizeCheck(5)).isEmpty();
    assertThat(sizeCheck(7)).contains("has 5 of 7 nodes");
    stop(scenario.site(2));
    run(10);
    assertThat(rolloutCheck(5)).isEmpty();
    assertThat(sizeCheck(3)).contains("cannot count on n2");
  }
}

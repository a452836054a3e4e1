package io.quorate.simulation.scenarios.regions;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.quorate.ListGroupsRequest;
import io.quorate.api.quorate.ListGroupsResponse;
import io.quorate.api.quorate.OverviewRequest;
import io.quorate.api.quorate.OverviewResponse;
import io.quorate.consensus.Protocol;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.scenarios.fixtures.Variants;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;

/// What local reads gain and cost.
@ParameterizedClass
@Variants.OneProtocol
class LocalReadsTest extends LocalReadsFixture {
  private static final long AT_ONCE = 2 * MILLISECOND;

  LocalReadsTest(Protocol protocol) {
    super(protocol);
  }

  @Test
  void readsAreLocalAndWritesPayTheDelayUntilTheOptionIsOff() {
    readLocally(DELAY_MILLIS);
    for (int node = 1; node <= 3; node++) {
      assertThat(timeOf(get(node))).isLessThan(AT_ONCE);
      assertThat(timeOf(put(node))).isBetween(ROUND_TRIP + DELAY, ROUND_TRIP * 5 / 4 + DELAY);
      assertThat(putsSeenBy(get(node % 3 + 1))).isEqualTo(node);
      run(SECOND / 2);
    }
    readLocally(0);
    assertThat(timeOf(get(2))).isGreaterThanOrEqualTo(ROUND_TRIP);
    assertThat(timeOf(put(2))).isLessThan(DELAY);
  }

  @Test
  void boundedReadIsNoSlowerThanALinearizableOne() {
    readLocally(DELAY_MILLIS);
    var responses = getBounded(3, MILLISECOND);
    run(AT_ONCE);
    assertThat(responses).hasSize(1);
  }

  @Test
  void steadyWritesDelayNeitherEachOtherNorReadsByTheWholeDelay() {
    readLocally(400);
    for (int i = 0; i < 200; i++) {
      scenario.world.timeline().in(i * 10L * MILLISECOND, () -> put(2));
    }
    run(SECOND / 2);
    assertThat(timeOf(put(2))).isLessThan(500 * MILLISECOND);
    assertThat(timeOf(get(3))).isLessThan(200 * MILLISECOND);
    assertThat(group(3).replica().decided() - group(3).replica().applied()).isGreaterThan(20);
    assertThat(group(3).replica().backlog()).isLessThan(3);
  }

  @Test
  void deadReaderDelaysNoWrite() {
    readLocally(DELAY_MILLIS);
    isolate(3);
    for (int i = 0; i < 12; i++) {
      assertThat(timeOf(put(1))).isLessThan(ROUND_TRIP * 5 / 4 + DELAY);
    }
  }

  @Test
  void learnerReadsLocally() {
    readLocally(DELAY_MILLIS);
    scenario.calls.await(scenario.calls.add(site(1), site(4), true));
    scenario.join(site(4));
    scenario.settle();
    run(3 * SECOND);
    scenario.calls.await(put(1));
    assertThat(putsSeenBy(get(4))).isOne();
    run(SECOND);

    assertThat(group(4).replica().isLearner(scenario.id(4))).isTrue();
    assertThat(timeOf(get(4))).isLessThan(AT_ONCE);
  }

  @Test
  void groupSleepsWhenItsReadersHaveGone() {
    readLocally(DELAY_MILLIS);
    run(7 * SECOND);
    assertThat(timeOf(get(3))).isLessThan(AT_ONCE);
    scenario.until(
        "the group sleeps",
        () -> Stream.of(1, 2, 3).allMatch(node -> group(node).replica().isAsleep()));
    assertThat(timeOf(get(3))).isGreaterThanOrEqualTo(ROUND_TRIP);
  }

  @Test
  void delayOutlastsASwitchOfProtocolAndARestartOfAllNodes() {
    readLocally(DELAY_MILLIS);
    var next = group(1).replica().era().protocol().equals("zab") ? "raft" : "zab";
    scenario.calls.await(scenario.calls.switchGroup(site(1), ChangeScenario.switching("a", next)));
    List.of(1, 2, 3).forEach(node -> scenario.restart(site(node)));
    run(5 * SECOND);
    scenario.verify();
    assertThat(timeOf(put(1))).isGreaterThan(DELAY);
  }

  @Test
  void invalidSettingsAreRefused() {
    var ofDefault = ChangeScenario.switching("default", "").setLocalReadsMillis(DELAY_MILLIS);
    assertThat(scenario.errorOf(scenario.calls.switchGroup(site(1), ofDefault)))
        .contains("default cannot have local reads");
    assertThat(scenario.errorOf(beginChange(501))).contains("from 1 to 500 ms");
    assertThat(scenario.errorOf(beginChange(-1))).contains("from 1 to 500 ms");
  }

  @Test
  void operatorSeesASuggestionAndTheShareOfLocalReads() {
    readLocally(DELAY_MILLIS);
    List.of(1, 2, 3, 1, 2, 3).forEach(this::get);
    var calls = scenario.calls;
    var overview =
        calls.await(
            calls.call(
                site(1),
                "default",
                "quorate.v1.Groups/Overview",
                OverviewRequest.newBuilder(),
                OverviewResponse.parser()));
    var list =
        calls.await(
            calls.call(
                site(1),
                "default",
                "quorate.v1.Groups/List",
                ListGroupsRequest.newBuilder(),
                ListGroupsResponse.parser()));

    var activity =
        overview.getGroupsList().stream()
            .filter(each -> each.getGroup().equals("a"))
            .findAny()
            .orElseThrow();
    assertThat(activity.getLocalReads()).isEqualTo(6);
    assertThat(activity.getWaitingReads()).isEqualTo(3);
    assertThat(list.getGroupsList())
        .map(each -> each.getSuggestedLocalReadsMillis())
        .containsExactly(0, 60, 60);
  }
}

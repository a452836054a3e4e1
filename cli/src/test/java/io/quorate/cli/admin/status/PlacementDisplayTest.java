package io.quorate.cli.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.admin.groups.GroupSettingOptions;
import io.quorate.cli.admin.members.DrainProgress;
import io.quorate.cli.admin.members.DrainProgress.Step;
import io.quorate.client.Changes;
import io.quorate.client.Member;
import io.quorate.client.Placement;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// In these clusters, n1 is drained and n3 is down.
class PlacementDisplayTest {
  private static final List<Long> BEFORE = List.of(1L, 2L, 3L);
  private static final List<Long> AFTER = List.of(2L, 3L, 4L);
  private static final Placement.Group DEFAULT =
      new Placement.Group("default", 0, AFTER, List.of(1L), AFTER, List.of());
  private static final Placement.Group MOVING =
      new Placement.Group("orders", 3, BEFORE, List.of(4L), AFTER, List.of("b"));

  private static Changes.Node node(long id) {
    var member = new Member(id, "n" + id, List.of(), List.of(), false);
    return new Changes.Node(member, "", Changes.Stage.MEMBER, id != 3, 0, 0, 0, 0);
  }

  private static Placement of(List<Placement.Group> groups) {
    var ids = List.of(1L, 2L, 3L, 4L);
    return new Placement(
        new Changes(ids.stream().map(PlacementDisplayTest::node).toList(), List.of(), 2),
        ids.stream()
            .map(id -> new Placement.Node(id, id % 3 == 1 ? "a" : "b", id == 1, 1))
            .toList(),
        groups);
  }

  @Test
  void mapShowsZonesStatesAndMoves() {
    var map = new PlacementMap(of(List.of(DEFAULT, MOVING)), _ -> true);
    assertThat(map.lines(_ -> 2))
        .containsSequence(
            "GROUP         n1       n4  n2  n3",
            "(zone)        a        a   b   b",
            "(state)       drained          down",
            "default       o        v   L   v",
            "orders        v-       o+  L   v",
            "(all groups)  2        2   2   2");
  }

  @Test
  void tooFewAndTooManyReplicasGetAWarning() {
    assertThat(GroupSettingOptions.replicaWarnings("orders", 3, 3)).isEmpty();
    assertThat(GroupSettingOptions.replicaWarnings("default", 2, 3))
        .singleElement()
        .asString()
        .contains("can stop the whole cluster");
    assertThat(GroupSettingOptions.replicaWarnings("orders", 5, 3))
        .singleElement()
        .asString()
        .contains("only 3 of the 5 replicas");
  }

  @Test
  void clusterWithoutPlacementHasNoMap() {
    assertThat(new PlacementMap(of(List.of()), _ -> true).lines(_ -> 2)).isEmpty();
  }

  @Test
  void longMapKeepsTheGroupsThatMove() {
    var resting =
        IntStream.range(0, 100)
            .mapToObj(i -> new Placement.Group("g" + i, 3, AFTER, List.of(), AFTER, List.of()));
    var groups = Stream.concat(resting, Stream.of(MOVING)).toList();
    assertThat(new PlacementMap(of(groups), _ -> true).lines(_ -> 0))
        .anyMatch(line -> line.startsWith("orders"))
        .anyMatch(line -> line.startsWith("30 of 101 groups"));
  }

  @Test
  void drainSaysWhyAGroupWaits() {
    var waiting =
        List.of(
            new Changes.Group("orders", 1, "it has no quorum"),
            new Changes.Group("other", 1, "no room"));
    assertThat(DrainProgress.of("n1", 1, of(List.of(DEFAULT, MOVING)), waiting).lines())
        .filteredOn(line -> line.contains("waits"))
        .containsExactly("group orders waits: it has no quorum");
  }

  @Test
  void drainEndsWhenOnlyTheLearnerOfDefaultIsLeft() {
    var moving = DrainProgress.of("n1", 1, of(List.of(DEFAULT, MOVING)), List.of());
    assertThat(moving.step()).isEqualTo(Step.MOVING);
    assertThat(moving.lines())
        .containsExactly(
            "n1 has yet to hand over 1 group: orders",
            "the drain may have to wait for nodes that are down: n3 (3)");
    assertThat(DrainProgress.of("n1", 1, of(List.of(DEFAULT)), List.of()).step())
        .isEqualTo(Step.DONE);
    assertThat(DrainProgress.of("n2", 2, of(List.of(DEFAULT)), List.of()).step())
        .isEqualTo(Step.UNMARKED);
  }
}

package io.quorate.cli.admin.members;

import io.quorate.cli.admin.health.GroupHealth;
import io.quorate.cli.admin.health.MemberNames;
import io.quorate.client.Changes;
import io.quorate.client.Placement;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.ArrayList;
import java.util.List;

/// The progress of draining a member.
///
/// @param lines the text that describes the progress
public record DrainProgress(Step step, List<String> lines) {
  private static final int MAX_CHANGE_LINES = 4;

  public enum Step {
    /// The progress is unknown, because no node answered.
    UNKNOWN,
    /// The node that answered does not show the member as marked for draining.
    UNMARKED,
    MOVING,
    DONE
  }

  /// Derives the progress of a drain from the current placement.
  ///
  /// @param waiting the groups whose moves cannot begin
  public static DrainProgress of(
      String name, long node, Placement placement, List<Changes.Group> waiting) {
    var marked = placement.node(node).filter(Placement.Node::isDrained).orElse(null);
    if (marked == null) {
      return new DrainProgress(Step.UNMARKED, List.of());
    }
    var held = placement.groupsOn(node);
    var left =
        held.stream()
            .filter(
                group -> group.voters().contains(node) || !group.name().equals(GroupEntry.DEFAULT))
            .map(Placement.Group::name)
            .toList();
    if (left.isEmpty()) {
      return new DrainProgress(Step.DONE, List.of());
    }
    boolean isLearner =
        placement.changes().node(node).filter(each -> each.member().isLearner()).isPresent();
    if (isLearner && held.size() <= marked.plannedGroups()) {
      var kept =
          "%s is a learner, and keeps the groups that have no number of replicas: %s"
              .formatted(name, GroupHealth.names(left));
      return new DrainProgress(Step.DONE, List.of(kept));
    }
    var lines = new ArrayList<String>();
    lines.add(
        "%s has yet to hand over %s %s: %s"
            .formatted(
                name, left.size(), left.size() == 1 ? "group" : "groups", GroupHealth.names(left)));
    ChangeReport.lines(placement, left::contains).stream()
        .limit(MAX_CHANGE_LINES)
        .forEach(lines::add);
    waiting.stream()
        .filter(group -> left.contains(group.name()))
        .limit(MAX_CHANGE_LINES)
        .forEach(
            group -> lines.add("group %s waits: %s".formatted(group.name(), group.description())));
    var down =
        placement.changes().nodes().stream()
            .filter(each -> !each.isUp() && each.member().nodeId() != node)
            .map(each -> MemberNames.describe(each.member()))
            .toList();
    if (!down.isEmpty()) {
      lines.add("the drain may have to wait for nodes that are down: " + GroupHealth.names(down));
    }
    return new DrainProgress(Step.MOVING, List.copyOf(lines));
  }
}

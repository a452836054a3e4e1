package io.quorate.cli.admin.members;

import io.quorate.cli.output.Text;
import io.quorate.client.Changes;
import io.quorate.client.Placement;
import io.quorate.client.Replacement;
import java.util.ArrayList;
import java.util.List;

/// The progress of replacing a member.
///
/// @param lines the text that describes the progress
/// @param advice what the operator has to do if this step lasts; empty if it ends by itself
record ReplacementProgress(Step step, List<String> lines, List<String> advice) {
  private static final int MAX_GROUP_LINES = 3;

  enum Step {
    /// The progress is unknown: no node answered, or the node that answered does not know the new
    /// member.
    UNKNOWN,
    AWAITING_NODE,
    NODE_DOWN,
    CATCHING_UP,
    OLD_LEAVING,
    DONE
  }

  static ReplacementProgress unknown(String why) {
    return new ReplacementProgress(
        Step.UNKNOWN, List.of("the progress is unknown: " + why), List.of());
  }

  static ReplacementProgress of(Replacement replacement, Placement placement) {
    var changes = placement.changes();
    var added = changes.node(replacement.newNodeId()).orElse(null);
    if (added == null) {
      return unknown("the node that answers does not know the new member");
    }
    var lines = new ArrayList<>(List.of(ChangeReport.describe(added, placement)));
    var step =
        switch (added.stage()) {
          case ADDED -> Step.AWAITING_NODE;
          case CATCHING_UP -> added.isUp() ? Step.CATCHING_UP : Step.NODE_DOWN;
          case MEMBER ->
              changes.node(replacement.oldNodeId()).isEmpty() ? Step.DONE : Step.OLD_LEAVING;
          case LEAVING -> Step.UNKNOWN;
        };
    if (step == Step.OLD_LEAVING) {
      ChangeReport.lines(placement, _ -> true).stream()
          .limit(1 + MAX_GROUP_LINES)
          .forEach(lines::add);
    }
    List<String> advice =
        switch (step) {
          case AWAITING_NODE -> JoinFlags.advice(flags(added, changes));
          case NODE_DOWN ->
              List.of(
                  "If its process has ended, start it again with its data. If those are lost, run"
                      + " quorate member replace "
                      + Text.id(replacement.newNodeId()));
          case UNKNOWN, CATCHING_UP, OLD_LEAVING, DONE -> List.of();
        };
    return new ReplacementProgress(step, List.copyOf(lines), advice);
  }

  /// The flags with which the empty node joins.
  private static List<String> flags(Changes.Node added, Changes changes) {
    var member = added.member();
    return JoinFlags.of(
        member.name().isEmpty() ? "NAME" : member.name(),
        member.peerUrls(),
        changes.nodes().stream().map(Changes.Node::member).toList());
  }
}

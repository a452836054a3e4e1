package io.quorate.services.members;

import io.quorate.consensus.Era;
import io.quorate.node.peers.Members;
import io.quorate.store.cluster.directory.GroupPlan;
import io.quorate.store.cluster.directory.Placement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// Describes eras and their changes to operators.
final class EraFormatter {
  private EraFormatter() {}

  /// Describes the beginning of an era, for example "era 2 begins: zab; voters n1, n2; learners
  /// n3".
  static String beginning(Era era, Members members) {
    var placed = Placement.of(era);
    var text =
        "era %s begins: %s; voters %s"
            .formatted(
                era.number(),
                agreement(era.protocol(), era.options()),
                members.labels(placed.voters()));
    return placed.learners().isEmpty()
        ? text
        : text + "; learners " + members.labels(placed.learners());
  }

  /// What a group still has to do, such as "switching from raft to zab; removing n3".
  static String steps(GroupPlan plan, Placement wanted, Members members) {
    var era = plan.confirmed();
    var present = Placement.of(era);
    var steps = new ArrayList<String>();
    if (!plan.target().isMetBy(era)) {
      steps.add(
          "switching from %s to %s"
              .formatted(
                  agreement(era.protocol(), era.options()),
                  agreement(
                      plan.target().protocol(), plan.target().optionsFor(era.voters().size()))));
    }
    add("adding ", wanted.members(), node -> !present.contains(node), members, steps);
    add("waiting to promote ", wanted.voters(), present.learners()::contains, members, steps);
    add(
        "removing ",
        present.members(),
        node ->
            !wanted.contains(node)
                || (present.voters().contains(node) && !wanted.voters().contains(node)),
        members,
        steps);
    return String.join("; ", steps);
  }

  private static void add(
      String verb, Set<Long> nodes, Predicate<Long> test, Members members, List<String> steps) {
    var chosen = nodes.stream().filter(test).toList();
    if (!chosen.isEmpty()) {
      steps.add(verb + members.labels(chosen));
    }
  }

  private static String agreement(String protocol, Era.Options options) {
    return options.describe().isEmpty()
        ? protocol
        : "%s (%s)".formatted(protocol, options.describe());
  }
}

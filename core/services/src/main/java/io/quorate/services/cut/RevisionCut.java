package io.quorate.services.cut;

import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.peers.Cut.Report;
import io.quorate.services.peers.Cut.Step;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// Finds the revisions that some groups have at one moment, for a read version.
final class RevisionCut extends ConsistentCut {
  /// The requests that wait for a cut.
  interface Requests {
    /// Called before the barriers that may confirm the cut. The cut's moment lies after the start
    /// of each request that has arrived until then.
    ///
    /// @return receives the revisions by the number of their group, if the barriers confirm them
    Consumer<Map<Integer, Long>> beforeBarriers();

    void onFailure(String why);
  }

  private final Set<Integer> wanted;
  private final PauseTurns turns;
  private final Requests requests;

  RevisionCut(
      ServedGroup ofDefault,
      GroupRegistry groups,
      Forwarder forwarder,
      PauseTurns turns,
      Set<Integer> wanted,
      Requests requests) {
    super(ofDefault, groups, forwarder, requests::onFailure);
    this.wanted = wanted;
    this.turns = turns;
    this.requests = requests;
  }

  @Override
  Collection<Integer> wantedGroups() {
    return wanted;
  }

  @Override
  void attempt(boolean hasNewParts) {
    if (parts.size() < wanted.size()) {
      fail("a group of the read version has been deleted");
    } else {
      run(Step.LOOK, this::confirm);
    }
  }

  /// Runs the barriers even if the noted state is already outdated. They then show whether all
  /// groups have a leader, without which a pause would stop the others in vain.
  private void confirm(Map<Integer, Report> noted) {
    var then = requests.beforeBarriers();
    run(
        Step.BARRIER,
        now -> {
          if (isQuiet(noted, now)) {
            close();
            then.accept(revisionsIn(now));
          } else {
            retry();
          }
        });
  }

  @Override
  void requestPause() {
    turns.request(wanted, () -> !isOver(), end -> onPause(PauseTurns.MAX_PAUSE_NANOS, end));
  }
}

package io.quorate.services.cut;

import io.quorate.node.Scheduler;
import io.quorate.services.commit.Participants;
import io.quorate.services.contention.Notices;
import io.quorate.store.etcd.notice.Notice;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Pauses groups for the read versions of this node, in the order of the requests. After a pause, a
/// group rests for nine times as long, so this node stops its writers for a tenth of the time.
final class PauseTurns {
  /// A pause ends after this time, because its node may have died.
  static final long MAX_PAUSE_NANOS = 2 * ConsistentCut.SECOND;

  private static final int REST_FACTOR = 9;

  /// Limits the rest after a pause that a fault has prolonged, so that the next request can still
  /// be served within its timeout.
  private static final long MAX_REST_NANOS = 5 * ConsistentCut.SECOND;

  private record Waiting(Set<Integer> groups, BooleanSupplier isNeeded, Consumer<Runnable> then) {}

  private final Scheduler node;
  private final Participants participants;
  private final List<Waiting> waiting = new ArrayList<>();

  /// The groups that are paused or resting.
  private final Set<Integer> busy = new TreeSet<>();

  PauseTurns(Scheduler node, Participants participants) {
    this.node = node;
    this.participants = participants;
  }

  /// Pauses groups as soon as it is their turn, unless the pause is no longer needed by then.
  ///
  /// @param then receives the action that ends the pause
  void request(Set<Integer> groups, BooleanSupplier isNeeded, Consumer<Runnable> then) {
    waiting.add(new Waiting(groups, isNeeded, then));
    advance();
  }

  private void advance() {
    waiting.removeIf(each -> !each.isNeeded.getAsBoolean());
    // A waiting request blocks later ones for its groups, so that a request for many groups is not
    // overtaken forever.
    var blocked = new TreeSet<>(busy);
    var due = new ArrayList<Waiting>();
    for (var each : waiting) {
      if (Collections.disjoint(blocked, each.groups)) {
        due.add(each);
        busy.addAll(each.groups);
      }
      blocked.addAll(each.groups);
    }
    waiting.removeAll(due);
    due.forEach(each -> each.then.accept(new Pause(each.groups)::end));
  }

  private final class Pause {
    private final Set<Integer> groups;
    private final long begun = node.now();
    private final List<Runnable> releases = new ArrayList<>();

    Pause(Set<Integer> groups) {
      this.groups = groups;
      var notice = new Notice.GroupPause(MAX_PAUSE_NANOS, groups.size() > 1);
      for (int group : groups) {
        releases.add(
            Notices.publish(notice, (command, call) -> participants.propose(group, command, call)));
      }
      node.after(MAX_PAUSE_NANOS, this::end);
    }

    void end() {
      if (releases.isEmpty()) {
        return;
      }
      releases.forEach(Runnable::run);
      releases.clear();
      node.after(
          Math.min(REST_FACTOR * (node.now() - begun), MAX_REST_NANOS),
          () -> {
            busy.removeAll(groups);
            advance();
          });
    }
  }
}

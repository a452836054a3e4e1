package io.quorate.services.cut;

import io.quorate.node.Node;
import io.quorate.node.requests.Countdown;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.groups.GroupLocation;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.peers.Cut.Report;
import io.quorate.services.peers.Cut.State;
import io.quorate.services.peers.Cut.Step;
import io.quorate.store.etcd.request.Outcome;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Finds a moment that several groups have in common. It works like a transaction that reads all
/// their keys:
///
/// 1. Note the state of each group.
/// 2. When all are noted, run a barrier in each group. Confirm that the group still has the noted
///    revision, and no prepared writes.
///
/// If all groups confirm, the noted states show the moment between the two steps. A single group
/// needs only a moment without prepared writes after a barrier. Otherwise the steps are repeated
/// while all nodes pause new writes. The pause only makes success more likely: the consistency of
/// the result does not depend on it.
///
/// If this node has no replica of a group, another node takes the steps for that group. If that
/// replica is lost, another replica starts over.
abstract class ConsistentCut {
  static final long SECOND = 1_000_000_000;

  /// If no write has been applied for this time, the writes that began before the pause have
  /// probably ended.
  private static final long QUIET_NANOS = SECOND / 100;

  /// The delay before another replica takes over the part of a group whose replica was lost.
  private static final long REPLACE_NANOS = SECOND / 2;

  /// How many times the replica of a group may be lost during one cut.
  private static final int MAX_LOSSES = 16;

  final Node<Outcome> node;
  final ServedGroup ofDefault;

  /// The replica that takes the steps for each group, by the number of the group.
  final TreeMap<Integer, CutPart> parts = new TreeMap<>();

  private final GroupRegistry groups;
  private final Forwarder forwarder;
  private final Consumer<String> failed;
  private final Map<Integer, Integer> losses = new TreeMap<>();
  private long pausedUntil = Long.MIN_VALUE;
  private Runnable resume = () -> {};
  private boolean isOver;

  /// Creates a cut, which [#take] starts.
  ///
  /// @param failed receives the reason if no consistent cut could be taken
  ConsistentCut(
      ServedGroup ofDefault, GroupRegistry groups, Forwarder forwarder, Consumer<String> failed) {
    this.node = ofDefault.node();
    this.ofDefault = ofDefault;
    this.groups = groups;
    this.forwarder = forwarder;
    this.failed = failed;
  }

  /// The numbers of the groups that the cut has to include now.
  abstract Collection<Integer> wantedGroups();

  /// Takes the two steps once, and calls [#retry] if a group does not confirm.
  ///
  /// @param hasNewParts whether a replica has joined the cut since the last attempt
  abstract void attempt(boolean hasNewParts);

  /// Calls [#onPause] when the writes may be paused again, or fails the cut.
  abstract void requestPause();

  /// Runs one step of the cut in the parts of all groups.
  ///
  /// @param next takes the reports by the number of their group, unless the cut has failed or has
  ///   to replace a part
  final void run(Step step, Consumer<Map<Integer, Report>> next) {
    var reports = new TreeMap<Integer, Report>();
    Countdown.forAll(
        List.copyOf(parts.keySet()),
        (number, done) -> {
          var part = parts.get(number);
          if (part != null) {
            part.run(
                step,
                report -> {
                  reports.put(number, report);
                  done.run();
                });
          }
        },
        () -> {
          reports.forEach(this::dropIfUseless);
          if (isOver) {
            return;
          } else if (parts.size() == reports.size()) {
            next.accept(reports);
          } else {
            node.after(REPLACE_NANOS, this::take);
          }
        });
  }

  private void dropIfUseless(int number, Report report) {
    if (isOver || (report.state() != State.LOST && report.state() != State.LEADERLESS)) {
      return;
    }
    var name = ofDefault.store().groups().nameOf(number);
    if (name != null && (report.state() == State.LEADERLESS || number == Node.DEFAULT_GROUP)) {
      fail("this node did not reach a leader of group " + name);
    } else if (name != null && losses.merge(number, 1, Integer::sum) > MAX_LOSSES) {
      fail("this node did not reach a replica of group " + name);
    } else {
      drop(number);
    }
  }

  private void drop(int number) {
    var part = parts.remove(number);
    if (part != null) {
      part.close();
    }
  }

  final void take() {
    groups.whenCurrent(() -> {
      if (!isOver) {
        attempt(addParts());
      }
    });
  }

  /// Adds and drops parts of the cut, so that exactly the existing [#wantedGroups] have a part.
  ///
  /// @return whether any part was added
  private boolean addParts() {
    var listed = ofDefault.store().groups();
    List.copyOf(parts.keySet()).stream().filter(each -> !listed.exists(each)).forEach(this::drop);
    int before = parts.size();
    for (int number : wantedGroups()) {
      if (listed.exists(number) && !parts.containsKey(number)) {
        parts.put(
            number,
            groups.locate(number) instanceof GroupLocation.Here(var here)
                ? new LocalCutPart(here)
                : new RemoteCutPart(forwarder, number, groups.nameOf(number)));
      }
    }
    return parts.size() > before;
  }

  static boolean hasPreparedWrites(Map<Integer, Report> reports) {
    return reports.values().stream().anyMatch(report -> report.state() == State.PREPARED);
  }

  /// Whether no group has written since the earlier reports, and none has prepared writes now. The
  /// writes of a single group do not count, because its states are consistent in any case.
  static boolean isQuiet(Map<Integer, Report> earlier, Map<Integer, Report> now) {
    return !hasPreparedWrites(now)
        && (now.size() == 1 || revisionsIn(earlier).equals(revisionsIn(now)));
  }

  static Map<Integer, Long> revisionsIn(Map<Integer, Report> reports) {
    var revisions = new TreeMap<Integer, Long>();
    reports.forEach((number, report) -> revisions.put(number, report.revision()));
    return revisions;
  }

  final void retry() {
    if (node.now() < pausedUntil) {
      takeWhenQuiet();
    } else {
      resume.run();
      requestPause();
    }
  }

  /// Continues the cut during a pause that has just been published.
  ///
  /// @param end ends the pause; may be called repeatedly
  final void onPause(long nanos, Runnable end) {
    pausedUntil = node.now() + nanos;
    resume = end;
    takeWhenQuiet();
  }

  private void takeWhenQuiet() {
    run(Step.LOOK, before -> node.after(QUIET_NANOS, () -> takeIfQuiet(before)));
  }

  private void takeIfQuiet(Map<Integer, Report> before) {
    run(
        Step.LOOK,
        now -> {
          if (isQuiet(before, now)) {
            take();
          } else {
            retry();
          }
        });
  }

  final boolean isOver() {
    return isOver;
  }

  final void fail(String why) {
    if (!isOver) {
      close();
      failed.accept(why);
    }
  }

  /// Abandons or ends the cut: lets writes continue, and closes the parts that were not passed on.
  /// No callback is called afterwards.
  public final void close() {
    isOver = true;
    resume.run();
    parts.values().forEach(CutPart::close);
    parts.clear();
  }
}

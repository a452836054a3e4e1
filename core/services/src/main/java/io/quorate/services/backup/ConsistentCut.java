package io.quorate.services.backup;

import io.quorate.node.Node;
import io.quorate.node.requests.Countdown;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.groups.GroupLocation;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.peers.Cut.Report;
import io.quorate.services.peers.Cut.State;
import io.quorate.services.peers.Cut.Step;
import io.quorate.store.etcd.notice.Notice;
import io.quorate.store.etcd.request.Outcome;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Takes a snapshot of each group, such that all snapshots show the same moment. It works like a
/// transaction that reads all keys:
///
/// 1. Take a snapshot of each group that has none, or has changed.
/// 2. When all snapshots exist, run a barrier in each group. Confirm that the group still has the
///    revision of its snapshot, and no prepared writes.
///
/// If all groups confirm, the snapshots show the moment between the two steps. Otherwise the steps
/// are repeated while all nodes pause new writes. The pause only makes success more likely: the
/// consistency of the result does not depend on it.
///
/// If this node has no replica of a group, another node takes the steps for that group. If that
/// replica is lost, another replica starts over with a new snapshot.
final class ConsistentCut {
  private static final long SECOND = 1_000_000_000;

  /// The maximum length of each successive pause of the writes. The pauses are shorter than the
  /// usual timeouts of clients.
  private static final List<Long> PAUSES = List.of(2 * SECOND, 4 * SECOND, 4 * SECOND);

  /// The time for which writes are allowed to run between two pauses.
  private static final long REST_NANOS = SECOND;

  /// If no write has been applied for this time, the writes that began before the pause have
  /// probably ended.
  private static final long QUIET_NANOS = SECOND / 100;

  private static final long TIMEOUT_NANOS = 60 * SECOND;

  /// The delay before another replica takes over the snapshot of a group whose replica was lost.
  private static final long REPLACE_NANOS = SECOND / 2;

  /// How many times the replica that holds a group's snapshot may be lost during one cut.
  private static final int MAX_LOSSES = 16;

  private final Node<Outcome> node;
  private final ServedGroup ofDefault;
  private final GroupRegistry groups;
  private final Forwarder forwarder;
  private final Consumer<List<CutPart>> then;
  private final Consumer<String> failed;
  private final LocalCutPart directory;

  /// The parts of the cut, each of which holds the snapshot of one group, by group number.
  private final TreeMap<Integer, CutPart> parts = new TreeMap<>();

  private final Map<Integer, Integer> losses = new TreeMap<>();
  private int pauses;
  private long pausedUntil;
  private Runnable resume = () -> {};
  private boolean isOver;

  /// Creates a cut of all groups, which [#begin] starts.
  ///
  /// @param then receives the parts, with the part of `default` first, and has to close them
  /// @param failed receives the reason if no consistent cut could be taken
  ConsistentCut(
      ServedGroup ofDefault,
      GroupRegistry groups,
      Forwarder forwarder,
      Consumer<List<CutPart>> then,
      Consumer<String> failed) {
    this.node = ofDefault.node();
    this.ofDefault = ofDefault;
    this.groups = groups;
    this.forwarder = forwarder;
    this.then = then;
    this.failed = failed;
    this.directory = new LocalCutPart(ofDefault);
    parts.put(Node.DEFAULT_GROUP, directory);
  }

  void begin() {
    node.after(TIMEOUT_NANOS, () -> fail("the snapshots were not ready within a minute"));
    run(Step.BARRIER, _ -> take());
  }

  /// Runs one step of the cut in the parts of all groups.
  ///
  /// @param next takes the reports, unless the cut has failed or has to replace a part
  private void run(Step step, Consumer<Collection<Report>> next) {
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
            next.accept(reports.values());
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

  private void take() {
    groups.whenCurrent(() -> {
      if (isOver) {
        return;
      } else if (addParts()) {
        // A group that has just been added to the backup runs a read barrier first. Its snapshot
        // also needs the recent changes of leases, and those create no revision that would reveal a
        // lagging replica.
        run(Step.BARRIER, _ -> take());
      } else {
        run(Step.TAKE, _ -> confirm());
      }
    });
  }

  /// Adds and drops parts of the cut, so that exactly the groups in the directory have a part.
  ///
  /// @return whether any part was added
  private boolean addParts() {
    var listed = ofDefault.store().groups();
    List.copyOf(parts.keySet()).stream().filter(each -> !listed.exists(each)).forEach(this::drop);
    int before = parts.size();
    for (var entry : listed.groups()) {
      parts.computeIfAbsent(
          entry.number(),
          number ->
              groups.locate(number) instanceof GroupLocation.Here(var here)
                  ? new LocalCutPart(here)
                  : new RemoteCutPart(forwarder, number, entry.name()));
    }
    return parts.size() > before;
  }

  private void confirm() {
    if (!matchesDirectory()) {
      take();
    } else if (parts.size() == 1) {
      succeed();
    } else {
      // The step `LOOK`, in which each replica only reports its state, comes first. If it shows
      // that a group has already changed, the read barriers are not needed.
      ifConfirmed(Step.LOOK, () -> ifConfirmed(Step.BARRIER, this::succeed));
    }
  }

  private void ifConfirmed(Step step, Runnable next) {
    run(
        step,
        reports -> {
          if (reports.stream().allMatch(report -> report.state() == State.CONFIRMED)) {
            next.run();
          } else {
            retry();
          }
        });
  }

  /// Whether the snapshot of `default` lists exactly the other groups that have a snapshot.
  private boolean matchesDirectory() {
    var listed = directory.groups().groups();
    return listed.size() == parts.size() - 1
        && listed.stream().allMatch(entry -> parts.containsKey(entry.number()));
  }

  private void retry() {
    if (isOver) {
      return;
    }
    if (pauses == 0) {
      pause();
    } else if (node.now() < pausedUntil) {
      takeWhenQuiet();
    } else if (pauses < PAUSES.size()) {
      resume.run();
      node.after(REST_NANOS, this::pause);
    } else {
      fail("writes or transactions did not pause: see quorate txn list");
    }
  }

  private void pause() {
    if (!isOver) {
      long nanos = PAUSES.get(pauses++);
      pausedUntil = node.now() + nanos;
      resume = ofDefault.notices().publish(new Notice.Pause(nanos));
      takeWhenQuiet();
    }
  }

  private void takeWhenQuiet() {
    run(Step.LOOK, before -> node.after(QUIET_NANOS, () -> takeIfQuiet(sumOfRevisions(before))));
  }

  private void takeIfQuiet(long before) {
    run(
        Step.LOOK,
        reports -> {
          if (sumOfRevisions(reports) == before
              && reports.stream().noneMatch(report -> report.state() == State.PREPARED)) {
            take();
          } else {
            retry();
          }
        });
  }

  private static long sumOfRevisions(Collection<Report> reports) {
    return reports.stream().mapToLong(Report::revision).sum();
  }

  private void succeed() {
    if (!isOver) {
      var taken = List.copyOf(parts.values());
      parts.clear();
      close();
      then.accept(taken);
    }
  }

  private void fail(String why) {
    if (!isOver) {
      close();
      failed.accept(why);
    }
  }

  /// Abandons or ends the cut: lets writes continue, and closes the snapshots that were not passed
  /// on. No callback is called afterwards.
  void close() {
    isOver = true;
    resume.run();
    parts.values().forEach(CutPart::close);
    parts.clear();
  }
}

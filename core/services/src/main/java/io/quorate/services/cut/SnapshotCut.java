package io.quorate.services.cut;

import io.quorate.node.Node;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.peers.Cut.Report;
import io.quorate.services.peers.Cut.State;
import io.quorate.services.peers.Cut.Step;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.etcd.notice.Notice;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Takes a snapshot of each group for a backup, such that all snapshots show the same moment.
public final class SnapshotCut extends ConsistentCut {
  /// The maximum length of each successive pause of the writes. The pauses are shorter than the
  /// usual timeouts of clients.
  private static final List<Long> PAUSES = List.of(2 * SECOND, 4 * SECOND, 4 * SECOND);

  /// The time for which writes are allowed to run between two pauses.
  private static final long REST_NANOS = SECOND;

  private static final long TIMEOUT_NANOS = 60 * SECOND;

  private final Consumer<List<CutPart>> then;
  private final LocalCutPart directory;
  private int pauses;

  /// Creates a cut of all groups, which [#begin] starts.
  ///
  /// @param then receives the parts, with the part of `default` first, and has to close them
  /// @param failed receives the reason if no consistent cut could be taken
  public SnapshotCut(
      ServedGroup ofDefault,
      GroupRegistry groups,
      Forwarder forwarder,
      Consumer<List<CutPart>> then,
      Consumer<String> failed) {
    super(ofDefault, groups, forwarder, failed);
    this.then = then;
    this.directory = new LocalCutPart(ofDefault);
    parts.put(Node.DEFAULT_GROUP, directory);
  }

  public void begin() {
    node.after(TIMEOUT_NANOS, () -> fail("the snapshots were not ready within a minute"));
    run(Step.BARRIER, _ -> take());
  }

  @Override
  Collection<Integer> wantedGroups() {
    return ofDefault.store().groups().groups().stream().map(GroupEntry::number).toList();
  }

  @Override
  void attempt(boolean hasNewParts) {
    if (hasNewParts) {
      // A group that has just been added to the backup runs a read barrier first. Its snapshot also
      // needs the recent changes of leases, and those create no revision that would reveal a
      // lagging replica.
      run(Step.BARRIER, _ -> take());
    } else {
      run(Step.TAKE, this::confirm);
    }
  }

  private void confirm(Map<Integer, Report> taken) {
    if (!matchesDirectory()) {
      take();
    } else if (parts.size() > 1) {
      // The step `LOOK`, in which each replica only reports its state, comes first. If it shows
      // that a group has already changed, the read barriers are not needed.
      ifConfirmed(Step.LOOK, () -> ifConfirmed(Step.BARRIER, this::succeed));
    } else if (hasPreparedWrites(taken)) {
      retry();
    } else {
      succeed();
    }
  }

  private void ifConfirmed(Step step, Runnable next) {
    run(
        step,
        reports -> {
          if (reports.values().stream().allMatch(report -> report.state() == State.CONFIRMED)) {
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

  @Override
  void requestPause() {
    if (pauses == 0) {
      pause();
    } else if (pauses < PAUSES.size()) {
      node.after(REST_NANOS, this::pause);
    } else {
      fail("writes or transactions did not pause: see quorate txn list");
    }
  }

  private void pause() {
    if (!isOver()) {
      long nanos = PAUSES.get(pauses++);
      onPause(nanos, ofDefault.notices().publish(new Notice.Pause(nanos)));
    }
  }

  private void succeed() {
    var taken = List.copyOf(parts.values());
    parts.clear();
    close();
    then.accept(taken);
  }
}

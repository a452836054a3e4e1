package io.quorate.cli.admin.move;

import io.quorate.store.cluster.restore.LoadPart;
import io.quorate.store.state.snapshot.PartWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;

/// Passes the changes, leases and compactions of etcd on to the group. Two processes may do that at
/// the same time.
final class Feeder implements AutoCloseable {
  /// How long one wait for changes lasts. A failure of the watch is noticed afterwards.
  private static final Duration WAIT = Duration.ofMillis(200);

  private final Etcd etcd;
  private final Target target;
  private final Tail tail;

  /// @param revision the changes after it are passed on
  Feeder(Etcd etcd, Target target, long revision, Path spoolDirectory) {
    this.etcd = etcd;
    this.target = target;
    this.tail = new Tail(etcd, revision, spoolDirectory);
  }

  /// The newest revision that the watch has seen.
  long newest() {
    return tail.newest();
  }

  /// Passes on the next changes, if any come soon.
  boolean feedNext() {
    var next = tail.next(WAIT);
    if (next != null) {
      target.feed(next, tail.newest());
    }
    return next != null;
  }

  /// Passes on all that etcd has now.
  ///
  /// @return the revision that the group has then
  long catchUp() {
    report();
    catchUp(etcd.revision());
    return target.state().position().completeRevision();
  }

  /// Returns when the group has a revision.
  void catchUp(long revision) {
    requireNotBehind(revision);
    long since = System.nanoTime();
    while (target.state().position().completeRevision() < revision) {
      if (feedNext()) {
        since = System.nanoTime();
      } else if (System.nanoTime() - since > Members.PATIENCE.toNanos()) {
        throw new MoveException(
            "the watch of etcd does not reach the revision " + revision, true, null);
      }
    }
  }

  /// @param revision was read at etcd after the state of the group
  private void requireNotBehind(long revision) {
    long copied = target.state().position().revision();
    if (revision < copied) {
      throw new MoveException(
          "etcd is at revision %s, but the group has %s, so etcd was restored: follow it with a new group or cluster"
              .formatted(revision, copied));
    }
  }

  /// Passes on what the watch does not tell. This is also the sign of life that `status` shows.
  void report() {
    var known = target.refresh();
    long revision = etcd.revision();
    requireNotBehind(revision);
    var leases = etcd.members().atOne(member -> EtcdLeases.read(etcd, member, known));
    send(known, leases, etcd.compacted(revision), revision);
  }

  /// Makes the group equal to a paused etcd.
  void finish(Pause.Frozen frozen) {
    var known = target.refresh();
    catchUp(frozen.revision());
    send(known, frozen.leases(), 0, frozen.revision());
  }

  private void send(Map<Long, Long> known, Map<Long, Long> leases, long compacted, long revision) {
    var changes =
        Stream.concat(
                leases.entrySet().stream()
                    .filter(lease -> !lease.getValue().equals(known.get(lease.getKey())))
                    .map(lease -> new LoadPart.Lease(lease.getKey(), lease.getValue())),
                known.keySet().stream()
                    .filter(id -> !leases.containsKey(id))
                    .map(id -> new LoadPart.Lease(id, 0)))
            .toList();
    int start = 0;
    do {
      int end = Math.min(changes.size(), start + PartWriter.Size.DEFAULT.items());
      target.feed(changes.subList(start, end), compacted, revision);
      start = end;
    } while (start < changes.size());
  }

  @Override
  public void close() {
    tail.close();
  }
}

package io.quorate.move.copy;

import io.quorate.api.errors.Failure;
import io.quorate.move.calls.Etcd;
import io.quorate.move.calls.EtcdLeases;
import io.quorate.move.calls.Members;
import io.quorate.move.calls.Pause;
import io.quorate.move.calls.Target;
import io.quorate.move.ports.Clock;
import io.quorate.move.ports.MoveException;
import io.quorate.store.cluster.restore.LoadPart;
import io.quorate.store.state.snapshot.PartWriter;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;

/// Passes the changes, leases and compactions of etcd on to the group. Two processes may do that at
/// the same time.
public final class Feeder implements AutoCloseable {
  /// How long [#feedNext] waits for the next changes from etcd's watch.
  private static final Duration WAIT = Duration.ofMillis(200);

  private final Etcd etcd;
  private final Target target;
  private final Clock clock;
  private final Tail tail;

  /// The revision of etcd that the group has to reach.
  private long awaited;

  /// The time since which the group has waited for the revision [#awaited] without receiving a
  /// change.
  private long awaitedSince;

  /// Starts to watch etcd.
  ///
  /// @param revision the revision after which changes are passed on to the group
  public Feeder(Migration migration, long revision) {
    this.etcd = migration.etcd();
    this.target = migration.target();
    this.clock = migration.clock();
    this.tail = new Tail(migration, revision);
  }

  /// The newest revision that the watch has seen.
  public long newest() {
    return tail.newest();
  }

  /// Passes etcd's next changes on to the group, if any arrive within a short wait.
  ///
  /// @throws MoveException if the watch has fallen silent, although etcd has further changes
  void feedNext() {
    var next = tail.next(WAIT);
    if (next != null) {
      target.feed(next, tail.newest());
      awaitedSince = clock.nanos();
    } else if (target.revision() < awaited && clock.hasPassed(Members.PATIENCE, awaitedSince)) {
      etcd.members().skip();
      throw MoveException.passing("the watch of etcd does not reach the revision " + awaited);
    }
  }

  private void expect(long revision) {
    requireNotBehind(revision);
    if (target.revision() >= awaited) {
      awaitedSince = clock.nanos();
    }
    awaited = revision;
  }

  /// Passes on all changes up to etcd's current revision.
  ///
  /// @return the revision that the group has then
  public long catchUp() {
    report();
    catchUp(etcd.revision());
    return target.revision();
  }

  private void catchUp(long revision) {
    expect(revision);
    while (target.revision() < revision) {
      feedNext();
    }
  }

  /// Fails if etcd is behind the copy in the group.
  ///
  /// @param revision a revision of etcd that was read later than the state of the group
  void requireNotBehind(long revision) {
    long copied = target.state().position().revision();
    if (revision < copied) {
      throw MoveException.of(
          Failure.DIVERGED,
          "etcd is at revision %s, but the group has %s".formatted(revision, copied));
    }
  }

  /// Passes on to the group what etcd's watch does not report: the leases and the compacted
  /// revision. This call is also the move's heartbeat, which `quorate status` shows.
  void report() {
    var known = target.refresh();
    long revision = etcd.revision();
    expect(revision);
    var leases = etcd.members().atOne(member -> EtcdLeases.read(etcd, member, known));
    send(known, leases, etcd.compacted(revision), revision);
  }

  /// Makes the group equal to a paused etcd.
  public void finish(Pause.Frozen frozen) {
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

package io.quorate.move.copy;

import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.SnapshotRequest;
import io.quorate.api.SnapshotResponse;
import io.quorate.move.calls.MemberClient;
import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.Scratch;
import java.time.Duration;
import java.util.function.Consumer;

/// Downloads snapshots of etcd. A member reads its whole database for each snapshot, and cannot
/// reuse free pages meanwhile. So downloads take at most a tenth of the time, whatever makes them
/// necessary.
final class Downloads {
  private static final int PAUSE_PER_DOWNLOAD = 9;
  private static final Duration MIN_PAUSE = Duration.ofSeconds(5);

  /// How long a member may send nothing during the download of a snapshot.
  private static final Duration PIECE_TIME = Duration.ofMinutes(1);

  private final Migration migration;
  private long ended;
  private Duration pause = Duration.ZERO;

  Downloads(Migration migration) {
    this.migration = migration;
    this.ended = migration.clock().nanos();
  }

  /// The time until the next download may begin.
  Duration delay() {
    var rest = pause.minusNanos(migration.clock().nanos() - ended);
    return rest.isNegative() ? Duration.ZERO : rest;
  }

  /// Downloads a snapshot, which contains everything that etcd wrote before this call.
  Scratch.Snapshot next() {
    var member = migration.etcd().atCurrentMember(each -> each);
    var clock = migration.clock();
    long start = clock.nanos();
    var snapshot = migration.scratch().newSnapshot();
    try {
      fill(snapshot, member);
      snapshot.verify();
      return snapshot;
    } catch (MoveException e) {
      snapshot.close();
      migration.etcd().members().skip();
      throw e.at("etcd");
    } finally {
      ended = clock.nanos();
      pause = MIN_PAUSE.plusNanos(PAUSE_PER_DOWNLOAD * (ended - start));
    }
  }

  private void fill(Scratch.Snapshot snapshot, MemberClient member) {
    long[] size = {0};
    Consumer<SnapshotResponse> append =
        piece -> {
          snapshot.append(piece.getBlob());
          size[0] += piece.getBlob().size();
          migration.log().progress("downloading", size[0], size[0] + piece.getRemainingBytes());
        };
    try (var pieces =
        member.open(
            MaintenanceGrpc.getSnapshotMethod(),
            SnapshotRequest.getDefaultInstance(),
            PIECE_TIME,
            append)) {
      for (var piece = pieces.next(PIECE_TIME); piece != null; piece = pieces.next(PIECE_TIME)) {
        append.accept(piece);
      }
      if (!pieces.hasEnded()) {
        throw MoveException.passing(member.url() + ": the snapshot has stalled");
      }
    }
  }
}

package io.quorate.store.etcd.hash;

import io.quorate.api.errors.Failure;
import io.quorate.replica.ports.Worker;
import io.quorate.store.etcd.query.RangeQuery;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.Readers;
import io.quorate.store.storage.engine.SharedEngine;
import io.quorate.store.storage.memtable.MemtableFlusher;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.Meta.Revisions;
import io.quorate.store.storage.mvcc.StoreView;
import io.quorate.store.storage.space.HeldStates;
import java.util.ArrayDeque;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Computes hashes of the store on demand, on the background reader. For a hash of the whole store,
/// a worker for scans takes over a part of the work. Both threads work in steps, so that other
/// reads run in between.
///
/// A compaction changes the hash at the compacted revision, but a caller who asked for that hash
/// before the compaction must get the same answer afterwards (etcd-97). So when a compaction is
/// applied, an earlier answer for its revision is kept. The compaction itself computes no hash,
/// because that would read the whole store.
public final class HashJobs {
  /// The maximum number of hash results that are kept. The limit applies separately to recent
  /// results and to those for compacted revisions. The results are kept in memory only.
  private static final int MAX_KEPT = 10;

  /// The number of threads that compute one hash: the background reader, and a worker for scans.
  private static final int WORKERS = 2;

  private record Step(HashWalk walk, boolean hasMore) {}

  /// The computation of one hash, over the state at the time when the job was created. It is
  /// divided into [HashWalk]s over ranges of revisions. A worker uses a walk during a step, and the
  /// loop uses it between steps.
  private final class Job {
    private final Engine.Snapshot state = engine.engine().snapshot();
    private final Piece piece;
    private final BooleanSupplier isAbandoned;
    private final Consumer<List<HashWalk>> then;
    private final ArrayDeque<Worker> idle = new ArrayDeque<>();

    /// The finished [HashWalk]s of this job, by their first revision.
    private final TreeMap<Long, HashWalk> finished = new TreeMap<>();

    private HeldStates.@Nullable Hold hold;

    /// Creates a job that hashes one [Piece] of the history, as it is in the current state.
    ///
    /// @param then receives the finished walks in order; the list is empty if the caller has gone,
    ///   or the job was given up
    Job(Piece piece, BooleanSupplier isAbandoned, Consumer<List<HashWalk>> then) {
      this.piece = piece;
      this.isAbandoned = isAbandoned;
      this.then = then;
      engine.retain();
    }

    /// Holds the job's snapshot of the engine while the job waits for earlier jobs. If the store
    /// releases that snapshot early, the job fails.
    void await() {
      hold = held.add(HeldStates.Use.READ, () -> end(List.of()));
    }

    void begin() {
      if (hold != null) {
        hold.end();
      }
      idle.add(readers.scans().getFirst());
      step(piece, null, readers.background());
    }

    /// Runs the next step of hashing the piece `part` on a worker. If revisions remain afterwards
    /// and another worker is idle, that worker takes over half of them, unless the piece has a size
    /// limit.
    ///
    /// @param begun the walk over the part; null before its first step
    private void step(Piece part, @Nullable HashWalk begun, Worker worker) {
      engine.run(
          worker,
          _ -> {
            var walk = begun != null ? begun : new HashWalk(StoreView.of(state), part);
            return new Step(walk, !isAbandoned.getAsBoolean() && walk.proceed());
          },
          done -> {
            if (done.hasMore) {
              var half = idle.isEmpty() ? null : done.walk.giveAwayHalf();
              if (half != null) {
                step(half, null, idle.remove());
              }
              step(part, done.walk, worker);
            } else {
              onWalkEnded(part, done.walk, worker);
            }
          });
    }

    private void onWalkEnded(Piece part, HashWalk walk, Worker worker) {
      walk.close();
      finished.put(part.mod(), walk);
      idle.add(worker);
      if (idle.size() == WORKERS) {
        end(isAbandoned.getAsBoolean() ? List.of() : List.copyOf(finished.values()));
      }
    }

    private void end(List<HashWalk> complete) {
      state.close();
      boolean wasFirst = equals(jobs.peekFirst());
      jobs.remove(this);
      if (wasFirst && !jobs.isEmpty()) {
        jobs.getFirst().begin();
      }
      then.accept(complete);
      engine.release();
    }
  }

  private final SharedEngine engine;
  private final Readers readers;
  private final MemtableFlusher flusher;
  private final HeldStates held;
  private final Supplier<Revisions> revisions;

  /// The computed hashes for the highest revisions that were asked for, by revision.
  private final TreeMap<Long, StoreHash> recent = new TreeMap<>();

  /// The hashes that were computed before their revision was compacted, by that revision.
  private final TreeMap<Long, StoreHash> compactions = new TreeMap<>();

  /// The jobs that hash the whole store. They run one at a time.
  private final ArrayDeque<Job> jobs = new ArrayDeque<>();

  public HashJobs(
      SharedEngine engine,
      Readers readers,
      MemtableFlusher flusher,
      HeldStates held,
      Supplier<Revisions> revisions) {
    this.engine = engine;
    this.readers = readers;
    this.flusher = flusher;
    this.held = held;
    this.revisions = revisions;
  }

  /// Computes the hash up to a revision, for a state that includes everything applied so far.
  ///
  /// @param revision 0 or less: the newest
  public void hash(long revision, BooleanSupplier isAbandoned, Consumer<HashOutcome> then) {
    var kept = compactions.get(revision);
    if (kept != null) {
      then.accept(kept.seenAt(revisions.get().newest()));
    } else {
      flusher.whenFlushed(() -> submit(revision, isAbandoned, then));
    }
  }

  private void submit(long revision, BooleanSupplier isAbandoned, Consumer<HashOutcome> then) {
    var stored = Meta.revisions(engine.engine());
    long last = revision > 0 ? revision : stored.newest();
    var failure = RangeQuery.check(last, stored);
    if (failure != null) {
      then.accept(new HashOutcome.Failed(failure));
      return;
    }
    jobs.addLast(new Job(Piece.whole(last), isAbandoned, walks -> onComputed(walks, then)));
    if (jobs.size() == 1) {
      jobs.getFirst().begin();
    } else {
      jobs.getLast().await();
    }
  }

  private void onComputed(List<HashWalk> walks, Consumer<HashOutcome> then) {
    var hash = walks.isEmpty() ? null : walks.getFirst().hash(walks.subList(1, walks.size()));
    if (hash == null || hash.compacted() > hash.revision()) {
      then.accept(new HashOutcome.Failed(Failure.COMPACTED));
    } else {
      keep(hash, recent);
      then.accept(hash);
    }
  }

  /// Computes the hash of one [Piece] of the history, for a state that includes everything applied
  /// so far. It does not wait for hashes of the whole store.
  public void hash(Piece piece, Consumer<Piece.Hash> then) {
    flusher.whenFlushed(() ->
        new Job(piece, () -> false, walks -> then.accept(walks.getFirst().hashOfPiece())).begin());
  }

  /// Called when a revision is being compacted. If its hash was computed recently, that result is
  /// kept, because the compaction changes the hash.
  public void onCompaction(long revision) {
    var answered = recent.get(revision);
    if (answered != null) {
      keep(answered, compactions);
    }
  }

  private static void keep(StoreHash hash, NavigableMap<Long, StoreHash> in) {
    in.put(hash.revision(), hash);
    if (in.size() > MAX_KEPT) {
      in.pollFirstEntry();
    }
  }
}

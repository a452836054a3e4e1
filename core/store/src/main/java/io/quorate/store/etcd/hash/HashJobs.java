package io.quorate.store.etcd.hash;

import static java.util.Objects.requireNonNull;

import io.quorate.api.errors.Failure;
import io.quorate.replica.ports.Worker;
import io.quorate.store.etcd.query.RangeQuery;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.SharedEngine;
import io.quorate.store.storage.memtable.MemtableFlusher;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.Meta.Revisions;
import io.quorate.store.storage.mvcc.StoreView;
import io.quorate.store.storage.space.HeldStates;
import java.util.ArrayDeque;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Computes hashes of the store on demand, on the background reader. It works in steps, so that
/// other reads run in between.
///
/// A compaction changes the hash at its own revision, but a caller who has asked before must get
/// the same answer afterwards (etcd-97). So when a compaction is applied, an earlier answer for its
/// revision is kept. The compaction itself computes no hash, because that would read the whole
/// store.
public final class HashJobs {
  /// The maximum number of kept answers, separately for recent ones and for compacted revisions.
  /// They are in memory only.
  private static final int MAX_KEPT = 10;

  /// The computation of one hash, over the state at its creation. The reader thread uses the job
  /// during a step, and the loop uses it between steps.
  private final class Job {
    private final Engine.Snapshot state = engine.engine().snapshot();
    private final Piece piece;
    private final BooleanSupplier isAbandoned;
    private final Consumer<@Nullable HashWalk> then;
    private @Nullable HashWalk walk;
    private HeldStates.@Nullable Hold hold;

    /// @param then takes the complete walk; null if the caller has gone, or the job was given up
    Job(Piece piece, BooleanSupplier isAbandoned, Consumer<@Nullable HashWalk> then) {
      this.piece = piece;
      this.isAbandoned = isAbandoned;
      this.then = then;
      engine.retain();
    }

    /// Holds the job's snapshot while the job waits for earlier ones. If the store gives up that
    /// snapshot, the job fails.
    void await() {
      hold = held.add(HeldStates.Use.READ, () -> end(null));
    }

    void proceed() {
      if (hold != null) {
        hold.end();
      }
      engine.run(
          reader,
          _ -> !isAbandoned.getAsBoolean() && step(),
          hasMore -> {
            if (hasMore) {
              proceed();
            } else {
              end(isAbandoned.getAsBoolean() ? null : walk);
            }
          });
    }

    private boolean step() {
      if (walk == null) {
        walk = new HashWalk(StoreView.of(state), piece);
      }
      return walk.proceed();
    }

    private void end(@Nullable HashWalk complete) {
      if (walk != null) {
        walk.close();
      }
      state.close();
      boolean wasFirst = equals(jobs.peekFirst());
      jobs.remove(this);
      if (wasFirst && !jobs.isEmpty()) {
        jobs.getFirst().proceed();
      }
      then.accept(complete);
      engine.release();
    }
  }

  private final SharedEngine engine;
  private final Worker reader;
  private final MemtableFlusher flusher;
  private final HeldStates held;
  private final Supplier<Revisions> revisions;

  /// The answers for the highest revisions, by revision.
  private final TreeMap<Long, StoreHash> recent = new TreeMap<>();

  /// The answers from before compactions, by the compacted revision.
  private final TreeMap<Long, StoreHash> compactions = new TreeMap<>();

  /// The jobs that hash the whole store. They run one at a time.
  private final ArrayDeque<Job> jobs = new ArrayDeque<>();

  public HashJobs(
      SharedEngine engine,
      Worker reader,
      MemtableFlusher flusher,
      HeldStates held,
      Supplier<Revisions> revisions) {
    this.engine = engine;
    this.reader = reader;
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
    jobs.addLast(new Job(Piece.whole(last), isAbandoned, walk -> onComputed(walk, then)));
    if (jobs.size() == 1) {
      jobs.getFirst().proceed();
    } else {
      jobs.getLast().await();
    }
  }

  private void onComputed(@Nullable HashWalk walk, Consumer<HashOutcome> then) {
    var hash = walk == null ? null : walk.hash();
    if (hash == null || hash.compacted() > hash.revision()) {
      then.accept(new HashOutcome.Failed(Failure.COMPACTED));
    } else {
      keep(hash, recent);
      then.accept(hash);
    }
  }

  /// Computes the hash of a piece, for a state that includes everything applied so far. It does not
  /// wait for hashes of the whole store.
  public void hash(Piece piece, Consumer<Piece.Hash> then) {
    flusher.whenFlushed(() ->
        new Job(piece, () -> false, walk -> then.accept(requireNonNull(walk).hashOfPiece()))
            .proceed());
  }

  /// Keeps the recent answer for a revision, if there is one, because that revision is being
  /// compacted.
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

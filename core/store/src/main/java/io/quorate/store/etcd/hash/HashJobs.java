package io.quorate.store.etcd.hash;

import static io.quorate.base.InvariantException.require;
import static java.util.Objects.requireNonNull;

import io.quorate.api.errors.Failure;
import io.quorate.replica.ports.Worker;
import io.quorate.store.etcd.query.RangeQuery;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.SharedEngine;
import io.quorate.store.storage.memtable.MemtableFlusher;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.Meta.Revisions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Computes hashes of the store on the reader: one at a time and in parts, so that other reads run
/// in between.
///
/// A compaction changes the hash at its own revision. Therefore the hash before each compaction is
/// computed and kept. The answer for that revision stays the same (etcd-97), and replicas can still
/// compare it much later.
public final class HashJobs {
  /// How many hashes of compactions are kept. They are in memory only.
  private static final int MAX_KEPT = 10;

  private record Caller(BooleanSupplier isAbandoned, Consumer<HashOutcome> then) {}

  /// The computation of one hash. The reader uses it while it computes a part, the loop in between.
  private static final class Job {
    private final long revision;
    private final @Nullable Revisions beforeCompaction;
    private final List<Caller> waiting = new ArrayList<>();
    private Engine.@Nullable Snapshot state;
    private @Nullable HashWalk walk;
    private @Nullable HashOutcome outcome;

    /// @param revision 0 or less: the newest
    /// @param beforeCompaction the revisions before the compaction that needs the hash; null if a
    ///   caller needs it
    Job(long revision, @Nullable Revisions beforeCompaction) {
      this.revision = revision;
      this.beforeCompaction = beforeCompaction;
    }

    /// Computes the next part.
    Job proceed() {
      if (walk == null) {
        var snapshot = requireNonNull(state);
        var revisions = beforeCompaction == null ? Meta.revisions(snapshot) : beforeCompaction;
        require(
            Meta.purgeProgress(snapshot).target() <= revisions.compacted(),
            "too late to hash revision %s: its changes are being purged",
            revision);
        long end = revision > 0 ? revision : revisions.newest();
        var failure = RangeQuery.check(end, revisions);
        if (failure != null) {
          end(new HashOutcome.Failed(failure));
          return this;
        }
        walk = new HashWalk(snapshot, revisions, end);
      }
      if (!walk.proceed()) {
        end(walk.hash());
      }
      return this;
    }

    void end(HashOutcome with) {
      outcome = with;
      if (walk != null) {
        walk.close();
      }
      if (state != null) {
        state.close();
      }
    }
  }

  private final SharedEngine engine;
  private final Worker reader;
  private final MemtableFlusher flusher;
  private final Supplier<Revisions> revisions;

  /// Keyed by the compacted revision.
  private final TreeMap<Long, Job> compactions = new TreeMap<>();

  private final ArrayDeque<Job> jobs = new ArrayDeque<>();
  private boolean stopped;

  public HashJobs(
      SharedEngine engine, Worker reader, MemtableFlusher flusher, Supplier<Revisions> revisions) {
    this.engine = engine;
    this.reader = reader;
    this.flusher = flusher;
    this.revisions = revisions;
  }

  /// Computes the hash up to a revision, for a state that includes everything applied so far.
  ///
  /// @param revision 0 or less: the newest
  public void hash(long revision, BooleanSupplier isAbandoned, Consumer<HashOutcome> then) {
    var caller = new Caller(isAbandoned, then);
    var kept = compactions.get(revision);
    if (kept == null) {
      var job = new Job(revision, null);
      job.waiting.add(caller);
      submitWhenFlushed(job);
    } else {
      kept.waiting.add(caller);
      if (kept.outcome != null) {
        answer(kept);
      }
    }
  }

  /// The last compaction whose hash is kept or being computed; -1 if there is none.
  public long lastCompaction() {
    return compactions.isEmpty() ? -1 : compactions.lastKey();
  }

  /// A compaction is being applied. Its versions must not be purged before the engine contains
  /// everything applied so far, because the hash covers that state.
  public void onCompaction(Revisions before, long revision) {
    var job = new Job(revision, before);
    compactions.put(revision, job);
    if (compactions.size() > MAX_KEPT) {
      compactions.pollFirstEntry();
    }
    submitWhenFlushed(job);
  }

  /// The snapshot is taken on the loop: by the time the reader runs, versions may be purged.
  private void submitWhenFlushed(Job job) {
    flusher.whenFlushed(() -> {
      job.state = engine.engine().snapshot();
      submit(job);
    });
  }

  /// Stops the jobs that nobody waits for, because this state is about to be replaced or closed.
  public void stop() {
    stopped = true;
  }

  private void submit(Job job) {
    engine.retain();
    jobs.addLast(job);
    if (jobs.size() == 1) {
      proceed();
    }
  }

  private void proceed() {
    while (!jobs.isEmpty()) {
      var job = jobs.getFirst();
      if (job.outcome == null && isNeeded(job)) {
        engine.run(reader, _ -> job.proceed(), worked -> proceed());
        return;
      } else if (job.outcome == null) {
        job.end(new HashOutcome.Failed(Failure.COMPACTED));
      }
      answer(job);
      jobs.removeFirst();
      engine.release();
    }
  }

  private boolean isNeeded(Job job) {
    return job.waiting.stream().anyMatch(caller -> !caller.isAbandoned.getAsBoolean())
        || (!stopped && compactions.get(job.revision) == job);
  }

  /// Passes the outcome to all callers.
  private void answer(Job job) {
    var outcome = job.outcome;
    if (outcome instanceof StoreHash hash && job.beforeCompaction != null) {
      outcome = hash.seenAt(revisions.get().newest());
    }
    var answered = requireNonNull(outcome);
    var waiting = List.copyOf(job.waiting);
    job.waiting.clear();
    waiting.forEach(caller -> caller.then.accept(answered));
  }
}

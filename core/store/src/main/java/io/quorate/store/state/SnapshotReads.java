package io.quorate.store.state;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.base.accounts.FairQueue;
import io.quorate.base.accounts.Requester;
import io.quorate.replica.ports.Worker;
import io.quorate.store.etcd.query.Query;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.storage.Layers;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.LimitedView;
import io.quorate.store.storage.mvcc.StoreView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Runs reads outside the loop. Each sees a snapshot of the engine that includes everything applied
/// before the read was submitted.
///
/// The cost of a read is not known in advance. So it is first tried as a short read, with a limit
/// on its work. If it reaches the limit, it starts again in the next *lane*, which is a queue with
/// other workers and a higher limit. If the spans show that a range is too large for a lane, the
/// read moves to the next lane before it has read a key. A read whose caller has gone stops,
/// whether it waits or runs. The callers of a lane take turns, and an expensive read delays the
/// next reads of the same caller.
final class SnapshotReads {
  /// How many short reads share one snapshot. Under load this saves a thread hand-off per read.
  private static final int MAX_BATCH = 64;

  /// The lower limit for the number of short reads in one batch. The reads of a batch share one
  /// snapshot, and the batch size shrinks while batches end early.
  private static final int MIN_BATCH = 4;

  /// The limit for the total size of a batch's answers. Once it is reached, the remaining reads
  /// wait for the next snapshot.
  private static final long MAX_BATCH_BYTES = 1 << 20;

  /// The limit on the work of a read at its second attempt, on the thread for pages, as a multiple
  /// of the limit for a short read.
  private static final int PAGE_FACTOR = 4;

  /// A read that waits for a worker.
  ///
  /// @param giveUp answers an abandoned read
  /// @param bytesOf gives the size of a result
  private record Read<T>(
      Function<StoreView, T> work,
      ToLongFunction<T> bytesOf,
      Consumer<T> then,
      Requester requester,
      Runnable giveUp) {
    Read(Function<StoreView, T> work, Consumer<T> then, Requester requester, Runnable giveUp) {
      this(
          work,
          result -> result instanceof Outcome.Done(_, Bytes body, _) ? body.length() : 0,
          then,
          requester,
          giveUp);
    }

    Answer answer(StoreView state) {
      var result = work.apply(state);
      return new Answer(bytesOf.applyAsLong(result), () -> then.accept(result));
    }
  }

  /// The result of a read that a worker has finished.
  ///
  /// @param handOver passes the result to the caller, and runs on the loop
  private record Answer(long bytes, Runnable handOver) {}

  /// The result of one attempt to run a read in a [Lane], within that lane's limit on work.
  ///
  /// @param price the cost of the read, for fair queueing. A read that takes the work of a whole
  ///   batch of short reads costs [#MAX_BATCH]
  private record Attempt(Answer answer, long price) {}

  private final Layers layers;
  private final Runnable afterReads;
  private final long stepsPerPrice;
  private final Lane lookups;

  private final Lane background;

  /// Creates the lanes for short reads, pages, long scans and background reads.
  ///
  /// @param shortSteps the work that a short read may do, see [LimitedView]
  /// @param afterReads runs whenever reads were answered
  SnapshotReads(Layers layers, long shortSteps, Runnable afterReads) {
    this.layers = layers;
    this.afterReads = afterReads;
    this.stepsPerPrice = Math.max(1, shortSteps / MAX_BATCH);
    var readers = layers.readers();
    var scans = new Lane(readers.scans(), 1, Long.MAX_VALUE, null);
    var pages = new Lane(List.of(readers.pages()), MAX_BATCH, PAGE_FACTOR * shortSteps, scans);
    this.lookups = new Lane(readers.lookups(), MAX_BATCH, shortSteps, pages);
    this.background = new Lane(List.of(readers.background()), 1, Long.MAX_VALUE, null);
  }

  /// Runs a read, and passes the result back on the loop.
  ///
  /// @param work has no side effects, because it may be aborted and run again
  /// @param otherwise the result of an abandoned read
  <T> void submit(Function<StoreView, T> work, Requester requester, T otherwise, Consumer<T> then) {
    var read = new Read<>(work, then, requester, () -> then.accept(otherwise));
    layers.flusher().whenFlushed(() -> lookups.add(read));
  }

  /// Runs a query like any other read. The result is empty if the query is abandoned.
  <T> void submit(Query<T> query, Requester requester, Consumer<Optional<T>> then) {
    var read =
        new Read<T>(
            state -> query.answer(state.keys(), state.revisions().newest()),
            query::bytesOf,
            result -> then.accept(Optional.of(result)),
            requester,
            () -> then.accept(Optional.empty()));
    layers.flusher().whenFlushed(() -> lookups.add(read));
  }

  /// Runs a read exactly once, on the background reader, which is separate from the readers of
  /// keys.
  <T> void submitInBackground(Function<StoreView, T> work, Consumer<T> then) {
    layers
        .flusher()
        .whenFlushed(() -> background.add(new Read<>(work, then, () -> false, () -> {})));
  }

  /// Runs a further step of a long read, exactly once. The step sees only the changes that have
  /// been flushed to the engine.
  <T> void continueInBackground(Function<StoreView, T> work, Consumer<T> then) {
    background.add(new Read<>(work, then, () -> false, () -> {}));
  }

  /// A queue of reads that wait for the same workers, and that have the same limit on their work.
  private final class Lane {
    private final ArrayDeque<Worker> idle;
    private final int maxBatchSize;
    private final long steps;
    private final @Nullable Lane next;
    private final FairQueue<Read<?>> waiting = new FairQueue<>();

    /// The reads that were taken for a batch, but did not run because the batch ended early.
    private final ArrayDeque<Read<?>> due = new ArrayDeque<>();

    /// The maximum number of reads in the next batch. It shrinks while batches end early at their
    /// limits, because the reads that are left over move to [#due], where a new read cannot
    /// overtake them.
    private int batchSize;

    /// Whether this lane is behind: a batch has ended early at its limit, and reads have been
    /// waiting ever since. A batch may then do twice the usual work, because between batches the
    /// worker idles until the busy node loop has taken the answers.
    private boolean isBehind;

    /// Creates a lane that is served by the given workers.
    ///
    /// @param steps the work that a read may do
    /// @param next the lane for the reads that need more work; null if this lane has no limit
    Lane(List<Worker> workers, int batchSize, long steps, @Nullable Lane next) {
      this.next = next;
      this.idle = new ArrayDeque<>(workers);
      this.maxBatchSize = batchSize;
      this.batchSize = batchSize;
      this.steps = steps;
    }

    void add(Read<?> read) {
      waiting.add(read.requester.charge(), 1, read);
      readNext();
    }

    private void readNext() {
      var late = new ArrayList<Read<?>>(0);
      while (!idle.isEmpty() && !(waiting.isEmpty() && due.isEmpty())) {
        var reads = new ArrayList<Read<?>>();
        while (reads.size() < batchSize && !due.isEmpty()) {
          reads.add(due.removeFirst());
        }
        while (reads.size() < batchSize && !waiting.isEmpty()) {
          var turn = waiting.take();
          (turn.isLate() ? late : reads).add(turn.work());
        }
        if (reads.isEmpty()) {
          break;
        }
        var worker = idle.removeFirst();
        int shares = isBehind ? 2 : 1;
        layers
            .engine()
            .run(
                worker,
                from -> answers(from, reads, shares),
                done -> onAnswered(worker, reads, done));
      }
      late.forEach(read -> read.giveUp.run());
    }

    /// Runs a batch of reads in order, at least the first one, and returns their answers. A batch
    /// ends once it has done as much work as a single read may do, so that the fetches for
    /// commands, which use the same worker, do not wait long.
    ///
    /// @param shares the factor by which this batch may exceed the usual limits on work and on
    ///   bytes
    private List<Attempt> answers(Engine from, List<Read<?>> reads, int shares) {
      var answers = new ArrayList<Attempt>();
      try (var snapshot = from.snapshot()) {

        var limited = new LimitedView(snapshot);
        var state = layers.spans().view(limited);
        long bytes = 0;
        long done = 0;
        for (int i = 0;
            i < reads.size() && bytes / shares < MAX_BATCH_BYTES && done / shares < steps;
            i++) {
          limited.allow(steps, reads.get(i).requester::isCancelled);
          var answer = attempt(reads.get(i), state);
          long used = steps - limited.stepsLeft();
          long priceOfBytes = answer.bytes / (MAX_BATCH_BYTES / MAX_BATCH);
          answers.add(new Attempt(answer, Math.max(used / stepsPerPrice, priceOfBytes)));
          bytes += answer.bytes;
          done += used;
        }
      }
      return answers;
    }

    private Answer attempt(Read<?> read, StoreView state) {
      try {
        return read.requester.isCancelled() ? new Answer(0, read.giveUp) : read.answer(state);
      } catch (LimitedView.ExceededException e) {
        return new Answer(
            0, read.requester.isCancelled() ? read.giveUp : () -> requireNonNull(next).add(read));
      }
    }

    private void onAnswered(Worker worker, List<Read<?>> reads, List<Attempt> attempts) {
      idle.addFirst(worker);
      int done = attempts.size();
      isBehind = done < reads.size() || (isBehind && !(waiting.isEmpty() && due.isEmpty()));
      for (int i = 0; i < done; i++) {
        if (attempts.get(i).price > 1) {
          waiting.surcharge(reads.get(i).requester.charge(), attempts.get(i).price - 1);
        }
      }
      int wanted = done < reads.size() ? Math.max(MIN_BATCH, 2 * done) : 2 * batchSize;
      batchSize = Math.min(maxBatchSize, wanted);
      reads.subList(done, reads.size()).reversed().forEach(due::addFirst);
      readNext();
      attempts.forEach(attempt -> attempt.answer.handOver.run());
      afterReads.run();
    }
  }
}

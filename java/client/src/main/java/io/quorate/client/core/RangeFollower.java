package io.quorate.client.core;

import io.grpc.Status;
import io.quorate.api.KVGrpc;
import io.quorate.api.RangeRequest;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.mvcc.Event;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps a [RangeCopy] in step with the store, until its task is cancelled. It loads the range and
/// watches it. If the watch ends, it loads the range again.
///
/// A silent watch proves nothing, because its node may lag or be cut off. So the follower regularly
/// reads the store's revision with a linearizable read. Once the copy has reached that revision, it
/// has all writes that were completed before the read was sent.
public final class RangeFollower {

  /// Receives the events of a follower.
  public interface Listener {
    /// Called after the copy of the range has changed.
    ///
    /// @return a promise that completes when the listener can take further changes
    Promise<Done> onChanges(List<Event> changes);

    /// Called when the result of [#isCurrent] has changed.
    void onCurrent(boolean isCurrent);

    /// Called when loading or watching the range has failed. Only the first of consecutive failures
    /// is reported, and the follower keeps trying.
    void onFailure(CallError why);
  }

  private static final long RELOAD_PAUSE = Loop.SECOND / 2;

  /// The time after which a node that lags is asked again for the progress of the watch.
  private static final long PROGRESS_PAUSE = 10 * Loop.MILLISECOND;

  private static final int CHECKS_PER_MAX_AGE = 4;

  private static final CallError BEHIND =
      CallError.unavailable(
          Status.DEADLINE_EXCEEDED.withDescription(
              "the local view did not catch up in time: its listener is busy, or its node lags"));

  private static final CallError NOT_LOADED =
      CallError.unavailable(
          Status.DEADLINE_EXCEEDED.withDescription(
              "the local view has not loaded its keys yet; its listener is notified if a load"
                  + " fails"));

  private final Task life;
  private final RangeRequest range;
  private final long maxAge;
  private final boolean retriesFirstLoad;
  private final Listener listener;
  private final RangeCopy copy = new RangeCopy();
  private final Promise<Done> loaded = new Promise<>();

  /// The revision that each call of [#sync] waits for.
  private final Map<Promise<Done>, Long> awaited = new LinkedHashMap<>();

  /// The latest time for which the copy of the range is confirmed to be current: it has all writes
  /// that were completed before that time.
  private volatile @Nullable Instants confirmed;

  /// The [History] of the group from which the copy was loaded; null before the first load.
  private @Nullable History source;

  private @Nullable ResumingWatch watch;
  private Loop.Timer expiry = Loop.Timer.NONE;
  private Loop.Timer progressRetry = Loop.Timer.NONE;
  private long checkedEarlyRevision;
  private boolean isReportedCurrent;
  private boolean isFailing;

  private RangeFollower(
      Task life, RangeRequest range, long maxAge, boolean retriesFirstLoad, Listener listener) {
    this.life = life;
    this.range = range;
    this.maxAge = maxAge;
    this.retriesFirstLoad = retriesFirstLoad;
    this.listener = listener;
  }

  /// Begins a follower that ends if its first load fails.
  ///
  /// @param range has only its key and end
  /// @param maxAge in nanoseconds, see [#isCurrent]
  public static RangeFollower begin(Task task, RangeRequest range, long maxAge, Listener listener) {
    return new RangeFollower(task, range, maxAge, false, listener).start();
  }

  /// Begins a follower that retries its first load after a failure, as it does with any later load.
  /// Its copy is empty until a load succeeds.
  public static RangeFollower beginRetrying(
      Task task, RangeRequest range, long maxAge, Listener listener) {
    return new RangeFollower(task, range, maxAge, true, listener).start();
  }

  private RangeFollower start() {
    life.cancellation().handle(never -> {}, this::onEnd);
    new Round().load();
    loaded.handle(done -> checkLater(), why -> life.cancel(why));
    return this;
  }

  /// Completes after the first load. It fails if the follower ends before that.
  public Promise<Done> loaded() {
    return loaded;
  }

  public RangeCopy copy() {
    return copy;
  }

  /// Whether the copy has all writes that are older than the maximum age. Any thread may call this.
  public boolean isCurrent() {
    return timeLeft() > 0;
  }

  private long timeLeft() {
    var since = confirmed;
    return since == null ? 0 : maxAge - since.elapsedNanos(life.core().loop());
  }

  /// Completes when the copy has all writes that were completed before this call.
  public Promise<Done> sync(Task task) {
    return sync(
        task, () -> KeyValueCalls.revisionAfterCommits(task, range.getKey(), range.getRangeEnd()));
  }

  /// Confirms that the copy is current. It waits for the locks of transactions only after an early
  /// commit of this client, because that wait holds up the transactions of a busy range.
  private Promise<Done> check(Task task) {
    long early = task.group().history().earlyRevision();
    if (early != checkedEarlyRevision) {
      return sync(task)
          .map(done -> {
            checkedEarlyRevision = early;
            return done;
          });
    }
    // The probe reads a key of the range, because the user may have no right to read other keys.
    var probe = RangeRequest.newBuilder().setKey(range.getKey()).setCountOnly(true).build();
    return sync(
        task,
        () ->
            task.read(KVGrpc.getRangeMethod(), probe)
                .map(found -> found.getHeader().getRevision()));
  }

  /// @param newest sends a linearizable read, and returns its revision
  private Promise<Done> sync(Task task, Supplier<Promise<Long>> newest) {
    var sent = Instants.now(task.core().loop());
    var history = task.group().history();
    long known = isOfThisHistory() ? copy.revision() : 0;
    return newest
        .get()
        .then(revision -> {
          if (revision < known && history.equals(task.group().history())) {
            task.group().onRevisionFallen(revision, known);
          }
          return reach(task, revision);
        })
        .map(done -> {
          confirm(sent);
          return done;
        });
  }

  private boolean isOfThisHistory() {
    return life.group().history().equals(source);
  }

  private Promise<Done> reach(Task task, long revision) {
    Promise<Done> reached = task.promise(() -> loaded.hasEnded() ? BEHIND : NOT_LOADED);
    life.onCancel(reached, reached::fail);
    awaited.put(reached, revision);
    reached.whenEnded(() -> awaited.remove(reached));
    completeReached();
    requestProgress();
    return reached;
  }

  private void completeReached() {
    if (isOfThisHistory()) {
      long revision = copy.revision();
      awaited.keySet().stream()
          .filter(each -> awaited.getOrDefault(each, Long.MAX_VALUE) <= revision)
          .toList()
          .forEach(each -> each.complete(Done.DONE));
    }
  }

  /// Asks the watch for its progress while a sync waits, because writes to other keys raise the
  /// store's revision without an event.
  private void requestProgress() {
    progressRetry.cancel();
    if (watch != null && !awaited.isEmpty()) {
      watch.requestProgress();
    }
  }

  private void checkLater() {
    life.after(
        maxAge / CHECKS_PER_MAX_AGE, () -> check(life.restarted()).whenEnded(this::checkLater));
  }

  private void confirm(Instants time) {
    var loop = life.core().loop();
    var last = confirmed;
    if (last == null || time.elapsedNanos(loop) < last.elapsedNanos(loop)) {
      confirmed = time;
    }
    reportCurrent();
  }

  private void reportCurrent() {
    long left = timeLeft();
    boolean isCurrent = left > 0;
    expiry.cancel();
    if (isCurrent) {
      expiry = life.after(left, this::reportCurrent);
    }
    if (isCurrent != isReportedCurrent) {
      isReportedCurrent = isCurrent;
      listener.onCurrent(isCurrent);
    }
  }

  private void onEnd(CallError why) {
    confirmed = null;
    loaded.fail(why);
  }

  /// One load of the range, and the watch that follows that load.
  private final class Round implements ResumingWatch.Listener {
    private final Task round = life.child();
    private boolean isOver;

    void load() {
      var sent = Instants.now(life.core().loop());
      var history = life.group().history();
      history.onEnd(round.cancellation(), why -> endAndReload(Call.MIN_PAUSE));
      RangeLoad.begin(round, range)
          .handle(
              result -> onLoaded(result, history, sent),
              why -> onEnd(why, why.is(Status.Code.OUT_OF_RANGE)));
    }

    private void onLoaded(RangeLoad.Result result, History history, Instants sent) {
      if (!history.equals(source)) {
        source = history;
        history.onEnd(life.cancellation(), why -> onHistoryEnd());
      }
      var changes = copy.replace(result);
      var taken = changes.isEmpty() ? Promise.done() : listener.onChanges(changes);
      confirm(sent);
      completeReached();
      loaded.complete(Done.DONE);
      taken.whenEnded(() -> watchAfter(result.revision()));
    }

    private void watchAfter(long revision) {
      if (!round.isCancelled()) {
        var create =
            WatchCreateRequest.newBuilder()
                .setKey(range.getKey())
                .setRangeEnd(range.getRangeEnd())
                .setStartRevision(revision + 1);
        watch = ResumingWatch.begin(round.child().endless(), create.build(), this);
        requestProgress();
      }
    }

    @Override
    public void onBegin(long revision) {
      isFailing = false;
    }

    @Override
    public Promise<Done> onEvents(List<Event> events) {
      var taken = listener.onChanges(copy.apply(events));
      completeReached();
      return taken;
    }

    @Override
    public void onProgress(long revision) {
      copy.advanceTo(revision);
      completeReached();
      progressRetry.cancel();
      if (!awaited.isEmpty()) {
        progressRetry = round.after(PROGRESS_PAUSE, RangeFollower.this::requestProgress);
      }
    }

    @Override
    public void onEnd(CallError why, long oldest) {
      onEnd(why, oldest > 0);
    }

    private void onEnd(CallError why, boolean isCompacted) {
      if (!isCompacted && !isOver && !life.isCancelled()) {
        if (!loaded.hasEnded() && !retriesFirstLoad) {
          loaded.fail(why);
        } else if (!isFailing) {
          isFailing = true;
          listener.onFailure(why);
        }
      }
      endAndReload(isCompacted ? Call.MIN_PAUSE : RELOAD_PAUSE);
    }

    private void endAndReload(long pause) {
      if (!isOver) {
        isOver = true;
        watch = null;
        round.cancel();
        life.after(pause, () -> new Round().load());
      }
    }
  }

  /// Forgets the revisions that calls of [#sync] wait for, because the revisions of an ended
  /// [History] mean nothing. The next load satisfies all waiters.
  private void onHistoryEnd() {
    confirmed = null;
    awaited.replaceAll((promise, revision) -> 0L);
    reportCurrent();
  }
}

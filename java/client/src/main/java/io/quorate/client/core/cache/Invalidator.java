package io.quorate.client.core.cache;

import io.quorate.api.KVGrpc;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.mvcc.Event;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.Instants;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Promise;
import io.quorate.client.core.ResumingWatch;
import io.quorate.client.core.Task;
import io.quorate.client.core.recipes.Keys;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Removes local copies whose entries have changed. One watch reports the changes, so no copy is
/// older than the revision that this watch has reached.
///
/// A silent watch proves nothing, because its node may lag or be cut off. So the invalidator
/// regularly reads the store's revision with a linearizable read. Once the watch has reached that
/// revision, the copies reflect all writes that were completed before the read was sent.
final class Invalidator<V> {
  private static final int CHECKS_PER_MAX_AGE = 4;
  private static final long RESTART_PAUSE = Loop.SECOND / 2;

  /// The time after which a node that lags is asked again for the progress of the watch.
  private static final long PROGRESS_PAUSE = 10 * Loop.MILLISECOND;

  /// A confirmation that the local copies reflect all writes that were completed before the given
  /// time.
  private record Confirmation(Loop loop, Instants time) {}

  /// A read from a node that is in flight. The watch may report a change of the key before the
  /// read's answer arrives.
  private static final class OpenRead {
    /// The lowest revision at which the read's answer may be kept as a local copy.
    long oldestUsable;

    OpenRead(long oldestUsable) {
      this.oldestUsable = oldestUsable;
    }
  }

  private final CacheKeys keys;
  private final LocalCopies<V> copies;
  private final long maxAge;
  private final Map<String, List<OpenRead>> openReads = new LinkedHashMap<>();
  private volatile @Nullable Confirmation confirmed;

  /// The running watch of the cache's entries; null while no watch has begun.
  private @Nullable Round watching;

  /// Creates an invalidator that does not watch yet.
  ///
  /// @param maxAge the maximum age of a local copy in nanoseconds; [Loop#FOREVER] if copies may
  ///   have any age
  Invalidator(CacheKeys keys, LocalCopies<V> copies, long maxAge) {
    this.keys = keys;
    this.copies = copies;
    this.maxAge = maxAge;
  }

  /// Watches the cache's entries for changes until the task is cancelled.
  void begin(Task life, Consumer<CallError> onFailure) {
    life.cancellation().whenEnded(this::forgetWatch);
    new Round(life, onFailure).begin();
  }

  /// Returns the local copy of a key if it is recent enough, and otherwise null. Any thread may
  /// call this method.
  @Nullable Reading<V> copy(String key) {
    // The age of the local copies is checked before the copy is fetched, because a confirmation
    // that the copies are current does not cover a copy that was fetched before it.
    return isCurrent() ? copies.use(key) : null;
  }

  private boolean isCurrent() {
    if (maxAge >= Loop.FOREVER) {
      return true;
    }
    var last = confirmed;
    return last != null && last.time.elapsedNanos(last.loop) < maxAge;
  }

  /// Keeps the result of a read that has just been sent as a local copy, provided that the watch
  /// will report the next change of the key.
  void keep(String key, Promise<Reading<V>> result) {
    if (watching == null) {
      return;
    }
    var read = new OpenRead(watching.reached);
    var ofKey = openReads.computeIfAbsent(key, each -> new ArrayList<>(1));
    ofKey.add(read);
    result.handle(
        reading -> {
          // Older local copies are discarded, so that no later lookup returns an older value than
          // this read.
          invalidate(key, reading.revision);
          if (reading.isHit() && reading.revision >= read.oldestUsable) {
            copies.add(reading);
          }
        },
        why -> {});
    result.whenEnded(() -> {
      ofKey.remove(read);
      if (ofKey.isEmpty()) {
        openReads.remove(key);
      }
    });
  }

  /// Discards the local copy of a key if it is older than `revision`. Reads of the key that are
  /// still in flight will not be kept as local copies either, if their answers are older than that
  /// revision.
  void invalidate(String key, long revision) {
    copies.removeBefore(key, revision);
    for (var read : openReads.getOrDefault(key, List.of())) {
      read.oldestUsable = Math.max(read.oldestUsable, revision);
    }
  }

  void invalidateAll() {
    copies.clear();
    openReads.keySet().forEach(key -> invalidate(key, Long.MAX_VALUE));
  }

  private void forgetWatch() {
    confirmed = null;
    watching = null;
    invalidateAll();
  }

  /// One watch of the cache's entries. If it ends, changes may have been missed, so the next watch
  /// begins without local copies.
  private final class Round implements ResumingWatch.Listener {
    private final Task life;
    private final Task round;
    private final Consumer<CallError> onFailure;
    private @Nullable ResumingWatch watch;

    /// The revision up to which all changes have been handled.
    private long reached;

    /// The revision that the watch must reach before the local copies are confirmed as current.
    private long awaited;

    private Promise<Done> caughtUp = Promise.done();

    Round(Task life, Consumer<CallError> onFailure) {
      this.life = life;
      this.round = life.child();
      this.onFailure = onFailure;
    }

    void begin() {
      var entries = keys.entries();
      var create = WatchCreateRequest.newBuilder().setKey(entries.key()).setRangeEnd(entries.end());
      watch = ResumingWatch.begin(round.endless(), create.build(), this);
    }

    @Override
    public void onBegin(long revision) {
      if (watching == null) {
        watching = this;
        reached = revision - 1;
        if (maxAge < Loop.FOREVER) {
          check();
        }
      }
    }

    @Override
    public Promise<Done> onEvents(List<Event> events) {
      for (var event : events) {
        invalidate(keys.keyOf(event.getKv().getKey()), event.getKv().getModRevision());
      }
      advanceTo(events.get(events.size() - 1).getKv().getModRevision());
      return Promise.done();
    }

    @Override
    public void onProgress(long revision) {
      advanceTo(revision);
      if (!caughtUp.hasEnded()) {
        round.after(PROGRESS_PAUSE, this::requestProgress);
      }
    }

    private void advanceTo(long revision) {
      reached = Math.max(reached, revision);
      if (reached >= awaited) {
        caughtUp.complete(Done.DONE);
      }
    }

    /// Asks the watch for its progress, because writes to other keys raise the store's revision
    /// without an event.
    private void requestProgress() {
      if (watch != null && !caughtUp.hasEnded()) {
        watch.requestProgress();
      }
    }

    private void check() {
      var loop = round.core().loop();
      var sent = new Confirmation(loop, Instants.now(loop));
      long known = reached;
      var probe = Keys.single(keys.entries().key()).range().setCountOnly(true).build();
      round
          .restarted()
          .read(KVGrpc.getRangeMethod(), probe)
          .handle(
              response -> {
                long revision = response.getHeader().getRevision();
                if (revision < known) {
                  restart(); // a lower revision shows that the data were replaced
                } else {
                  confirmAt(revision, sent);
                }
              },
              why -> checkLater());
    }

    private void confirmAt(long revision, Confirmation sent) {
      awaited = revision;
      caughtUp = new Promise<>();
      caughtUp.whenEnded(() -> {
        confirmed = sent;
        checkLater();
      });
      advanceTo(reached);
      requestProgress();
    }

    private void checkLater() {
      round.after(maxAge / CHECKS_PER_MAX_AGE, this::check);
    }

    @Override
    public void onEnd(CallError why, long oldest) {
      if (oldest == 0) {
        onFailure.accept(why);
      }
      restart();
    }

    private void restart() {
      round.cancel();
      forgetWatch();
      life.after(RESTART_PAUSE, () -> new Round(life, onFailure).begin());
    }
  }
}

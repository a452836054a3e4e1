package io.quorate.services.queue;

import com.google.protobuf.ByteString;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.base.Bytes;
import io.quorate.services.watch.EventSink;
import io.quorate.services.watch.WatchHub;
import io.quorate.services.watch.Watcher;
import io.quorate.store.etcd.watch.Event;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The keys of a queue by their age, kept up to date by a watch. All calls that wait in the queue
/// at this node share this copy, so a deletion makes no call read the queue again.
final class LiveQueue implements EventSink {
  /// The maximum number of keys of a queue that is kept in memory. A queue with more keys is not
  /// followed, because it would need too much memory.
  private static final int MAX_KEYS = 10_000;

  /// A call that waits in the queue, and is notified when the place of its key may have changed.
  interface Waiter {
    /// Called when the place of the waiter's key in the queue may have changed.
    void onChange();

    /// Called when this node stops keeping the queue up to date.
    void onEnd();
  }

  enum Place {
    /// The key's place is not known yet, because this copy of the queue has not reached the
    /// revision that created the key.
    UNKNOWN,
    MISSING,
    WAITING,
    /// The key is the first in the queue: the queue has no older key.
    FIRST
  }

  private record Aged(long created, Bytes key) implements Comparable<Aged> {
    private static final Comparator<Aged> ORDER =
        Comparator.comparingLong(Aged::created).thenComparing(Aged::key);

    @Override
    public int compareTo(Aged other) {
      return ORDER.compare(this, other);
    }
  }

  private final KeyRange range;
  private final WatchHub hub;
  private final Runnable onEnd;
  private final Map<Bytes, Long> created = new TreeMap<>();
  private final TreeSet<Aged> byAge = new TreeSet<>();

  /// The waiting calls, by the create revisions of their keys.
  private final TreeMap<Long, Set<Waiter>> waiters = new TreeMap<>();

  /// The revision at which the queue's keys were read from the store; 0 until they are read.
  private long revision;

  private @Nullable Watcher watcher;
  private boolean isOver;
  private boolean isUsed;

  /// Creates an empty copy of the queue in a range, which [#begin] fills.
  ///
  /// @param onEnd is called when the queue is no longer followed
  LiveQueue(KeyRange range, WatchHub hub, Runnable onEnd) {
    this.range = range;
    this.hub = hub;
    this.onEnd = onEnd;
  }

  /// Reads the keys of the queue, and keeps them up to date with a watch from then on.
  void begin(LocalCalls calls) {
    var all =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFrom(range.from().asByteBuffer()))
            .setRangeEnd(
                range.to() == null
                    ? ByteString.copyFrom(new byte[1])
                    : ByteString.copyFrom(range.to().asByteBuffer()))
            .setSerializable(true)
            .setKeysOnly(true)
            .setLimit(MAX_KEYS);
    calls.range(all.build(), _ -> end(), this::onRead);
  }

  private void onRead(RangeResponse read) {
    if (isOver) {
      return;
    } else if (read.getMore()) {
      end();
      return;
    }
    for (var each : read.getKvsList()) {
      add(Bytes.of(each.getKey().toByteArray()), each.getCreateRevision());
    }
    revision = read.getHeader().getRevision();
    watcher = hub.watch(new Watcher.Filter(range, true, true, false), revision + 1, this);
    tellAll(Waiter::onChange);
  }

  private void add(Bytes key, long revision) {
    if (created.put(key, revision) == null) {
      byAge.add(new Aged(revision, key));
    }
  }

  /// Returns the revision of the store that this copy of the queue reflects, once the queue's keys
  /// have been read.
  long revision() {
    return revision;
  }

  Place placeOf(Bytes key, long since) {
    if (revision < since) {
      return Place.UNKNOWN;
    } else if (!Long.valueOf(since).equals(created.get(key))) {
      return Place.MISSING;
    }
    return byAge.first().created < since ? Place.WAITING : Place.FIRST;
  }

  /// Registers a call that waits in the queue.
  ///
  /// @param since the create revision of the key for which the call waits
  void join(long since, Waiter waiter) {
    isUsed = true;
    waiters.computeIfAbsent(since, _ -> new LinkedHashSet<>()).add(waiter);
  }

  void leave(long since, Waiter waiter) {
    var same = waiters.get(since);
    if (same != null && same.remove(waiter) && same.isEmpty()) {
      waiters.remove(since);
    }
  }

  /// Stops keeping this copy of the queue up to date, unless a call has waited in the queue since
  /// the previous call of this method.
  void endIfUnused() {
    if (!isUsed && waiters.isEmpty()) {
      end();
    }
    isUsed = false;
  }

  private void end() {
    if (isOver) {
      return;
    }
    isOver = true;
    if (watcher != null) {
      hub.close(watcher);
    }
    onEnd.run();
    tellAll(Waiter::onEnd);
  }

  /// Notifies all waiters. It iterates over copies, because a waiter may leave the queue meanwhile.
  private void tellAll(Consumer<Waiter> what) {
    List.copyOf(waiters.values()).forEach(each -> List.copyOf(each).forEach(what));
  }

  // The methods below apply watch events to the keys of the queue.

  @Override
  public boolean isReady() {
    return true;
  }

  @Override
  public void onEvents(Watcher its, List<Event> events, long storeRevision) {
    var concerned = new LinkedHashSet<Waiter>();
    for (var event : events) {
      if (event.isDelete()) {
        var since = created.remove(event.key());
        if (since != null) {
          byAge.remove(new Aged(since, event.key()));
          concerned.addAll(waiters.getOrDefault(since, Collections.emptySet()));
        }
      } else {
        add(event.key().compact(), event.createRevision());
      }
    }
    long before = revision;
    revision = events.getLast().revision();
    if (created.size() > MAX_KEYS) {
      end();
      return;
    }
    long oldest = byAge.isEmpty() ? revision : byAge.first().created;
    waiters.headMap(oldest, true).values().forEach(concerned::addAll);
    waiters.subMap(before, false, revision, true).values().forEach(concerned::addAll);
    concerned.forEach(Waiter::onChange);
  }

  @Override
  public void onCompacted(Watcher its, long compacted) {
    end();
  }
}

package io.quorate.services.watch;

import io.quorate.base.Bytes;
import io.quorate.store.watch.Event;
import io.quorate.store.watch.History;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the missed events of several watchers in one pass over the history.
///
/// Both a pass and the batch of each watcher are bounded. Batches contain whole revisions. Runs on
/// the reader.
///
/// A revision may have millions of events. They are packed, and watchers for whose events there is
/// no room are left to later passes.
final class Replay {
  /// Maximum number of revisions in a watcher's batch (etcd-129).
  private static final int MAX_REVISIONS_PER_BATCH = 1_000;

  /// A batch is full when its events have this size. The last revision may exceed it.
  private static final long MAX_BATCH_BYTES = 256 << 10;

  /// The same limit for all batches of a pass.
  private static final long MAX_TOTAL_BYTES = 4 << 20;

  /// Once a watcher has got previous values of this size, its further events of that revision have
  /// none.
  private static final long MAX_PREVIOUS_BYTES = 16 << 20;

  /// Maximum number of changes in a pass.
  private static final int MAX_CHANGES = 100_000;

  /// Further events of a revision are packed.
  private static final int MAX_UNPACKED_EVENTS = 1_000;

  /// The events for one watcher.
  static final class Batch {
    final Watcher watcher;

    /// The next revision for the watcher after this batch.
    long next;

    /// Whether the events of the revision `next` can never be sent.
    boolean isTooLarge;

    private final List<Event> events = new ArrayList<>();

    /// These events and the packed ones; null if none is packed.
    private @Nullable EventList packed;

    /// The number of events before the last revision.
    private int earlierEvents;

    /// Whether the last revision was dropped for lack of room.
    private boolean isCut;

    private int revisions;
    private long lastRevision;
    private long bytes;

    /// The size of the previous values in the last revision.
    private long previousBytes;

    private Batch(Watcher watcher) {
      this.watcher = watcher;
      this.next = watcher.next;
    }

    private boolean isFull() {
      return revisions >= MAX_REVISIONS_PER_BATCH
          || bytes >= MAX_BATCH_BYTES
          || packed != null
          || isCut;
    }

    private long packedBytes() {
      return packed == null ? 0 : packed.packedBytes();
    }

    private boolean wantsPrevious(long revision) {
      return watcher.filter().withPrevious()
          && (revision > lastRevision || previousBytes < MAX_PREVIOUS_BYTES);
    }

    /// @param mustPack whether the pass has too many bytes in unpacked events
    private void add(Event event, Bytes encoded, boolean mustPack) {
      if (event.revision() > lastRevision) {
        lastRevision = event.revision();
        revisions++;
        previousBytes = 0;
        earlierEvents = events.size();
      }
      if (packed == null && (mustPack || events.size() - earlierEvents >= MAX_UNPACKED_EVENTS)) {
        packed = new EventList(events, lastRevision);
      }
      if (packed == null) {
        events.add(event);
      } else {
        packed.pack(encoded);
      }
      previousBytes += event.previousValueBytes();
      bytes += encoded.length();
    }

    /// Drops the events of the last revision, with which the watcher continues.
    private void cut() {
      events.subList(earlierEvents, events.size()).clear();
      packed = null;
      isCut = true;
      next = lastRevision;
    }

    /// All events, in order.
    List<Event> events() {
      return packed == null ? events : packed;
    }
  }

  private final List<Batch> batches = new ArrayList<>();
  private final KeyIndex<Batch> index = new KeyIndex<>();
  private final long maxPackedBytes;
  private long compacted = -1;
  private long bytes;

  /// The size of the events that batches have got. Each counts once.
  private long made;

  /// The size of the packed events of the current revision.
  private long packedBytes;

  /// @param watchers unsynced watchers, at least one
  /// @param maxPackedBytes the limit for the packed events of one revision
  Replay(List<Watcher> watchers, long maxPackedBytes) {
    this.maxPackedBytes = maxPackedBytes;
    for (var watcher : watchers) {
      var part = new Batch(watcher);
      batches.add(part);
      index.add(watcher.filter().keys(), part);
    }
  }

  /// The lowest next revision of all watchers.
  long from() {
    return batches.stream().mapToLong(part -> part.next).min().orElseThrow();
  }

  List<Batch> batches() {
    return batches;
  }

  /// The compacted revision.
  long compacted() {
    return compacted;
  }

  /// Reads the history from [#from()] on.
  Replay read(History history) {
    compacted = history.compacted();
    var full = new ArrayList<Batch>();
    long last = 0;
    int looked = 0;
    while (history.next()) {
      if (history.revision() > last) {
        // Only between two revisions, because a batch never ends within one.
        full.forEach(part -> index.remove(part.watcher.filter().keys(), part));
        full.clear();
        if (looked >= MAX_CHANGES || bytes >= MAX_TOTAL_BYTES || index.isEmpty()) {
          advance(last);
          return this;
        }
        last = history.revision();
        packedBytes = 0;
      }
      looked++;
      addEvents(history, full);
    }
    advance(history.newest());
    return this;
  }

  /// Watchers whose batches are not full have all events up to a revision.
  private void advance(long revision) {
    for (var part : batches) {
      if (part.isCut) {
        continue;
      }
      part.next = part.isFull() ? part.lastRevision + 1 : Math.max(part.next, revision + 1);
    }
  }

  private void addEvents(History history, List<Batch> full) {
    var change = new Change(history);
    index.forEach(
        history.key(),
        part -> {
          if (change.revision < part.next || part.isCut) {
            return;
          }
          if (part.watcher.matches(change.event(false))) {
            boolean was = part.isFull();
            add(part, change.take(part.wantsPrevious(change.revision)));
            if (!was && part.isFull()) {
              full.add(part);
            }
          }
        });
  }

  private void add(Batch part, Event event) {
    var encoded = event.encoded(part.watcher.filter().withPrevious());
    packedBytes -= part.packedBytes();
    part.add(event, encoded, made >= MAX_TOTAL_BYTES);
    bytes += encoded.length();
    if (packedBytes + part.packedBytes() > maxPackedBytes) {
      // The last watcher that remains has all the room. So each pass completes or ends a watch.
      part.isTooLarge = part.packedBytes() > maxPackedBytes;
      part.cut();
    }
    packedBytes += part.packedBytes();
  }

  /// A change whose events are created when a watcher first needs them.
  private final class Change {
    private final History history;
    private final long revision;
    private @Nullable Event alone;
    private @Nullable Event withPrevious;
    private int counted;

    Change(History history) {
      this.history = history;
      this.revision = history.revision();
    }

    Event event(boolean previousToo) {
      if (previousToo) {
        withPrevious = withPrevious == null ? history.event(true) : withPrevious;
        return withPrevious;
      }
      alone = alone == null ? history.event(false) : alone;
      return alone;
    }

    /// The event for a batch.
    Event take(boolean previousToo) {
      var event = event(previousToo);
      made += Math.max(0, event.size() - counted);
      counted = Math.max(counted, event.size());
      return event;
    }
  }
}

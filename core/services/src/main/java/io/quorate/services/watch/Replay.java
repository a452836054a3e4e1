package io.quorate.services.watch;

import io.quorate.store.etcd.watch.Event;
import io.quorate.store.etcd.watch.HeldHistory;
import io.quorate.store.etcd.watch.History;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the missed events of several watchers in one pass over the history.
///
/// Both a pass and the batch of each watcher are bounded. Batches contain whole revisions. The pass
/// runs on the reader thread.
///
/// A revision may have millions of events. It is read in steps, and its events are packed once for
/// all watchers. Watchers for whose events there is no room are left to later passes.
final class Replay implements HeldHistory.Walk {
  /// Maximum number of revisions in a watcher's batch (etcd-129).
  private static final int MAX_REVISIONS_PER_BATCH = 1_000;

  /// A batch is full when its events have this size. The last revision may exceed it.
  private static final long MAX_BATCH_BYTES = 256 << 10;

  /// The limit on the total size of the events in all batches of one pass over the history.
  private static final long MAX_TOTAL_BYTES = 4 << 20;

  /// The limit on the total size of the previous values that a watcher gets for one revision. Its
  /// further events of that revision carry no previous value.
  private static final long MAX_PREVIOUS_BYTES = 16 << 20;

  /// The maximum number of changes that one pass over the history looks at.
  private static final int MAX_CHANGES = 100_000;

  /// The maximum number of unpacked events of one revision. Further ones are packed.
  private static final int MAX_UNPACKED_EVENTS = 1_000;

  /// The number of changes of one revision after which one step of reading the history ends. A
  /// replay in [Lane#SHORT] gets no further step.
  private static final int STEP_CHANGES = 2_000;

  /// The memory limit for the packed events of one revision, in all lanes except [Lane#LARGE].
  private static final long SMALL_PACKED_BYTES = 1 << 20;

  /// The events for one watcher.
  static final class Batch {
    final Watcher watcher;

    /// The revision at which the watcher continues after it has received this batch.
    long next;

    /// The [Lane] that a replay of the revision `next` is known to need.
    Lane lane = Lane.SHORT;

    /// Whether the events of the revision `next` are too large to be ever sent.
    boolean isTooLarge;

    private final List<Event> events = new ArrayList<>();

    /// The list that joins the batch's unpacked events and its packed ones; null if no event is
    /// packed.
    private @Nullable EventList packed;

    /// The number of events in this watcher's batch that belong to revisions before the batch's
    /// last revision.
    private int earlierEvents;

    /// Whether the events of the batch's last revision were dropped for lack of memory or time.
    private boolean isCut;

    private int revisions;
    private long lastRevision;
    private long bytes;

    /// The total size of the previous values that this batch's events of its last revision carry.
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

    private boolean wantsPrevious(long revision) {
      return watcher.filter().withPrevious()
          && (revision > lastRevision || previousBytes < MAX_PREVIOUS_BYTES);
    }

    /// Prepares the batch for an event of the given revision. If the revision is new to the batch,
    /// it becomes the batch's last revision, and counts toward the limit on revisions.
    private void enter(long revision) {
      if (revision > lastRevision) {
        lastRevision = revision;
        revisions++;
        previousBytes = 0;
        earlierEvents = events.size();
      }
    }

    /// Drops the events of the given revision from this batch. The watcher gets that revision in
    /// another pass over the history, in the lane `needed`.
    private void cut(long revision, Lane needed) {
      enter(revision);
      events.subList(earlierEvents, events.size()).clear();
      packed = null;
      isCut = true;
      next = revision;
      lane = needed;
    }

    /// Returns the total size of the events in this watcher's batch.
    long bytes() {
      return bytes;
    }

    /// Returns all events of the batch, packed or not, in order.
    List<Event> events() {
      return packed == null ? events : packed;
    }
  }

  private final List<Batch> batches = new ArrayList<>();
  private final KeyIndex<Batch> index = new KeyIndex<>();
  private final Lane lane;
  private final long maxPackedBytes;

  /// The watchers' batches that have become full during the revision that is being read.
  private final List<Batch> full = new ArrayList<>();

  /// Packs the events of the revision that is being read. Each revision gets a new packer.
  private EventPacker packer = new EventPacker();

  /// The number of batches (one for each watcher) that still accept further events in this pass.
  private int open;

  private long compacted = -1;
  private long current;
  private long looked;
  private long bytes;

  /// The total size of the events that the batches have got. An event that several batches share
  /// counts once.
  private long made;

  /// Creates one pass over the history for several watchers.
  ///
  /// @param watchers unsynced watchers, at least one
  /// @param maxPackedBytes the limit for the packed events of one revision
  Replay(List<Watcher> watchers, Lane lane, long maxPackedBytes) {
    this.lane = lane;
    this.maxPackedBytes = maxPackedBytes;
    this.open = watchers.size();
    for (var watcher : watchers) {
      var part = new Batch(watcher);
      batches.add(part);
      index.add(watcher.filter().keys(), part);
    }
  }

  /// Returns the revision at which this pass begins to read the history: the lowest revision at
  /// which one of its watchers continues.
  @Override
  public long from() {
    return batches.stream().mapToLong(part -> part.next).min().orElseThrow();
  }

  @Override
  public boolean isAbandoned() {
    return batches.stream().allMatch(part -> part.watcher.state == Watcher.State.CLOSED);
  }

  List<Batch> batches() {
    return batches;
  }

  /// The compacted revision of the history that this pass has read.
  long compacted() {
    return compacted;
  }

  @Override
  public boolean step(History history) {
    compacted = history.compacted();
    int ofRevision = 0;
    while (history.next()) {
      if (history.revision() > current) {
        // The limits on the sizes of the batches and of the pass are checked only between two
        // revisions, because a batch never ends within a revision.
        closeFullBatches();
        if (looked >= MAX_CHANGES || bytes >= MAX_TOTAL_BYTES || open == 0) {
          advance(current);
          return false;
        }
        current = history.revision();
        packer = new EventPacker();
        ofRevision = 0;
      }
      looked++;
      addEvents(history);
      if (open == 0) {
        advance(current);
        return false;
      } else if (++ofRevision == STEP_CHANGES) {
        if (lane == Lane.SHORT) {
          giveUpRevision();
        }
        return lane != Lane.SHORT;
      }
    }
    advance(history.newest());
    return false;
  }

  private void closeFullBatches() {
    for (var part : full) {
      index.remove(part.watcher.filter().keys(), part);
      open -= part.isCut ? 0 : 1;
    }
    full.clear();
  }

  /// Ends this pass over the history just before the current revision, because that revision has
  /// too many changes for this [Lane].
  private void giveUpRevision() {
    for (var part : batches) {
      boolean isDone = part.isCut || (part.isFull() && part.lastRevision < current);
      if (!isDone && part.next <= current) {
        part.cut(current, Lane.LONG);
      }
    }
    advance(current - 1);
  }

  /// Moves the batches' `next` past a revision that the pass has read completely. A full batch
  /// moves only past its own last revision, and a batch that was cut stays as it is.
  private void advance(long revision) {
    for (var part : batches) {
      if (part.isCut) {
        continue;
      }
      part.next = part.isFull() ? part.lastRevision + 1 : Math.max(part.next, revision + 1);
    }
  }

  private void addEvents(History history) {
    var change = new Change(history);
    index.forEach(
        history.key(),
        part -> {
          if (change.revision < part.next || part.isCut) {
            return;
          }
          if (part.watcher.matches(change.event(false))) {
            boolean was = part.isFull();
            add(part, change);
            if (!was && part.isFull()) {
              full.add(part);
            }
          }
        });
  }

  private void add(Batch part, Change change) {
    boolean previousToo = part.wantsPrevious(change.revision);
    var event = change.take(previousToo);
    int length = event.encoded(previousToo).length();
    part.enter(change.revision);
    part.previousBytes += event.previousValueBytes();
    part.bytes += length;
    bytes += length;
    if (part.packed == null
        && (made >= MAX_TOTAL_BYTES
            || part.events.size() - part.earlierEvents >= MAX_UNPACKED_EVENTS)) {
      part.packed = new EventList(part.events, change.revision);
    }
    var list = part.packed;
    if (list == null) {
      part.events.add(event);
      return;
    }
    packer.pack(looked, event, previousToo, list);
    part.isTooLarge = list.packedBytes() > maxPackedBytes;
    if (part.isTooLarge || lacksRoom()) {
      packer.drop(list);
      part.cut(change.revision, Lane.LARGE);
      open--;
    }
  }

  /// Whether the encoded events in the [EventPacker] exceed their memory limit. In [Lane#LARGE],
  /// this is never true for the last remaining watcher. So each pass in that lane makes progress:
  /// it either completes the revision for a watcher, or ends a watch.
  private boolean lacksRoom() {
    return lane == Lane.LARGE
        ? packer.bytes() > maxPackedBytes && packer.lists() > 1
        : packer.bytes() > Math.min(SMALL_PACKED_BYTES, maxPackedBytes);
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

    /// Returns the event of this change for a watcher's batch, and counts its size once, however
    /// many batches take it.
    Event take(boolean previousToo) {
      var event = event(previousToo);
      made += Math.max(0, event.size() - counted);
      counted = Math.max(counted, event.size());
      return event;
    }
  }
}

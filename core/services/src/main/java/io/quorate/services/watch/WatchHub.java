package io.quorate.services.watch;

import static io.quorate.base.InvariantException.require;
import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.base.accounts.Prices;
import io.quorate.store.KeyView;
import io.quorate.store.etcd.watch.Event;
import io.quorate.store.etcd.watch.WriteEvent;
import io.quorate.store.etcd.watch.WriteObserver;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/// Sends each change to the watchers of its key, exactly once and in order.
///
/// A *synced* watcher gets the changes of a turn of the node loop at the end of that turn, or
/// together with later ones if its client has to wait for its share of the loop's time. A watcher
/// that starts at an old revision, or whose client does not keep up, is *unsynced*: only its next
/// revision is stored, and the missed events are replayed from the history as fast as the client
/// reads. During a short replay, new changes are recorded, so that the watcher can become synced
/// without a gap.
///
/// A hub is used only on the node's loop.
public final class WatchHub {
  /// The maximum number of keys that a write may change for its events to be sent directly. The
  /// watchers of a larger write read it from the history. The same applies to a write with more
  /// than [#MAX_PENDING_BYTES].
  private static final int MAX_KEYS_PER_WRITE = 1_000;

  /// Maximum size of the changes that wait for the end of the turn, and of those recorded during a
  /// replay.
  private static final long MAX_PENDING_BYTES = 4 << 20;

  /// Estimated heap overhead of an event, rather too high.
  private static final int EVENT_OVERHEAD_BYTES = 100;

  /// The heap use of a watcher's reference to an event. The watchers of a change share one event.
  private static final int REFERENCE_BYTES = 8;

  /// The lower bound of the limit on the size of one revision's events for a watcher. It leaves
  /// room for the keys in addition to the most previous values that a watcher gets for one
  /// revision. A heap of 128 MiB holds these events three times: packed, as a response, and in an
  /// earlier response that is not read yet.
  private static final long MIN_REVISION_BYTES = 24 << 20;

  /// The maximum number of events that one write may give all its watchers together for them to be
  /// sent directly. Beyond it, the watchers read the write from the history.
  private static final int MAX_EVENTS_PER_WRITE = 200_000;

  private final KeyView store;
  private final long maxRevisionBytes;

  private final KeyIndex<Watcher> synced = new KeyIndex<>();
  private final Set<Watcher> all = new LinkedHashSet<>();

  /// The watchers with pending events. `due` has those whose events are being sent now, and
  /// `touched` those that follow once `due` is empty.
  private final ArrayDeque<Watcher> due = new ArrayDeque<>();

  private final List<Watcher> touched = new ArrayList<>();
  private boolean isWaitingForTurn;

  private final List<Watcher> found = new ArrayList<>();

  private final Map<Lane, ReplayQueue> queues = new EnumMap<>(Lane.class);
  private final HistoryKeeper keeper;
  private final Recording recording = new Recording();

  /// Number of watchers that request previous values.
  private int withPrevious;

  /// The revision up to which all events were sent to the synced watchers, or wait for the end of
  /// the loop's turn.
  private long complete;

  private long pendingBytes;

  private final Runnable onTurn = this::onTurn;
  private Runnable whileWatched = () -> {};
  private int unsynced;
  private long sentEvents;

  /// Creates the hub for the watchers of one store.
  ///
  /// @param store the store to observe
  /// @param turns limits the expensive replays; shared by all hubs of the node
  public WatchHub(KeyView store, ReplayTurns turns) {
    this(store, turns, Math.max(MIN_REVISION_BYTES, store.reads().responseBytes()));
  }

  /// Creates a hub with an explicit limit on the events of one revision.
  ///
  /// @param maxRevisionBytes a watch ends at a revision whose events for that watcher exceed this
  ///   size
  WatchHub(KeyView store, ReplayTurns turns, long maxRevisionBytes) {
    this.maxRevisionBytes = maxRevisionBytes;
    this.store = store;
    this.complete = store.revision();
    this.keeper = new HistoryKeeper(store, turns.timers());
    for (var lane : Lane.values()) {
      queues.put(lane, new ReplayQueue(lane, turns, this::begin));
    }
    store.observe(new Observer());
  }

  /// Sets the action that runs whenever a watcher is added, and at each [#flush()] while the hub
  /// has any watcher.
  public void whileWatched(Runnable action) {
    whileWatched = action;
  }

  /// Adds a watcher.
  ///
  /// @param from the first revision of interest, which may be an old or a future one; 0: the next
  ///   one
  public Watcher watch(Watcher.Filter filter, long from, EventSink sink) {
    var watcher = new Watcher(filter, from, from == 0 ? complete + 1 : from, sink);
    all.add(watcher);
    whileWatched.run();

    withPrevious += filter.withPrevious() ? 1 : 0;
    unsynced++;
    if (watcher.next > complete) {
      sync(watcher);
    } else {
      enqueue(watcher);
      replay();
    }
    return watcher;
  }

  /// Removes a watcher. Pending events are dropped.
  public void close(Watcher watcher) {
    if (!all.remove(watcher)) {
      return;
    }

    withPrevious -= watcher.filter().withPrevious() ? 1 : 0;
    if (watcher.state == Watcher.State.SYNCED) {
      synced.remove(watcher.filter().keys(), watcher);
    } else {
      unsynced--;
      queueOf(watcher).remove(watcher);
      keeper.remove(watcher);
    }
    watcher.state = Watcher.State.CLOSED;
  }

  /// Sends all pending events. Afterwards, synced watchers have got all events up to [#revision()].
  public void flush() {
    if (!all.isEmpty()) {
      whileWatched.run();
    }
    // The queue of watchers with pending events is checked anew in each iteration, because a sink
    // that gets events may close watchers and streams.
    while (hasDue()) {
      flushNext();
    }
    replay();
  }

  /// Sends the pending events of those watchers whose clients have their turn on the node loop now,
  /// and sends the remaining events later. So a write with many watchers does not hold up other
  /// callers.
  public void flushInTurns() {
    if (!all.isEmpty()) {
      whileWatched.run();
    }
    while (!isWaitingForTurn && hasDue()) {
      var next = due.getFirst();
      isWaitingForTurn = !next.sink().takeTurn(Prices.of(next.pendingBytes()), onTurn);

      if (!isWaitingForTurn) {
        flushNext();
      }
    }
    replay();
  }

  private void onTurn() {
    isWaitingForTurn = false;

    if (hasDue()) {
      flushNext();
    }
    flushInTurns();
  }

  private boolean hasDue() {
    if (due.isEmpty()) {
      due.addAll(touched);
      touched.clear();
      pendingBytes = 0;
    }
    return !due.isEmpty();
  }

  private void flushNext() {
    var watcher = due.removeFirst();
    long bytes = watcher.pendingBytes();
    var events = watcher.takePending();

    if (watcher.state == Watcher.State.SYNCED) {
      if (watcher.sink().isReady(bytes)) {
        watcher.next = events.getLast().revision() + 1;
        send(watcher, events, events.getLast().revision());
      } else {
        unsync(watcher, events.getFirst().revision());
      }
    }
  }

  private void flushPending() {
    if (!touched.isEmpty() || !due.isEmpty()) {
      flush();
    }
  }

  /// Resumes the given watchers, because their sink is ready for events again.
  public void onReady(Iterable<Watcher> itsWatchers) {
    flushPending();
    for (var watcher : itsWatchers) {
      if (watcher.state == Watcher.State.UNSYNCED && watcher.sink().isReady()) {
        var kept = queueOf(watcher).takeKept(watcher);
        if (kept == null) {
          enqueue(watcher);
        } else {
          deliverOrKeep(queueOf(watcher), kept);
        }
      }
    }
    replay();
  }

  /// The revision up to which synced watchers have got all events after [#flush()].
  public long revision() {
    return complete;
  }

  /// Whether a watcher has got all events up to [#revision()], and does not start after that
  /// revision.
  public boolean isSynced(Watcher watcher) {
    return watcher.state == Watcher.State.SYNCED
        && watcher.next <= complete + 1
        && watcher.from() <= complete;
  }

  // The methods below supply figures for the metrics.

  public int watchers() {
    return all.size();
  }

  /// The number of unsynced watchers.
  public int unsyncedWatchers() {
    return unsynced;
  }

  /// The number of sent events.
  public long sentEvents() {
    return sentEvents;
  }

  // The code below turns the store's writes into events for the synced watchers.

  private final class Observer implements WriteObserver {
    @Override
    public boolean needsPrevious(Bytes key) {
      if (withPrevious == 0) {
        return false;
      } else if (recording.isOn()) {
        return true;
      }
      find(key);
      boolean asked = found.stream().anyMatch(watcher -> watcher.filter().withPrevious());
      found.clear();
      return asked;
    }

    @Override
    public boolean needsPrevious() {
      return withPrevious > 0;
    }

    @Override
    public void onWrite(WriteEvent write) {
      require(
          write.revision() > complete,
          "watchers get revision %d after %d",
          write.revision(),
          complete);
      complete = write.revision();
      if (isLarge(write)) {
        readBack(write.revision(), write::mayChange);
      } else if (!synced.isEmpty() || recording.isOn()) {
        for (int i = 0; i < write.size(); i++) {
          onChange(write, i);
        }
        if (pendingBytes > MAX_PENDING_BYTES) {
          flush();
        }
      }
    }

    private boolean isLarge(WriteEvent write) {
      return !write.isComplete()
          || write.size() > MAX_KEYS_PER_WRITE
          || (withPrevious > 0 && write.previousSize() > MAX_PENDING_BYTES)
          || hasTooManyEvents(write);
    }

    private boolean hasTooManyEvents(WriteEvent write) {
      if (write.size() == 1 || (long) write.size() * all.size() <= MAX_EVENTS_PER_WRITE) {
        return false;
      }
      long events = 0;
      for (int i = 0; i < write.size() && events <= MAX_EVENTS_PER_WRITE; i++) {
        find(write.key(i));
        events += found.size();
        found.clear();
      }
      return events > MAX_EVENTS_PER_WRITE;
    }

    @Override
    public void beforeCompaction(long revision) {
      flushPending(); // sending the pending events first reveals which watchers fall behind
      keeper.beforeCompaction(revision);
    }

    @Override
    public void onReplace() {
      long seen = complete;
      complete = store.revision();
      readBack(seen + 1, keys -> true);
    }
  }

  private void onChange(WriteEvent write, int index) {
    var key = write.key(index);
    find(key);
    boolean previousToo = found.stream().anyMatch(watcher -> watcher.filter().withPrevious());
    if (found.isEmpty() && !recording.isOn()) {
      return;
    }
    var event = write.event(index, previousToo || (recording.isOn() && withPrevious > 0));
    long size = (long) EVENT_OVERHEAD_BYTES + event.size();
    recording.add(key, event, size);
    pendingBytes += found.isEmpty() ? 0 : size;
    for (var watcher : found) {
      if (watcher.next <= event.revision() && watcher.matches(event)) {
        pendingBytes += REFERENCE_BYTES;
        if (watcher.add(event)) {
          touched.add(watcher);
        }
      }
    }
    found.clear();
  }

  private void find(Bytes key) {
    synced.forEach(key, found::add);
  }

  private void send(Watcher watcher, List<Event> events, long revision) {
    sentEvents += events.size();
    watcher.sink().onEvents(watcher, events, revision);
  }

  // The methods below let unsynced watchers catch up by replaying the history.

  /// Records that the changes from a revision on are neither sent directly nor recorded for a
  /// replay that is under way. The watchers that these changes may concern read them from the
  /// history instead.
  private void readBack(long from, Predicate<KeyRange> concerns) {
    flush();
    var concerned = all.stream().filter(each -> concerns.test(each.filter().keys())).toList();
    for (var watcher : concerned) {
      watcher.readsBack = complete;
      if (watcher.state == Watcher.State.SYNCED) {
        unsync(watcher, from);
      }
    }
    replay();
  }

  private void unsync(Watcher watcher, long from) {
    synced.remove(watcher.filter().keys(), watcher);
    watcher.state = Watcher.State.UNSYNCED;
    watcher.next = Math.max(watcher.next, from);
    unsynced++;
    keeper.add(watcher);
    watcher.sink().onUnsynced(watcher);
    if (watcher.next > complete) {
      sync(watcher);
    } else {
      enqueue(watcher);
    }
  }

  private void sync(Watcher watcher) {
    watcher.state = Watcher.State.SYNCED;
    unsynced--;
    watcher.lane = Lane.SHORT;
    keeper.remove(watcher);
    synced.add(watcher.filter().keys(), watcher);
  }

  /// Queues a watcher for a replay if its client is ready. The caller starts the replays only when
  /// it has queued all its watchers, so that the watchers share replays.
  private void enqueue(Watcher watcher) {
    if (watcher.sink().isReady()) {
      queueOf(watcher).add(watcher);
    }
  }

  private ReplayQueue queueOf(Watcher watcher) {
    return requireNonNull(queues.get(watcher.lane));
  }

  private void replay() {
    if (unsynced > 0) {
      queues.values().forEach(ReplayQueue::beginIfDue);
    }
  }

  private void begin(ReplayQueue queue) {
    var watchers =
        queue.take((one, other) -> Objects.equals(keeper.historyOf(one), keeper.historyOf(other)));
    if (watchers.isEmpty()) {
      queue.end();
      return;
    }
    var held = keeper.historyOf(watchers.getFirst());
    var history = held != null ? held : store.reads().holdHistory();
    if (history == null) {
      keeper.clear(); // the store is gone, and its watches end with its services
      queue.end();
      return;
    }
    watchers.forEach(watcher -> watcher.state = Watcher.State.REPLAYING);
    if (queue.lane() == Lane.SHORT) {
      recording.begin();
    }
    var round = new Replay(watchers, queue.lane(), maxRevisionBytes);
    history.read(round, isComplete -> onReplayed(queue, round, isComplete));
    if (held == null) {
      history.release();
    }
  }

  private void onReplayed(ReplayQueue queue, Replay round, boolean isComplete) {
    // The changes that were recorded during the replay are also pending for the synced watchers.
    // They are sent to those watchers first, before the replayed watchers get them from the
    // recording.
    flush();
    for (var part : round.batches()) {
      var watcher = part.watcher;
      if (watcher.state != Watcher.State.REPLAYING) {
        continue; // the watcher was closed meanwhile
      }
      watcher.state = Watcher.State.UNSYNCED;
      if (isComplete) {
        onReplayed(queue, part, round.compacted());
      } else {
        enqueue(watcher);
      }
    }
    if (queue.lane() == Lane.SHORT) {
      recording.end();
    }
    // The replay queue is told only now that its replay has ended. Otherwise its next replay could
    // begin during the code above, and would run without a recording of the changes that are
    // applied meanwhile.
    queue.end();
    replay();
  }

  private void onReplayed(ReplayQueue queue, Replay.Batch part, long compacted) {
    var watcher = part.watcher;
    if (watcher.next < compacted) {
      close(watcher);
      watcher.sink().onCompacted(watcher, compacted);
    } else {
      deliverOrKeep(queue, part);
    }
  }

  private void deliverOrKeep(ReplayQueue queue, Replay.Batch part) {
    if (part.watcher.sink().isReady(part.bytes())) {
      deliver(part);
    } else {
      queue.keep(part);
    }
  }

  private void deliver(Replay.Batch part) {
    var watcher = part.watcher;
    watcher.next = part.next;
    watcher.lane = part.lane;
    var events = part.events();
    if (!events.isEmpty()) {
      send(watcher, events, complete);
    }
    if (watcher.state != Watcher.State.UNSYNCED) {
      return; // the sink closed the watcher
    } else if (part.isTooLarge) {
      close(watcher);
      watcher.sink().onTooManyEvents(watcher, part.next);
    } else {
      continueFrom(watcher);
    }
  }

  private void continueFrom(Watcher watcher) {
    if (watcher.next <= complete
        && watcher.next > watcher.readsBack
        && recording.covers(watcher.next)) {
      var missed = recording.seenBy(watcher);
      watcher.next = complete + 1;
      if (!missed.isEmpty()) {
        send(watcher, missed, complete);
      }
    }
    if (watcher.state != Watcher.State.UNSYNCED) {
      return; // the sink closed the watcher
    } else if (watcher.next > complete) {
      sync(watcher);
    } else {
      enqueue(watcher);
    }
  }

  /// Records the changes that are applied during a replay in [Lane#SHORT], so that the replayed
  /// watchers can become synced without a gap.
  private final class Recording {
    private record Recorded(Bytes key, Event event) {}

    private final List<Recorded> events = new ArrayList<>();
    private long bytes;
    private boolean on;

    /// The revision from which on the recording has all applied changes.
    private long from;

    boolean isOn() {
      return on;
    }

    void begin() {
      on = true;
      from = complete + 1;
    }

    void end() {
      on = false;
      clear();
    }

    private void clear() {
      events.clear();
      bytes = 0;
    }

    void add(Bytes key, Event event, long size) {
      if (!on) {
        return;
      }
      events.add(new Recorded(key, event));
      bytes += size;
      if (bytes > MAX_PENDING_BYTES) {
        miss();
      }
    }

    /// Drops all changes that were recorded so far. From the next revision on, the recording has
    /// all applied changes again.
    void miss() {
      clear();
      from = complete + 1;
    }

    boolean covers(long revision) {
      return on && revision >= from;
    }

    List<Event> seenBy(Watcher watcher) {
      var seen = new ArrayList<Event>();
      for (var recorded : events) {
        var event = recorded.event;
        if (event.revision() >= watcher.next
            && watcher.filter().keys().contains(recorded.key)
            && watcher.matches(event)) {
          seen.add(event);
        }
      }
      return seen;
    }
  }
}

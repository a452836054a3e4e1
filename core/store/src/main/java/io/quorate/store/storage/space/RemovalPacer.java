package io.quorate.store.storage.space;

import io.quorate.base.Bytes;
import io.quorate.replica.ports.DiskRoom;
import io.quorate.replica.ports.DiskRoom.Purpose;
import io.quorate.replica.ports.Worker;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.engine.SharedEngine;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// Keeps the removal of old versions from filling a disk that has no room.
///
/// To remove an entry, an engine first writes a *marker* (a tombstone) with the entry's key. So the
/// removal of long keys at first takes as much space as the keys do. On a disk without room, the
/// removal therefore proceeds in *rounds*. When the markers have used up the disk space that is
/// granted to them, the removal pauses, and the engine rewrites the key range that the round has
/// touched. That frees both the markers and the entries.
public final class RemovalPacer {
  /// The keys of one step take at most the group's share of the space for markers, divided by this
  /// number.
  private static final int STEP_PART = 4;

  /// A round frees nothing while a long read keeps the old files. The removal then pauses until the
  /// space is free, at first for at most this many ticks. Each further round that frees nothing
  /// makes the pause four times as long, up to [#MAX_PAUSE_TICKS].
  private static final int MIN_PAUSE_TICKS = 4;

  private static final int MAX_PAUSE_TICKS = 64;

  /// The first and the last key that a round has removed.
  private record Span(Bytes first, Bytes last) {
    Span join(Span other) {
      return new Span(
          first.compareTo(other.first) <= 0 ? first : other.first,
          last.compareTo(other.last) >= 0 ? last : other.last);
    }
  }

  private final SharedEngine engine;
  private final Worker storage;
  private final DiskRoom disk;
  private final Map<Family, Span> spans = new EnumMap<>(Family.class);
  private final List<Runnable> waiters = new ArrayList<>();

  private long markerBytes;
  private long freeBeforeRound;

  /// The number of spans that the engine is rewriting.
  private int rewrites;

  private int pauseTicks = MIN_PAUSE_TICKS;
  private int ticksLeft;

  public RemovalPacer(SharedEngine engine, Worker storage, DiskRoom disk) {
    this.engine = engine;
    this.storage = storage;
    this.disk = disk;
  }

  /// The limit for the total length of the keys in the next step.
  public long stepBytes(long usual) {
    return disk.hasRoom() ? usual : Math.clamp(disk.shareOf(Purpose.MARKERS) / STEP_PART, 1, usual);
  }

  /// Runs a step at once, unless the removal pauses.
  public void whenReady(Runnable step) {
    if (ticksLeft == 0) {
      step.run();
    } else {
      waiters.add(step);
    }
  }

  /// A step has written its batch.
  public void onWritten(Batch batch) {
    if (disk.hasRoom()) {
      disk.charge(Purpose.MARKERS, 0);
      beginRound();
      return;
    }
    if (markerBytes == 0) {
      freeBeforeRound = disk.freeBytes();
    }
    batch.changes().stream().filter(change -> change.value() == null).forEach(this::add);
    if (!disk.charge(Purpose.MARKERS, markerBytes)) {
      ticksLeft = pauseTicks;
      List.copyOf(spans.values()).forEach(this::rewrite);
      beginRound();
    }
  }

  private void beginRound() {
    spans.clear();
    markerBytes = 0;
  }

  /// Counts the marker of a removal, and extends the span to rewrite. `REV` is not rewritten,
  /// because its keys are short, and may be scattered over all its files.
  private void add(Batch.Operation removal) {
    markerBytes += removal.key().length();
    if (removal.family() != Family.REV) {
      spans.merge(removal.family(), new Span(removal.key(), removal.key()), Span::join);
    }
  }

  /// Starts the rewrite of a span. A failure is treated like a rewrite that frees nothing: the
  /// pause grows.
  private void rewrite(Span span) {
    rewrites++;
    var end = span.last.concat(Bytes.of(new byte[1]));
    engine.run(
        storage,
        in -> {
          in.defragment(span.first, end, _ -> storage.run(() -> {}, () -> rewrites--));
          return in;
        },
        _ -> {});
  }

  /// Called about once a second.
  public void tick() {
    boolean hasFreed = disk.freeBytes() >= freeBeforeRound;
    if (ticksLeft > 0 && rewrites == 0 && (hasFreed || --ticksLeft == 0)) {
      pauseTicks = hasFreed ? MIN_PAUSE_TICKS : Math.min(4 * pauseTicks, MAX_PAUSE_TICKS);
      disk.charge(Purpose.MARKERS, 0);
      endPause();
    }
  }

  /// Whether steps are waiting, and the rounds cannot free any space: a round has freed nothing, or
  /// too little space is granted to the markers.
  public boolean isStarved() {
    return !waiters.isEmpty()
        && (pauseTicks > MIN_PAUSE_TICKS || disk.shareOf(Purpose.MARKERS) < STEP_PART);
  }

  /// Runs the steps that wait.
  public void endPause() {
    ticksLeft = 0;
    var due = List.copyOf(waiters);
    waiters.clear();
    due.forEach(Runnable::run);
  }
}

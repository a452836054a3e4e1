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
  /// On a disk that is short of room, the keys that one step removes may total at most `1 /
  /// STEP_PART` of the group's share of the space for tombstones.
  private static final int STEP_PART = 4;

  /// The initial limit on a pause of the removal, in ticks. A round of removals and its rewrite
  /// free nothing while a long read keeps the old files, and the removal then pauses until the
  /// space is free. Each further round that frees nothing makes the pause four times as long, up to
  /// [#MAX_PAUSE_TICKS].
  private static final int MIN_PAUSE_TICKS = 4;

  private static final int MAX_PAUSE_TICKS = 64;

  /// The first and the last key that were removed since the last rewrite. They bound the range that
  /// the engine rewrites next.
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

  /// The number of key ranges that the engine is currently rewriting.
  private int rewrites;

  private int pauseTicks = MIN_PAUSE_TICKS;
  private int ticksLeft;

  public RemovalPacer(SharedEngine engine, Worker storage, DiskRoom disk) {
    this.engine = engine;
    this.storage = storage;
    this.disk = disk;
  }

  /// Returns the limit for the total length of the keys that the next step removes. It is `usual`,
  /// unless the disk is short of room.
  public long stepBytes(long usual) {
    return disk.hasRoom() ? usual : Math.clamp(disk.shareOf(Purpose.MARKERS) / STEP_PART, 1, usual);
  }

  /// Runs a step of the removal at once or, if the removal is paused, when the pause ends.
  public void whenReady(Runnable step) {
    if (ticksLeft == 0) {
      step.run();
    } else {
      waiters.add(step);
    }
  }

  /// Handles a batch that a step of the removal has written. If the disk is short of room, the
  /// batch's tombstones are counted. Once the tombstones have used up their grant of space, the
  /// removal pauses and the rewrite begins.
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

  /// Counts the tombstone of one removed entry, and extends the key range that the engine will
  /// rewrite to free the space. The family `REV` is left out of that range, because its keys are
  /// short, and may be scattered over all its files.
  private void add(Batch.Operation removal) {
    markerBytes += removal.key().length();
    if (removal.family() != Family.REV) {
      spans.merge(removal.family(), new Span(removal.key(), removal.key()), Span::join);
    }
  }

  /// Starts the engine's rewrite of a key range. A failure is treated like a rewrite that frees
  /// nothing: the pause of the removal grows.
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

  /// Ends the pause of the removal once the rewrites are done, and either the space is free again
  /// or the pause has run out. This is called about once a second.
  public void tick() {
    boolean hasFreed = disk.freeBytes() >= freeBeforeRound;
    if (ticksLeft > 0 && rewrites == 0 && (hasFreed || --ticksLeft == 0)) {
      pauseTicks = hasFreed ? MIN_PAUSE_TICKS : Math.min(4 * pauseTicks, MAX_PAUSE_TICKS);
      disk.charge(Purpose.MARKERS, 0);
      endPause();
    }
  }

  /// Whether the removal of old versions is paused, but waiting cannot free any space. That is so
  /// if the engine's last rewrite has freed nothing, or if too little disk space is granted to the
  /// removal's tombstones.
  public boolean isStarved() {
    return !waiters.isEmpty()
        && (pauseTicks > MIN_PAUSE_TICKS || disk.shareOf(Purpose.MARKERS) < STEP_PART);
  }

  /// Ends the pause of the removal, and runs the steps that were waiting.
  public void endPause() {
    ticksLeft = 0;
    var due = List.copyOf(waiters);
    waiters.clear();
    due.forEach(Runnable::run);
  }
}

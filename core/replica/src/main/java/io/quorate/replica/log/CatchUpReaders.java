package io.quorate.replica.log;

import io.quorate.consensus.ReplicaId;
import io.quorate.journal.Journal;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/// Tracks which parts of this replica's journal are still needed by the replicas that catch up from
/// it.
///
/// A replica that has read an image continues with the entries after it. If the journal deleted
/// them in the meantime, the replica would have to begin again with a new image, and under load it
/// would never catch up.
///
/// A replica that reads much more slowly than the journal grows cannot catch up anyway. So there is
/// a limit on what the journal keeps for a replica in addition to its recent records. The limit is
/// twice the bytes that the replica has read of its image. For a replica without an image, it is
/// the size of what the replica lacked when it began to read.
public final class CatchUpReaders {
  /// A replica that is catching up is forgotten this long after its last request.
  private static final long TIMEOUT_NANOS = 10_000_000_000L;

  private static final class Reader {
    /// The index of the next entry that the replica which is catching up needs.
    long next;

    long maxBytes;
    long lastRequest;

    /// The time by which the replica's timeout is extended because an answer was larger than
    /// requested; see `AnswerSize.extraNanos`.
    long extraNanos;

    long expiresAt() {
      return lastRequest + TIMEOUT_NANOS + extraNanos;
    }
  }

  private final EntryIndex index;
  private final Journal journal;
  private final LongSupplier clock;
  private final Map<ReplicaId, Reader> readers = new TreeMap<>();

  /// Whether the journal has kept old segments for a replica that is catching up.
  private boolean isKeeping;

  public CatchUpReaders(EntryIndex index, Journal journal, LongSupplier clock) {
    this.index = index;
    this.journal = journal;
    this.clock = clock;
  }

  /// Notes that a replica which is catching up reads the journal's entries, starting at index
  /// `from`.
  public void onEntries(ReplicaId replica, long from) {
    var reader = readers.get(replica);
    if (reader == null) {
      reader = new Reader();
      reader.maxBytes = journal.bytesFrom(index.frameOf(from));
      readers.put(replica, reader);
    }
    reader.next = from;
    reader.lastRequest = clock.getAsLong();
  }

  /// Notes that a replica begins to read an image, so that the journal keeps the entries after that
  /// image.
  ///
  /// @param applied the last entry that the image contains
  public void onImage(ReplicaId replica, long applied) {
    var reader = new Reader();
    reader.next = applied + 1;
    // The limit on the journal bytes that are kept for this replica starts above zero. Each piece
    // of its image raises the limit, but the first pieces may take time.
    reader.maxBytes = journal.bytesFrom(journal.recentStart());
    reader.lastRequest = clock.getAsLong();
    readers.put(replica, reader);
  }

  /// Notes that a piece of an image was sent to a replica, which raises the limit on what the
  /// journal keeps for that replica.
  public void onPiece(ReplicaId replica, int bytes) {
    var reader = readers.get(replica);
    if (reader != null) {
      reader.maxBytes += 2L * bytes;
      reader.lastRequest = clock.getAsLong();
    }
  }

  /// Notes that an answer was sent to a replica, and extends that replica's timeout by
  /// `extraNanos`. See `AnswerSize.extraNanos`.
  public void onAnswer(ReplicaId replica, long extraNanos) {
    var reader = readers.get(replica);
    if (reader != null) {
      reader.extraNanos = extraNanos;
    }
  }

  /// Forgets a replica that has caught up.
  public void remove(ReplicaId replica) {
    readers.remove(replica);
  }

  /// The oldest frame that the journal has to keep for these replicas; `Long.MAX_VALUE` if there is
  /// none.
  long oldestFrame() {
    long oldest = Long.MAX_VALUE;
    long recent = journal.recentStart();
    for (var reader : readers.values()) {
      if (index.holds(reader.next)) {
        long frame = index.frameOf(reader.next);
        if (frame < recent
            && journal.bytesFrom(frame) - journal.bytesFrom(recent) <= reader.maxBytes) {
          oldest = Math.min(oldest, frame);
          isKeeping = true;
        }
      }
    }
    return oldest;
  }

  /// Forgets the replicas that have stopped sending catch-up requests.
  ///
  /// @return whether the journal has kept segments that no replica reads any more
  public boolean tick(long now) {
    readers.values().removeIf(reader -> now > reader.expiresAt());
    boolean releases = isKeeping && readers.isEmpty();
    isKeeping &= !releases;
    return releases;
  }

  /// Whether the journal keeps no entries for replicas that catch up. A replica whose image already
  /// includes the last entry needs nothing from the journal.
  public boolean isIdle() {
    return !isKeeping && readers.values().stream().allMatch(reader -> reader.next > index.last());
  }

  /// Forgets all replicas. This is needed when the local replica sleeps, because it then gets no
  /// ticks that would expire them.
  public void clear() {
    readers.clear();
  }

  public long nextDeadline() {
    long deadline = Long.MAX_VALUE;
    for (var reader : readers.values()) {
      deadline = Math.min(deadline, reader.expiresAt() + 1);
    }
    return deadline;
  }
}

package io.quorate.replica.log;

import static io.quorate.base.InvariantException.require;

import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Point;
import io.quorate.consensus.Protocol;
import io.quorate.journal.DamageException;
import io.quorate.journal.Journal;
import io.quorate.replica.era.EraConsensus;
import io.quorate.replica.era.Eras;
import io.quorate.replica.ports.StateMachine;
import java.util.List;

/// One replica's part of the node's journal: writes its items, and releases them once the state
/// machine has flushed what they hold.
public final class ReplicaLog {
  private final Journal journal;
  private final int group;
  private final long addedIn;
  private final EntryIndex index;
  private final Eras eras;
  private final EntryReader reader;
  private final CatchUpReaders readers;
  private final StateMachine<?> stateMachine;
  private final long flushBytes;

  /// The directory in which the state machine is stored.
  private String directory;

  /// The frame of the newest checkpoint. Once it is durable, a start needs no older frame, except
  /// for decided entries.
  private long checkpointFrame;

  /// The frame of the newest item.
  private long lastFrame;

  private long lastRecordFrame;
  private long lastHardStateFrame;

  /// The highest decided index in the journal.
  private long journaledDecided;

  private boolean hasNewRecords;
  private long bytesSinceFlush;
  private boolean isFlushing;

  /// Whether the group has no checkpoint in the present journal segment. A checkpoint must be the
  /// group's first item in a segment.
  private boolean isCheckpointDue;

  /// Whether the journal may still keep segments from before the newest checkpoint for this group.
  private boolean keepsOlder;

  /// Whether the journal has a live record of the group, which means that this node's replica has
  /// started an era or installed an image, and is not deleted.
  private boolean isHeld;

  /// Creates the replica's log from its journal history, which is empty for a new replica.
  ///
  /// @param flushBytes the state machine is flushed after this many journaled bytes, which bounds
  ///   how much a start replays
  /// @param decided the index up to which entries are known to be decided when the replica is
  ///   opened
  public ReplicaLog(
      Journal journal,
      int group,
      long addedIn,
      JournalHistory history,
      EntryReader reader,
      CatchUpReaders readers,
      StateMachine<?> stateMachine,
      long flushBytes,
      long decided)
      throws DamageException {
    this.journal = journal;
    this.group = group;
    this.addedIn = addedIn;
    this.index = history.index();
    this.eras = history.eras();
    this.directory = history.directory();
    this.checkpointFrame = history.checkpointFrame();
    this.reader = reader;
    this.readers = readers;
    this.stateMachine = stateMachine;
    this.flushBytes = flushBytes;
    this.journaledDecided = decided;
    if (history.era() != null) {
      hold();
      isCheckpointDue = checkpointFrame < journal.segmentStart();
    }
  }

  private void hold() {
    isHeld = true;
    journal.hold(group);
  }

  /// The frame of the newest record. Messages that promise something wait until it is durable.
  public long lastRecordFrame() {
    return lastRecordFrame;
  }

  /// The frame of the newest record with hard state, that is, term and vote. Every message waits
  /// until it is durable.
  public long lastHardStateFrame() {
    return lastHardStateFrame;
  }

  // The methods below write items to the journal. Those with a result return the number of the
  // frame that will make the item durable.

  public long writeEraStart(Era era) {
    hold();
    Era.CODEC.write(era, journal.begin(group, JournalItems.ERA_START));
    checkpointFrame = end();
    return checkpointFrame;
  }

  public void writeRecord(EraConsensus machine, JournalRecord record) {
    require(
        checkpointFrame >= journal.segmentStart(),
        "a record of group %s precedes its checkpoint in a journal segment",
        group);
    var out = journal.begin(group, JournalItems.RECORD);
    int start = out.length();
    JournalItems.writeRecord(machine.era(), machine.protocol(), record, out);
    bytesSinceFlush += out.length() - start;
    lastRecordFrame = end();
    index.put(record.entries(), lastRecordFrame);
    if (record.holdsSends()) {
      lastHardStateFrame = lastRecordFrame;
    }
    hasNewRecords = true;
  }

  /// Writes the decided index if it has risen, but only together with new records. The index is a
  /// hint that saves work after a start, and is not worth a flush of its own.
  public void writeDecidedBesideRecords(long decided) {
    if (hasNewRecords && decided > journaledDecided) {
      journaledDecided = decided;
      journal.begin(group, JournalItems.DECIDED).varint(decided);
      end();
    }
    hasNewRecords = false;
  }

  /// Writes decided entries that came from another replica.
  public long writeFetched(List<Entry> entries) {
    Entry.LIST_CODEC.write(entries, journal.begin(group, JournalItems.FETCHED));
    long frame = end();
    bytesSinceFlush += Entry.size(entries);
    index.put(entries, frame);
    journaledDecided = entries.getLast().index();
    return frame;
  }

  public long writeInstalled(JournalItems.Installed installed) {
    JournalItems.writeInstalled(installed, journal.begin(group, JournalItems.INSTALLED));
    return end();
  }

  /// Writes a checkpoint that starts the era of an installed image. The item that records the
  /// installation must precede it in the same frame.
  public long writeEraOf(JournalItems.Installed installed, Protocol protocol) {
    journal.hold(group);
    return write(
        new JournalItems.Checkpoint(
            installed.era(),
            installed.point(),
            installed.directory(),
            List.of(),
            addedIn,
            List.of()),
        protocol);
  }

  /// Writes the deletion of the group. A later start ignores the group.
  public long writeDeleted() {
    isHeld = false;
    isCheckpointDue = false; // a checkpoint would undo the deletion
    journal.begin(group, JournalItems.DELETED);
    return end();
  }

  private long end() {
    lastFrame = journal.end();
    return lastFrame;
  }

  /// Notes that an installed image has replaced the state, and forgets the entries that the image
  /// contains.
  public void onInstalled(Point point, String newDirectory) {
    isHeld = true;
    directory = newDirectory;
    index.trimTo(point.index() + 1);
    journaledDecided = point.index();
  }

  // The methods below write checkpoints.

  /// Notes that a new journal segment begins, in which the group needs a checkpoint.
  ///
  /// @return whether the checkpoint must be written now, because the group has unflushed items that
  ///   will go into the new segment
  public boolean onNewSegment() {
    isCheckpointDue = isHeld;
    return lastFrame > journal.durable();
  }

  public boolean isCheckpointDue() {
    return isCheckpointDue;
  }

  /// Whether the group has no checkpoint in the present journal segment, or still keeps older
  /// segments.
  public boolean needsCheckpoint() {
    return isCheckpointDue || keepsOlder;
  }

  /// Writes a checkpoint: everything that the replica needs at a restart, except for decided
  /// entries. Older segments are then needed only for those entries.
  public long writeCheckpoint(EraConsensus machine, Point decided) {
    var era = machine.era();
    var earlier = eras.all().stream().filter(each -> each.number() < era.number()).toList();
    return write(
        new JournalItems.Checkpoint(
            era, decided, directory, machine.checkpoint(), addedIn, earlier),
        machine.protocol());
  }

  private long write(JournalItems.Checkpoint checkpoint, Protocol protocol) {
    keepsOlder |= isCheckpointDue;
    isCheckpointDue = false;
    JournalItems.writeCheckpoint(
        checkpoint, protocol, journal.begin(group, JournalItems.CHECKPOINT));
    checkpointFrame = end();
    lastRecordFrame = checkpointFrame;
    checkpoint.addTo(index, checkpointFrame);
    return checkpointFrame;
  }

  private boolean isCheckpointDurable() {
    return checkpointFrame <= journal.durable();
  }

  // The methods below release the journal segments that the replica no longer needs.

  /// Releases the segments before a new checkpoint once that checkpoint is durable. If the state
  /// machine has decided entries that are not durable in its storage, it is flushed first.
  ///
  /// @return whether there was a new checkpoint
  public boolean releaseOlder(Point decided) {
    if (!keepsOlder || !isCheckpointDurable()) {
      return false;
    }
    keepsOlder = false;
    if (stateMachine.durableState().applied().equals(decided)) {
      trim();
    } else if (!isFlushing) {
      flushState();
    }
    return true;
  }

  /// Releases all journal frames except the recent ones, which are kept for lagging replicas. If
  /// the state machine has not yet made the entries of those older frames durable, it is flushed
  /// first.
  public void trimOrFlush() {
    trim();
    if (!isFlushing && index.oldestFrame() < journal.recentStart()) {
      flushState();
    }
  }

  public void flushStateIfDue() {
    if (!isFlushing && bytesSinceFlush >= flushBytes) {
      flushState();
    }
  }

  private void flushState() {
    isFlushing = true;
    bytesSinceFlush = 0;
    stateMachine.makeDurable(() -> {
      isFlushing = false;
      trim();
    });
  }

  /// Forgets old entries that the state machine has flushed. It keeps the newest entries, for
  /// replicas that lag a little, and the entries that a replica is reading to catch up.
  public void trim() {
    long flushed = stateMachine.durableState().applied().index();
    long keepFrom = Math.min(journal.recentStart(), readers.oldestFrame());
    long first = index.first();
    while (first <= flushed
        && first <= index.last()
        && (!index.holds(first) || index.frameOf(first) < keepFrom)) {
      first++;
    }
    // The entry index is never trimmed beyond the entries that the state machine has flushed,
    // because later entries may be missing now and arrive later.
    index.trimTo(Math.min(first, flushed + 1));
    eras.trimTo(Math.min(index.first(), flushed + 1));
    if (isCheckpointDurable()) {
      long needed = Math.min(checkpointFrame, reader.oldestFrameInUse());
      journal.release(group, Math.min(needed, index.oldestFrame()));
    }
  }
}

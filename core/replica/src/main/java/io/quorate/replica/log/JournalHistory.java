package io.quorate.replica.log;

import static java.lang.Math.max;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Point;
import io.quorate.consensus.Protocol;
import io.quorate.journal.DamageException;
import io.quorate.journal.Journal;
import io.quorate.replica.era.Eras;
import io.quorate.replica.ports.StateMachine;
import io.quorate.replica.ports.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What the journal says about one group. It is rebuilt from the group's journal items when the
/// node starts.
public final class JournalHistory {
  /// The directory in which a state machine is stored until an image first replaces it.
  public static final String FIRST_DIRECTORY = "1";

  private final Function<String, Protocol> protocols;
  private EntryIndex index = new EntryIndex();
  private final ArrayList<JournalRecord> records = new ArrayList<>();

  private Eras eras = new Eras();
  private @Nullable Era era;
  private long addedIn = 1;
  private long decided;
  private long checkpointFrame = Long.MAX_VALUE;
  private String directory = FIRST_DIRECTORY;

  /// Whether the replay has met consensus records of the group before any item that names their
  /// era. Such records are valid only if the item that deletes the replica follows: the last
  /// records of a deleted replica can begin a segment without a checkpoint. The segments before
  /// those records are kept until the deletion is durable.
  private boolean awaitsDeletion;

  /// The log of an earlier, deleted replica of the group, whose entries are still in the journal.
  private record Former(EntryIndex index, Eras eras, long decided) {}

  private final List<Former> former = new ArrayList<>();

  public JournalHistory(Function<String, Protocol> protocols) {
    this.protocols = protocols;
  }

  /// Returns the initial history of a replica that is added to the group by an era after the first.
  /// The replica's empty state machine gets a directory that is named after that era, because data
  /// of an earlier replica may still be on the node.
  public static JournalHistory ofJoining(Function<String, Protocol> protocols, long addedIn) {
    var history = new JournalHistory(protocols);
    history.directory = "0-" + addedIn;
    return history;
  }

  /// Adds the group's next item.
  ///
  /// @throws MalformedException if no replica writes such an item
  public void add(long frame, int type, Bytes content) throws MalformedException {
    if (era == null && type == JournalItems.RECORD) {
      awaitsDeletion = true;
    } else if (type == JournalItems.DELETED) {
      awaitsDeletion = false;
    }
    if (awaitsDeletion) {
      return;
    }
    switch (type) {
      case JournalItems.RECORD -> addRecord(frame, content);
      case JournalItems.DECIDED -> raiseDecided(new WireReader(content).count());
      case JournalItems.FETCHED -> {
        var entries = Entry.LIST_CODEC.decode(content);
        index.put(entries, frame);
        if (!entries.isEmpty()) {
          raiseDecided(entries.getLast().index());
        }
      }
      case JournalItems.ERA_START -> {
        era = Era.CODEC.decode(content);
        eras.add(era);
        checkpointFrame = frame;
        records.clear();
        raiseDecided(era.base());
      }
      case JournalItems.INSTALLED -> {
        var installed = JournalItems.readInstalled(content);

        directory = installed.directory();
        index.trimTo(installed.point().index() + 1);
        raiseDecided(installed.point().index());
      }
      case JournalItems.CHECKPOINT -> add(frame, JournalItems.readCheckpoint(content, protocols));
      case JournalItems.DELETED -> clear();
      default -> throw new MalformedException("unknown type of replica item: " + type);
    }
  }

  /// Resets the history after a deletion. Later items belong to another replica, which shares
  /// nothing with the deleted one.
  private void clear() {
    former.add(new Former(index, eras, decided));
    index = new EntryIndex();
    records.clear();
    eras = new Eras();
    era = null;
    addedIn = 1;
    decided = 0;
    checkpointFrame = Long.MAX_VALUE;
    directory = FIRST_DIRECTORY;
  }

  private void add(long frame, JournalItems.Checkpoint checkpoint) {
    era = checkpoint.era();
    eras.add(era);
    checkpoint.earlier().forEach(eras::add);
    addedIn = checkpoint.addedIn();
    directory = checkpoint.directory();
    checkpointFrame = frame;
    records.clear();
    records.addAll(checkpoint.records());
    checkpoint.addTo(index, frame);
    raiseDecided(checkpoint.decided().index());
  }

  private void addRecord(long frame, Bytes content) throws MalformedException {
    var in = new WireReader(content);
    long number = in.count();
    if (era == null || number > era.number()) {
      throw new MalformedException(
          "a record of era " + number + ", but the group is in era " + era);
    } else if (number < era.number()) {
      // A record of an earlier era can follow a checkpoint, because the checkpoint at the head of a
      // segment precedes the items that were waiting for that segment.
      index.put(JournalItems.entries(JournalItems.RECORD, content, protocols, eras.all()), frame);
      return;
    }
    var record = protocols.apply(era.protocol()).records().read(in);
    in.expectEnd();
    records.add(record);
    index.put(record.entries(), frame);
  }

  /// Raises the decided index. Drops the oldest records if they hold only decided entries, so that
  /// the records of a long journal fit into memory. The record with the last decided entry stays,
  /// because it holds that entry's term. All later ones stay too, because they may have replaced a
  /// part of it.
  private void raiseDecided(long upTo) {
    decided = max(decided, upTo);
    var oldest = records.iterator();
    while (oldest.hasNext()) {
      var record = oldest.next();
      if (record.holdsSends()) {
        continue;
      }
      var entries = record.entries();
      if (!entries.isEmpty() && entries.getLast().index() >= decided) {
        return;
      }
      oldest.remove();
    }
  }

  /// Returns the group's latest era according to the journal; null if the journal records no era of
  /// the group, or the group is deleted.
  ///
  /// @throws DamageException if the journal has records of the group, but not their era
  public @Nullable Era era() throws DamageException {
    if (awaitsDeletion) {
      throw new DamageException("journal", 0, "it has records of a group, but not their era");
    }
    return era;
  }

  /// Returns the logs of the group's earlier replicas on this node, which are deleted but still
  /// have items in the journal.
  public List<FormerLogs.Log> formerLogs(Journal journal, int group, Worker worker) {
    var logs = new ArrayList<FormerLogs.Log>();
    for (var each : former) {
      var reader = new EntryReader(journal, group, each.index, each.eras, protocols, worker);
      logs.add(new FormerLogs.Log(group, each.index, reader, each.decided));
    }
    return logs;
  }

  /// The number of the era that added the replica.
  public long addedIn() {
    return addedIn;
  }

  /// Returns the index of the last entry that is known to be decided, either from the journal or
  /// from the state machine's stored `state`.
  ///
  /// A partly applied entry counts as decided, even if no journal record says so. Otherwise the
  /// group could deadlock: this state machine cannot give an image before it has applied the rest
  /// of the entry, and another replica that is needed to decide the entry may first need an image.
  public long decidedWith(StateMachine.Durable state) {
    return max(decided, state.applied().index() + (state.appliedCommands() > 0 ? 1 : 0));
  }

  /// Checks that the journal holds the entries that follow a state machine's stored state, without
  /// a gap.
  ///
  /// @param preceding see [io.quorate.journal.Journal.Check]
  /// @throws DamageException if the journal or the state is missing, or is an older copy
  public void requireContinues(StateMachine.Stored stored, @Nullable String preceding)
      throws DamageException {
    long applied = stored.state().applied().index();
    long last = max(decided, index.last());
    if (applied > last) {
      throw new DamageException(
          "the journal is older than the database %s, which has entry %s of a group whose journal ends at %s"
              .formatted(stored.database(), applied, last));
    } else if (era == null) {
      return;
    }
    stored.requireOrigin(era.origin());
    long needed = decidedWith(stored.state());
    if (needed > applied && !(index.holds(applied + 1) && index.holds(needed))) {
      throw stored.mismatch(
          "is older than the journal%s, so the entries of a group are missing from %s on"
              .formatted(preceding == null ? "" : ", or " + preceding + " is lost", applied + 1));
    }
  }

  /// Returns the position of the last entry that the journal or the state proves to be decided; see
  /// [#decidedWith].
  ///
  /// @throws DamageException if the journal lacks decided entries that the state needs
  public Point lastDecided(StateMachine.Durable state, EntryReader reader) throws DamageException {
    var applied = state.applied();
    long last = decidedWith(state);
    for (long i = applied.index() + 1; i <= last; i++) {
      if (!index.holds(i)) {
        throw new DamageException(
            "journal",
            0,
            "entry %s is missing: entries up to %s are decided, the state machine holds %s, and the journal begins at %s"
                .formatted(i, last, applied, index.first()));
      }
    }
    return last > applied.index() ? reader.readNow(last).point() : applied;
  }

  public Eras eras() {
    return eras;
  }

  public EntryIndex index() {
    return index;
  }

  public List<JournalRecord> records() {
    return records;
  }

  long checkpointFrame() {
    return checkpointFrame;
  }

  /// The directory of the group's state machine.
  public String directory() {
    return directory;
  }
}

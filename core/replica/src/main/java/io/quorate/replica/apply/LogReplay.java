package io.quorate.replica.apply;

import io.quorate.base.Bytes;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Payload;
import io.quorate.consensus.Protocol;
import io.quorate.journal.DamageException;
import io.quorate.journal.Journal;
import io.quorate.replica.era.Eras;
import io.quorate.replica.log.EntryReader;
import io.quorate.replica.log.JournalHistory;
import io.quorate.replica.log.JournalItems;
import io.quorate.replica.ports.StateMachine;
import io.quorate.replica.ports.WorkQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/// Applies a replica's log without consensus, for a group that has lost its quorum for good.
///
/// Undecided entries are applied too, because other members may have known them to be decided. So
/// the resulting state must never take part in the old group again.
public final class LogReplay {
  /// The dependencies that all log replays of a node share.
  ///
  /// @param keptBy gives, for a journal record, the last index of the earlier log that the record
  ///   does not truncate
  /// @param work the worker of the state machines
  public record Ports(
      Journal journal,
      Function<String, Protocol> protocols,
      ToLongFunction<JournalRecord> keptBy,
      WorkQueue work) {}

  private final Ports ports;
  private final StateMachine<?> machine;
  private final TailReplay tail;

  public LogReplay(Ports ports, StateMachine<?> machine) {
    this.ports = ports;
    this.machine = machine;
    this.tail = new TailReplay(machine);
  }

  /// Writes the start of a group's first era to the journal, as a replica does once the other nodes
  /// have admitted its node.
  public static void begin(Journal journal, int group, Era first) {
    Era.CODEC.write(first, journal.begin(group, JournalItems.ERA_START));
    journal.end();
  }

  /// Applies the log up to its first gap or undecided stop-sign, each batch once.
  ///
  /// @param era the era in which the replica was last
  /// @param beforeUndecided runs before each entry that is not known to be decided
  /// @return the last era that is known to be decided
  /// @throws DamageException if the journal lacks decided entries that the state needs
  public Era run(int group, JournalHistory history, Era era, Runnable beforeUndecided)
      throws DamageException {
    var state = machine.durableState();
    var ofState = state.metadata().isEmpty() ? era : ReplicaMetadata.of(state).era();
    if (ofState.number() > era.number()) {
      return ofState; // the state has passed the stop-sign, so the rest of the log is void
    }
    long decided = history.decidedWith(state);
    long last = lastWithoutGap(history, decided);
    if (last < decided) {
      throw new DamageException(
          "journal",
          0,
          "entry %s of group %s is decided, but neither the journal nor the store holds it"
              .formatted(last + 1, group));
    }
    var reader =
        new EntryReader(
            ports.journal, group, history.index(), history.eras(), ports.protocols, ports.work);

    while (tail.applied().index() < last) {
      var entries = new ArrayList<Entry>();
      reader.read(tail.applied().index() + 1, last, entries::addAll);
      ports.work.runUntil(() -> !entries.isEmpty());
      for (var entry : entries) {
        if (entry.payload() instanceof Payload.StopSign(var next)) {
          if (entry.index() > decided) {
            return era;
          } else if (next.number() > era.number()) {
            apply(entry, history.eras());
            return next; // later entries are void, because the replica has not entered `next`
          }
        }
        if (entry.index() > decided) {
          beforeUndecided.run();
        }
        apply(entry, history.eras());
      }
    }
    return era;
  }

  /// The last index up to which the log has no gap. Entries that a later record has truncated do
  /// not count, although the journal still holds them.
  private long lastWithoutGap(JournalHistory history, long decided) {
    long end = 0;
    for (var record : history.records()) {
      end = Math.min(end, ports.keptBy.applyAsLong(record));
      for (var entry : record.entries()) {
        end = Math.max(end, entry.index());
      }
    }
    long last = tail.applied().index();
    while (last < Math.max(end, decided) && history.index().holds(last + 1)) {
      last++;
    }
    return last;
  }

  private void apply(Entry entry, Eras eras) {
    ports.work.await(done -> tail.run(List.of(entry), eras.after(entry.index() - 1), done));
  }

  /// Applies a command that is not in the log, as if it were one more entry at the end of the
  /// replayed log.
  public void append(Bytes command) {
    ports.work.await(done -> tail.append(command, done));
  }
}

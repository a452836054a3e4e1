package io.quorate.consensus.paxos;

import static io.quorate.base.InvariantException.require;

import io.quorate.consensus.Entry;
import io.quorate.consensus.JournalRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Converts a member's state to journal records and back.
final class PaxosJournal {
  private PaxosJournal() {}

  /// Restores a log from any prefix of the records.
  ///
  /// @param first the ballot that all members have promised when the era begins
  /// @return the promised ballot
  static Ballot fold(List<JournalRecord> records, Ballot first, SlotLog log) {
    var promised = first;
    for (var record : records) {
      switch ((PaxosRecord) record) {
        case PaxosRecord.Promised(var ballot) ->
            promised = promised.isBelow(ballot) ? ballot : promised;
        case PaxosRecord.Accepted(var ballot, var entries) -> {
          require(
              !promised.isBelow(ballot), "accepted ballot %s, but promised %s", ballot, promised);
          for (var entry : entries) {
            // The slot may be chosen already, because a checkpoint may contain the effect of a
            // record that follows it in the journal.
            if (!log.isChosen(entry.index())) {
              log.accept(ballot, entry);
            }
          }
        }
        case PaxosRecord.Learnt(var entries) -> entries.forEach(log::learn);
      }
    }
    return promised;
  }

  /// Returns the journal records of a checkpoint: the promise, and the undecided slots grouped by
  /// ballot.
  static List<JournalRecord> of(Ballot promised, SlotLog log) {
    var byBallot = new TreeMap<Ballot, List<Entry>>();
    for (var proposal : log.from(log.decided() + 1).values()) {
      byBallot.computeIfAbsent(proposal.ballot(), b -> new ArrayList<>()).add(proposal.entry());
    }
    var records = new ArrayList<JournalRecord>();
    records.add(new PaxosRecord.Promised(promised));
    byBallot.forEach((ballot, entries) ->
        records.add(
            ballot.equals(Ballot.CHOSEN)
                ? new PaxosRecord.Learnt(List.copyOf(entries))
                : new PaxosRecord.Accepted(ballot, List.copyOf(entries))));
    return records;
  }
}

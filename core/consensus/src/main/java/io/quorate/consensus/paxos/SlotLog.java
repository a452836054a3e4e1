package io.quorate.consensus.paxos;

import static io.quorate.base.InvariantException.require;
import static java.util.Objects.requireNonNull;

import io.quorate.consensus.Entry;
import io.quorate.consensus.Payload;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The slots that a member holds in memory: the undecided ones, each with one accepted or chosen
/// proposal and possibly with gaps, and a bounded window of decided ones.
///
/// A single slot is *chosen*, in any order. A slot is *decided* when it and all slots before it are
/// chosen. The replica holds all decided entries.
final class SlotLog {
  private static final long NONE = Long.MAX_VALUE;

  private long windowBytes;
  private final TreeMap<Long, Proposal> slots = new TreeMap<>();
  private long base;
  private long decided;
  private long windowHeld;
  private long undecidedBytes;
  private long stopSign = NONE;

  SlotLog(long decided, long windowBytes) {
    this.base = decided;
    this.decided = decided;
    this.windowBytes = windowBytes;
  }

  /// Returns the slot up to which all slots are decided and no longer in memory.
  long base() {
    return base;
  }

  /// Returns the decided index, which is never beyond a stop-sign.
  long decided() {
    return decided;
  }

  /// The highest slot with a known value.
  long last() {
    return slots.isEmpty() ? decided : Math.max(decided, slots.lastKey());
  }

  /// The size of the values after the decided index.
  long undecidedBytes() {
    return undecidedBytes;
  }

  /// Whether a stop-sign is decided. It is the last entry of the era.
  boolean ended() {
    return stopSign != NONE;
  }

  /// The proposal of a slot; null for a gap, and for slots that are not in memory.
  @Nullable Proposal at(long slot) {
    return slots.get(slot);
  }

  boolean isChosen(long slot) {
    var proposal = slots.get(slot);
    return slot <= decided || (proposal != null && proposal.isChosen());
  }

  /// Whether this value is known to be chosen, and is still in memory.
  boolean isChosenAs(Entry entry) {
    var proposal = slots.get(entry.index());
    return isChosen(entry.index()) && proposal != null && proposal.hasValueOf(entry);
  }

  /// Whether the slot holds a value that was accepted under this ballot and is not known to be
  /// chosen.
  boolean isOpen(long slot, Ballot ballot) {
    var proposal = slots.get(slot);
    return proposal != null && proposal.ballot().equals(ballot);
  }

  /// The entry of a slot that has a proposal.
  Entry entry(long slot) {
    return requireNonNull(slots.get(slot)).entry();
  }

  /// Returns the proposals from a slot on, in order.
  NavigableMap<Long, Proposal> from(long slot) {
    return slots.tailMap(slot, true);
  }

  /// The slot up to which all slots are chosen, or accepted under this ballot. A value that was
  /// accepted under another ballot ends that prefix, just as a gap does, because the value may be
  /// stale.
  long acceptedUpTo(Ballot ballot) {
    long upTo = decided;
    while (isOpen(upTo + 1, ballot) || isChosen(upTo + 1)) {
      upTo++;
    }
    return upTo;
  }

  /// The first chosen slot after the decided ones; `Long.MAX_VALUE` if there is none.
  long firstChosen() {
    for (var proposal : from(decided + 1).values()) {
      if (proposal.isChosen()) {
        return proposal.entry().index();
      }
    }
    return NONE;
  }

  /// Accepts a proposal. It replaces an earlier accepted value, but never a chosen one (P5).
  void accept(Ballot ballot, Entry entry) {
    require(
        !isChosen(entry.index()),
        "slot %d is already chosen, but ballot %s was accepted",
        entry.index(),
        ballot);
    put(new Proposal(ballot, entry));
  }

  /// Stores a chosen value.
  void learn(Entry entry) {
    var known = slots.get(entry.index());
    require(
        known == null || !known.isChosen() || known.hasValueOf(entry),
        "two values are chosen for slot %d",
        entry.index());
    if (entry.index() > decided) {
      put(new Proposal(Ballot.CHOSEN, entry));
    }
  }

  private void put(Proposal proposal) {
    var before = slots.put(proposal.entry().index(), proposal);
    undecidedBytes += proposal.entry().size() - (before == null ? 0 : before.entry().size());
  }

  /// Marks the value of a slot as chosen if this ballot proposed it.
  void choose(long slot, Ballot ballot) {
    var proposal = slots.get(slot);
    if (proposal != null && proposal.ballot().equals(ballot)) {
      slots.put(slot, new Proposal(Ballot.CHOSEN, proposal.entry()));
    }
  }

  /// Marks the values that this ballot proposed in a range of slots as chosen (P6).
  void chooseAll(long from, long to, Ballot ballot) {
    if (from <= to) {
      slots
          .subMap(from, true, to, true)
          .replaceAll((slot, proposal) ->
              proposal.ballot().equals(ballot)
                  ? new Proposal(Ballot.CHOSEN, proposal.entry())
                  : proposal);
    }
  }

  /// Decides the chosen slots that follow the decided index, up to a stop-sign, and returns them.
  List<Entry> advance() {
    var newly = new ArrayList<Entry>();
    while (!ended()) {
      var next = slots.get(decided + 1);
      if (next == null || !next.isChosen()) {
        break;
      }
      decided++;
      undecidedBytes -= next.entry().size();
      windowHeld += next.entry().size();
      newly.add(next.entry());
      if (next.entry().payload() instanceof Payload.StopSign) {
        stopSign = decided;
      }
    }
    shrinkWindow();
    return newly;
  }

  /// Drops all slots up to `point` and keeps the later ones. It is called when the replica holds
  /// all decided entries up to that slot.
  void resetTo(long point) {
    require(point >= decided, "slots reset to %d, but decided up to %d", point, decided);
    for (var dropped : slots.headMap(point, true).values()) {
      if (dropped.entry().index() > decided) {
        undecidedBytes -= dropped.entry().size();
      }
    }
    slots.headMap(point, true).clear();
    windowHeld = 0;
    base = point;
    decided = point;
  }

  void limitWindow(long bytes) {
    windowBytes = bytes;
    shrinkWindow();
  }

  private void shrinkWindow() {
    while (windowHeld > windowBytes && base < decided) {
      var oldest = slots.pollFirstEntry();
      windowHeld -= oldest.getValue().entry().size();
      base = oldest.getKey();
    }
  }
}

package io.quorate.consensus.paxos;

import io.quorate.consensus.Links;
import io.quorate.consensus.ReplicaId;
import java.util.ArrayDeque;
import java.util.List;

/// A leader's view of another member, and the flow control towards it.
final class AcceptorProgress {
  /// An accept request that is in flight to the member.
  ///
  /// @param number the request's sequence number: 1, 2, 3 … in the order of sending
  private record Sent(long number, Slots slots, long bytes, long at) {}

  final ReplicaId id;

  /// The slots that the member accepted durably under this ballot.
  final SlotSet accepted;

  private final Links links;
  private final ArrayDeque<Sent> inFlight = new ArrayDeque<>();
  private long inFlightBytes;
  private long sent;

  /// The number of the latest message whose slots the member accepted.
  private long newestAccepted;

  /// When the member last accepted something new, or had nothing to accept.
  private long acceptedAt;

  /// The lowest slot from which on no proposal has been sent to the member yet.
  private long unsent;

  /// The next slot to send.
  long next;

  /// The member's decided index.
  long decided;

  /// The number of the leader's latest ballot check that the member has answered. A ballot check
  /// asks whether the member has promised a higher ballot.
  long round;

  /// The index up to which the leader last told the member that all slots are chosen.
  long announcedChosen;

  long lastSent = Long.MIN_VALUE;
  long lastHeard;

  AcceptorProgress(ReplicaId id, Links links, long next, long now) {
    this.id = id;
    this.links = links;
    this.unsent = next;
    this.next = next;
    this.accepted = new SlotSet(next - 1);
    this.lastHeard = now;
    this.acceptedAt = now;
  }

  /// Whether to send the proposal of a slot to this member. The proposal of a slot that the leader
  /// has decided is sent once, and not repeated.
  boolean lacks(long slot) {
    return slot > decided && (slot >= unsent || !accepted.contains(slot));
  }

  boolean hasRoom(long inFlightLimit) {
    return inFlightBytes < inFlightLimit;
  }

  void onSent(long now, Slots slots, long bytes) {
    if (inFlight.isEmpty()) {
      acceptedAt = now;
    }
    inFlight.addLast(new Sent(++sent, slots, bytes, now));
    inFlightBytes += bytes;
    unsent = Math.max(unsent, slots.last() + 1);
  }

  /// Records that the member has accepted these slots, and has decided all slots up to
  /// `decidedThere`.
  void onAccepted(long now, List<Slots> runs, long decidedThere) {
    decided = Math.max(decided, decidedThere);
    for (var run : runs) {
      for (long slot = run.first(); slot <= Math.min(run.last(), unsent - 1); slot++) {
        accepted.add(slot);
      }
    }
    // A decided slot needs no acceptance, but the accept request that carries it still counts as in
    // flight until it has arrived, because it occupies the link.
    long arrived = Math.max(decided, runs.isEmpty() ? 0 : runs.getLast().last());
    long overdue = now - links.underWayNanos(id);
    if (inFlight.removeIf(
        each -> (each.slots.first() <= arrived || each.at <= overdue) && isAccepted(each))) {
      acceptedAt = now;
      inFlightBytes = 0;
      inFlight.forEach(each -> inFlightBytes += each.bytes);
    }
  }

  private boolean isAccepted(Sent each) {
    for (long slot = each.slots.first(); slot <= each.slots.last(); slot++) {
      if (lacks(slot)) {
        return false;
      }
    }
    newestAccepted = Math.max(newestAccepted, each.number);
    return true;
  }

  /// Whether an accept request to this member must have been lost. That is the case if three
  /// conditions hold: the member still answers, the oldest unanswered request should have arrived
  /// by now, and for `patience` nanoseconds the member has accepted nothing, or only later
  /// requests.
  boolean isStuck(long now, long patience) {
    var oldest = inFlight.peekFirst();
    if (oldest == null || now - lastHeard >= patience) {
      return false;
    }
    long since = oldest.number < newestAccepted ? oldest.at : acceptedAt;
    return now - since >= patience && now - oldest.at >= patience + links.underWayNanos(id);
  }

  /// Forgets the messages in flight, so that the slots which the member lacks are sent again,
  /// starting at `from`.
  void restart(long now, long from) {
    inFlight.clear();
    inFlightBytes = 0;
    acceptedAt = now;
    next = from;
  }
}

package io.quorate.consensus.paxos;

import io.quorate.consensus.ReplicaId;
import java.util.ArrayDeque;
import java.util.List;

/// A leader's view of another member, and the flow control towards it.
final class AcceptorProgress {
  /// @param number 1, 2, 3 … in the order of sending
  private record Sent(long number, Slots slots, long bytes, long at) {}

  final ReplicaId id;

  /// The slots that the member accepted durably under this ballot.
  final SlotSet accepted;

  private final ArrayDeque<Sent> inFlight = new ArrayDeque<>();
  private long inFlightBytes;
  private long sent;

  /// The number of the latest message whose slots the member accepted.
  private long newestAccepted;

  /// When the member last accepted something new, or had nothing to accept.
  private long acceptedAt;

  /// The next slot to send.
  long next;

  /// The member's decided index.
  long decided;

  /// The latest ballot check that the member answered.
  long round;

  /// The chosen index that the member was last told.
  long announcedChosen;

  long lastSent = Long.MIN_VALUE;
  long lastHeard;

  AcceptorProgress(ReplicaId id, long next, long now) {
    this.id = id;
    this.next = next;
    this.accepted = new SlotSet(next - 1);
    this.lastHeard = now;
    this.acceptedAt = now;
  }

  boolean lacks(long slot) {
    return slot > decided && !accepted.contains(slot);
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
  }

  /// The member has accepted these slots, and has decided all slots up to `decidedThere`.
  void onAccepted(long now, List<Slots> runs, long decidedThere) {
    decided = Math.max(decided, decidedThere);
    for (var run : runs) {
      for (long slot = run.first(); slot <= run.last(); slot++) {
        accepted.add(slot);
      }
    }
    if (inFlight.removeIf(this::isAccepted)) {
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

  /// Whether a message must have been lost: the member answers, but for `patience` nanoseconds it
  /// has accepted nothing in flight, or only later messages.
  boolean isStuck(long now, long patience) {
    var oldest = inFlight.peekFirst();
    if (oldest == null || now - lastHeard >= patience) {
      return false;
    }
    long since = oldest.number < newestAccepted ? oldest.at : acceptedAt;
    return now - since >= patience;
  }

  /// Sends the missing slots again, from a slot on.
  void restart(long now, long from) {
    inFlight.clear();
    inFlightBytes = 0;
    acceptedAt = now;
    next = from;
  }
}

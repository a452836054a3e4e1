package io.quorate.consensus.zab;

import io.quorate.consensus.Effects;
import io.quorate.consensus.Point;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.zab.ZabMessage.FromLeader;
import io.quorate.consensus.zab.ZabMessage.Said;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A leader's view of another member, follower or observer, and the link to it.
final class LearnerHandler {
  enum State {
    /// The member has not sent CEPOCH.
    AWAY("away"),
    /// The member has sent CEPOCH, but not ACK-E.
    DISCOVERING("discovering"),
    /// The member has sent ACK-E, but the leader has not sent it NEWLEADER yet.
    WAITING("waiting"),
    /// The member was sent NEWLEADER, but has not sent ACK-LD.
    SYNCHRONIZING("synchronizing"),
    /// The member has sent ACK-LD.
    BROADCASTING("broadcasting"),
    /// The state of a member that lacks entries which the leader no longer holds in memory. The
    /// member's replica fetches them by catching up.
    BEHIND("behind");

    final String word;

    State(String word) {
      this.word = word;
    }
  }

  private record Sent(long last, long bytes) {}

  final ReplicaId id;
  private final ArrayDeque<Sent> inFlight = new ArrayDeque<>();
  private long inFlightBytes;

  State state = State.AWAY;
  private @Nullable Link link;
  private long number;

  /// The summary of the member's history from its last ACK-E: its decided point, and the last point
  /// of each epoch after that.
  List<Point> ends = List.of();

  /// The index of the last entry that was sent to the member before NEWLEADER.
  long synchronizedTo;

  /// The index of the next entry to send to the member.
  long next;

  /// The index up to which the member durably holds the leader's history. It never decreases within
  /// an epoch.
  long acked;

  /// The number of the latest round for confirming reads that a ping on this link has carried.
  long pinged;

  /// The number of the latest round for confirming reads that the member has answered.
  long round;

  /// The committed index that the member was last told.
  long committedTold;

  private long lastSaid;

  /// When the last message that needs an acknowledgement was sent.
  private long lastAsked;

  long lastHeard;

  LearnerHandler(ReplicaId id, long now) {
    this.id = id;
    this.lastHeard = now;
  }

  /// Switches to a new link from the member if that link is newer than the current one, and returns
  /// whether it did.
  boolean connect(Link newer) {
    if (link != null && newer.compareTo(link) <= 0) {
      return false;
    }
    link = newer;
    number = 0;
    state = State.DISCOVERING;
    inFlight.clear();
    inFlightBytes = 0;
    committedTold = 0;
    pinged = 0;
    return true;
  }

  boolean isOn(Link other) {
    return other.equals(link);
  }

  /// Whether any message was sent on the link.
  boolean isSpokenTo() {
    return number > 0;
  }

  boolean follows() {
    return state == State.SYNCHRONIZING || state == State.BROADCASTING;
  }

  /// Sends the next message on the link.
  void say(Said said, long epoch, long now, Effects out) {
    if (link != null) {
      number++;
      lastSaid = now;
      boolean asks =
          switch (said) {
            case Said.NewEpoch _, Said.NewLeader _, Said.Propose _ -> true;
            case Said.Ping(long _, boolean repeat) -> repeat;
            default -> false;
          };
      lastAsked = asks ? now : lastAsked;
      out.send(id, new FromLeader(link, epoch, number, said));
    }
  }

  boolean maySend(long inFlightLimit) {
    return inFlightBytes < inFlightLimit;
  }

  void onSent(long last, long bytes) {
    next = last + 1;
    inFlight.addLast(new Sent(last, bytes));
    inFlightBytes += bytes;
  }

  void onAcknowledged(long upTo) {
    acked = Math.max(acked, upTo);
    while (!inFlight.isEmpty() && inFlight.getFirst().last() <= upTo) {
      inFlightBytes -= inFlight.removeFirst().bytes();
    }
  }

  /// Returns the time at which to send the next ping, either as a heartbeat or to recover from a
  /// lost message.
  long pingAt(long heartbeat) {
    return (owes() ? Math.min(lastSaid, lastAsked) : lastSaid) + heartbeat;
  }

  /// Whether the leader must ask the member to repeat its last acknowledgement, because an answer
  /// is overdue.
  boolean mustRepeat(long now, long heartbeat) {
    return owes() && now - lastAsked >= heartbeat;
  }

  private boolean owes() {
    return switch (state) {
      case DISCOVERING, SYNCHRONIZING -> true;
      case BROADCASTING -> acked < next - 1;
      case AWAY, WAITING, BEHIND -> false;
    };
  }
}

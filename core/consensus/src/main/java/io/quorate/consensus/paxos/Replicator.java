package io.quorate.consensus.paxos;

import io.quorate.consensus.Effects;
import io.quorate.consensus.Entry;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Sends a leader's proposals to the other members, and tracks their progress.
///
/// Proposals to a voter are pipelined in order, up to a limit in bytes. Lost ones are sent again
/// while their slots are open. The learners of the era get no proposals. All members learn decided
/// values by themselves, see [Learner].
final class Replicator {
  private final MultiPaxos paxos;
  private final Ballot ballot;
  private final Map<ReplicaId, AcceptorProgress> progress = new TreeMap<>();

  Replicator(MultiPaxos paxos, long now) {
    this.paxos = paxos;
    this.ballot = paxos.promised();
    for (var other : paxos.others) {
      progress.put(
          other, new AcceptorProgress(other, paxos.self.links(), paxos.log.decided() + 1, now));
    }
  }

  AcceptorProgress get(ReplicaId id) {
    var peer = progress.get(id);
    if (peer == null) {
      throw new IllegalArgumentException(id + " is not a member of era " + paxos.era.number());
    }
    return peer;
  }

  private boolean isVoter(AcceptorProgress peer) {
    return paxos.era.voters().contains(peer.id);
  }

  private long heartbeat() {
    return paxos.self.timing().heartbeatNanos();
  }

  /// Treats all slots up to `decided` as accepted by all members, because they are decided and need
  /// not be sent again.
  void decidedUpTo(long decided) {
    progress.values().forEach(peer -> peer.accepted.addUpTo(decided));
  }

  // The methods below send the accept requests of phase 2, and the heartbeats.

  /// Sends each voter the proposals it lacks, within its limit, and a heartbeat to members that got
  /// no message for a heartbeat interval.
  ///
  /// @param round the number of the latest ballot check
  /// @param end the slot after the last proposed one
  void flush(long now, long round, long end, Effects out) {
    for (var peer : progress.values()) {
      if (isVoter(peer)) {
        stream(now, peer, round, end, out);
      }
      if (peer.lastSent == Long.MIN_VALUE || now - peer.lastSent >= heartbeat()) {
        check(now, peer, round, out);
      }
    }
  }

  private void stream(long now, AcceptorProgress peer, long round, long end, Effects out) {
    if (peer.isStuck(now, 2 * heartbeat())) {
      peer.restart(now, paxos.log.decided() + 1);
    } else if (peer.next <= paxos.log.base()) {
      // The slots that are no longer in memory are skipped, because the member fetches them itself.
      peer.next = paxos.log.decided() + 1;
    }
    while (peer.next < end && peer.hasRoom(paxos.self.limits().inFlightBytes())) {
      var entries = slice(peer, end);
      if (!entries.isEmpty()) {
        var slots = new Slots(entries.getFirst().index(), entries.getLast().index());
        peer.onSent(now, slots, Entry.size(entries));
        onSending(now, peer);
        out.send(peer.id, new PaxosMessage.Accept(ballot, round, entries, peer.announcedChosen));
      }
    }
  }

  /// Returns the next proposals to send to a voter, and advances the voter's next slot past them.
  /// They may include values that are known to be chosen, because a chosen value can be proposed
  /// under any ballot.
  private List<Entry> slice(AcceptorProgress peer, long end) {
    var slice = new ArrayList<Entry>();
    long room = paxos.self.limits().messageBytes();
    for (var proposal : paxos.log.from(peer.next).values()) {
      long slot = proposal.entry().index();
      if (slot >= end) {
        break;
      }
      if (!peer.lacks(slot) || !(proposal.isChosen() || proposal.ballot().equals(ballot))) {
        continue;
      }
      room -= proposal.entry().size();
      if (room < 0 && !slice.isEmpty()) {
        peer.next = slot;
        return slice;
      }
      slice.add(proposal.entry());
    }
    peer.next = end;
    return slice;
  }

  /// Sends a ballot check, which asks whether a higher ballot was promised, to all other voters.
  /// They answer it at once.
  void check(long now, long round, Effects out) {
    for (var peer : progress.values()) {
      if (isVoter(peer)) {
        check(now, peer, round, out);
      }
    }
  }

  private void check(long now, AcceptorProgress peer, long round, Effects out) {
    onSending(now, peer);
    out.send(peer.id, new PaxosMessage.Check(ballot, round, peer.announcedChosen));
  }

  private void onSending(long now, AcceptorProgress peer) {
    peer.lastSent = now;
    peer.announcedChosen = chosenUpTo(peer);
  }

  // The methods below tell the members which slots are chosen.

  /// The slot up to which the leader reports all values to a member as chosen. Slots whose
  /// proposals are still to be sent are excluded, because the member would ask for them.
  private long chosenUpTo(AcceptorProgress peer) {
    long decided = paxos.log.decided();
    return isVoter(peer) ? Math.min(decided, peer.next - 1) : decided;
  }

  void tellChosen(Effects out) {
    progress.values().forEach(peer -> tellChosen(peer, out));
  }

  void tellOrigin(ReplicaId id, Effects out) {
    var origin = progress.get(id);
    if (origin != null) {
      tellChosen(origin, out);
    }
  }

  void tellChosen(AcceptorProgress peer, Effects out) {
    long upTo = chosenUpTo(peer);
    if (peer.announcedChosen < upTo) {
      peer.announcedChosen = upTo;
      out.send(peer.id, new PaxosMessage.Commit(ballot, upTo));
    }
  }

  // The methods below report the next heartbeat deadline and the state of the members.

  long nextDeadline() {
    long deadline = Long.MAX_VALUE;
    for (var peer : progress.values()) {
      deadline = Math.min(deadline, peer.lastSent + heartbeat());
    }
    return deadline;
  }

  List<Status.Peer> status(long now) {
    var peers = new ArrayList<Status.Peer>();
    for (var peer : progress.values()) {
      var state = isVoter(peer) ? "acceptor" : "learner";
      peers.add(new Status.Peer(peer.id, state, peer.decided, now - peer.lastHeard));
    }
    return peers;
  }
}

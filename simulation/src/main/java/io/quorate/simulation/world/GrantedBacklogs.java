package io.quorate.simulation.world;

import io.quorate.consensus.Links;
import io.quorate.consensus.Self;
import io.quorate.consensus.Status;
import java.util.Map;
import java.util.TreeMap;

/// Remembers the backlog of each link, which is how long data wait on it, as a protocol machine has
/// last read it. A leader may extend its wait for a peer by that backlog, so the invariant checks
/// must not count that time as silence of the peer.
final class GrantedBacklogs implements Links {
  private record Grant(long nanos, long at) {}

  private final Links links;
  private final Map<Long, Grant> grants = new TreeMap<>();
  private long now;

  GrantedBacklogs(Links links) {
    this.links = links;
  }

  Self within(Self self) {
    return new Self(
        self.id(), self.incarnation(), self.random(), self.timing(), self.limits(), this);
  }

  /// Forgets the backlogs that were read a heartbeat interval ago or earlier, because a leader has
  /// read them again by then.
  void onStep(long time) {
    now = time;
    grants.values().removeIf(grant -> now - grant.at >= Self.Timing.DEFAULT.heartbeatNanos());
  }

  @Override
  public long roundTripNanos(long node) {
    return links.roundTripNanos(node);
  }

  @Override
  public long backlogNanos(long node) {
    long nanos = links.backlogNanos(node);
    if (nanos > 0) {
      grants.put(node, new Grant(Math.max(nanos, granted(node)), now));
    }
    return nanos;
  }

  private long granted(long node) {
    var grant = grants.get(node);
    return grant == null ? 0 : grant.nanos;
  }

  Status deductFromSilence(Status status) {
    if (grants.isEmpty()) {
      return status;
    }
    var peers = status.peers().stream().map(this::deductFromSilence).toList();
    return new Status(
        status.role(), status.phase(), status.leadership(), status.decided(), status.last(), peers);
  }

  private Status.Peer deductFromSilence(Status.Peer peer) {
    long silence = Math.max(0, peer.silenceNanos() - granted(peer.id().node()));
    return new Status.Peer(peer.id(), peer.state(), peer.matched(), silence);
  }
}

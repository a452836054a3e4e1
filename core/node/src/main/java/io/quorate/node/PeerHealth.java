package io.quorate.node;

import io.quorate.node.peers.Network;

/// Combines the sensors of this node into one [State] for each node of the cluster.
///
/// A node has the first state in this table whose condition has begun and has not ended. The times
/// are those of the default election timeout.
///
/// | state | begins when | ends when | sensor |
/// | --- | --- | --- | --- |
/// | `DOWN` | no message has arrived for a second, or for two from an overloaded node | a message arrives | `FailureDetector` |
/// | `UNLINKED` | a link breaks or is refused, or the node is removed | a link opens | `FailureDetector`, `Peers` |
/// | `SILENT` | its host acknowledges no probe while it leads | a message arrives | `SilentHosts` |
/// | `ONE_WAY` | only the link from that node is open | the link to it has carried a ping | `Network` |
/// | `SLOW` | it has lagged for five seconds | a minute has passed without lag, or more after a relapse | `SickNodes` |
/// | `SUSPECT` | it lags | five seconds have passed without lag | `SickNodes` |
/// | `HEALTHY` | | | |
///
/// Only a cluster with several groups or with placement sends the heartbeats that show `DOWN`.
/// States guide routing and the choice of leaders. Safety does not depend on them.
public final class PeerHealth {
  /// The health states of a node, from the best to the worst.
  public enum State {
    HEALTHY,
    SUSPECT,
    SLOW,
    ONE_WAY,
    SILENT,
    UNLINKED,
    DOWN;

    public boolean isWorseThan(State other) {
      return compareTo(other) > 0;
    }
  }

  private final Node<?> node;
  private final Connections connections;
  private final Network network;

  PeerHealth(Node<?> node, Connections connections, Network network) {
    this.node = node;
    this.connections = connections;
    this.network = network;
  }

  /// Returns the health state of a node. For this node itself, the result is at worst `SLOW`.
  public State of(long peer) {
    var lags = connections.links.sickNodes;
    if (!isReachable(peer)) {
      return connections.detector.isDown(peer) ? State.DOWN : State.UNLINKED;
    } else if (connections.silentHosts.nodes().contains(peer)) {
      return State.SILENT;
    } else if (peer != node.id() && network.roundTripNanos(peer) == 0) {
      return State.ONE_WAY;
    } else if (lags.wasSlowLately(node.now(), peer)) {
      return State.SLOW;
    }
    return lags.hasLaggedLately(node.now(), peer) ? State.SUSPECT : State.HEALTHY;
  }

  /// Whether a node is neither `DOWN` nor `UNLINKED`.
  boolean isReachable(long peer) {
    return peer == node.id()
        || (connections.detector.isReachable(peer) && !connections.peers.isGone(peer));
  }

  /// Returns how long a node has been silent if it is `DOWN`, and 0 otherwise.
  public long downNanos(long peer) {
    return connections.detector.downNanos(peer);
  }
}

package io.quorate.node.peers;

import io.quorate.consensus.Input.Suspicion;
import io.quorate.consensus.Self;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;

/// Finds the nodes that are down, on behalf of sleeping groups. Nodes that have sleeping groups
/// send heartbeats to each other, and any other message counts as a heartbeat too.
///
/// Silence is counted in ticks instead of time. So a node that was paused does not mistake its own
/// pause for a failure of the others.
public final class FailureDetector {
  /// Is notified when a node goes down or comes back up.
  public interface Listener {
    void onChange(long node, boolean isDown);
  }

  private static final class Peer {
    boolean isLinked;
    boolean isDown;
    long silentTicks;
  }

  private final Map<Long, Peer> peers = new TreeMap<>();
  private final Self.Timing timing;
  private final LongUnaryOperator extraNanos;
  private final Listener listener;

  /// Creates a detector that watches no node yet.
  ///
  /// @param extraNanos how long a node may be silent beyond the election timeout
  public FailureDetector(Self.Timing timing, LongUnaryOperator extraNanos, Listener listener) {
    this.extraNanos = extraNanos;
    this.timing = timing;
    this.listener = listener;
  }

  /// Watches a node from now on.
  public void add(long node) {
    peers.computeIfAbsent(node, first -> new Peer());
  }

  /// The time between two heartbeats of a node, and between two calls of [#tick].
  public long intervalNanos() {
    return Math.min(3 * timing.heartbeatNanos(), timing.electionNanos() / 4);
  }

  public void tick() {
    peers.forEach((node, peer) -> {
      long patience = timing.electionNanos() + extraNanos.applyAsLong(node);
      boolean isSilent = peer.silentTicks++ * intervalNanos() >= patience;
      if (isSilent && !peer.isDown) {
        peer.isDown = true;
        listener.onChange(node, true);
      }
    });
  }

  public void onHeard(long node) {
    var peer = peers.get(node);
    if (peer == null) {
      return;
    }
    peer.isLinked = true;
    peer.silentTicks = 0;
    if (peer.isDown) {
      peer.isDown = false;
      listener.onChange(node, false);
    }
  }

  /// Records that a node has opened a link to this node. That makes the node reachable without a
  /// first message, because it may have nothing to send for a long time.
  public void onLinkFrom(long node) {
    var peer = peers.get(node);
    if (peer != null) {
      peer.isLinked = true;
    }
  }

  public void onSuspicion(long node, Suspicion suspicion) {
    var peer = peers.get(node);
    if (suspicion == Suspicion.WITHDRAWN) {
      onHeard(node);
    } else if (peer != null) {
      peer.isLinked = false;
    }
  }

  /// Whether a node counts as down. See [io.quorate.replica.ports.Liveness#isDown].
  public boolean isDown(long node) {
    var peer = peers.get(node);
    return peer != null && peer.isDown;
  }

  /// For how long a node has been down; 0 if it is not.
  public long downNanos(long node) {
    var peer = peers.get(node);
    return peer != null && peer.isDown ? peer.silentTicks * intervalNanos() : 0;
  }

  /// Whether a node has a link to this node and is not down. See
  /// [io.quorate.replica.ports.Liveness#isReachable].
  public boolean isReachable(long node) {
    var peer = peers.get(node);
    return peer != null && peer.isLinked && !peer.isDown;
  }
}

package io.quorate.node.distance;

import io.quorate.consensus.Links;
import io.quorate.consensus.Self;
import io.quorate.node.messages.GroupMessage;
import io.quorate.node.peers.Network;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/// Finds out how long messages wait behind data on busy links. See [Links#backlogNanos].
///
/// While the links with a node are busy, this node sends a small probe in each tick, and the other
/// node returns it. Links deliver in order. So everything that was sent before a returned probe has
/// arrived or is lost, and so have the answers to it.
///
/// The links count as busy only while there are signs that data move: data arrive, or a probe of
/// the other node says that this node's data arrive there. So the backlog towards a failed node
/// ends before an election timeout does. Idle links carry no probes.
public final class Backlogs {
  /// The links with a node count as busy if they carry this many bytes within one tick.
  private static final int BUSY_BYTES = 32 << 10;

  /// The upper limit of a reported backlog, in election timeouts.
  private static final int MAX_TIMEOUTS = 10;

  /// Sends a message to a node.
  public interface Sender {
    void send(long node, GroupMessage message);
  }

  private static final class Link {
    /// The bytes sent and received on the link during the current tick.
    long sentBytes;

    long receivedBytes;
    long busyUntil = Long.MIN_VALUE;

    /// The time before which everything that was sent on the link has either arrived or been lost.
    long settledAt;

    /// Whether a probe has returned since the last time that data sent by this node made the link
    /// count as busy.
    boolean isConfirmed = true;
  }

  private final Network network;
  private final LongSupplier clock;
  private final Self.Timing timing;
  private final long tickNanos;
  private final Sender sender;
  private final Map<Long, Link> links = new TreeMap<>();

  /// Creates the tracker of backlogs.
  ///
  /// @param tickNanos the time between two calls of [#tick], at most a quarter of an election
  ///   timeout
  public Backlogs(
      Network network, LongSupplier clock, Self.Timing timing, long tickNanos, Sender sender) {
    this.network = network;
    this.clock = clock;
    this.timing = timing;
    this.tickNanos = tickNanos;
    this.sender = sender;
  }

  private Link link(long node) {
    return links.computeIfAbsent(node, _ -> new Link());
  }

  public void onSent(long node, int bytes) {
    var link = link(node);
    link.sentBytes += bytes;
    if (link.sentBytes >= BUSY_BYTES && link.isConfirmed) {
      link.isConfirmed = false;
      markBusy(node, link);
    }
  }

  public void onReceived(long node, int bytes) {
    var link = link(node);
    link.receivedBytes += bytes;
    if (link.receivedBytes >= BUSY_BYTES) {
      markBusy(node, link);
    }
  }

  /// Marks a link as busy. The data that make it busy began to flow at most a tick ago.
  private void markBusy(long node, Link link) {
    long now = clock.getAsLong();
    long roundTrip = network.roundTripNanos(node);
    if (now >= link.busyUntil) {
      link.settledAt = now - roundTrip - tickNanos;
    }
    link.busyUntil = now + roundTrip + 5 * tickNanos / 2;
  }

  public void tick(long node) {
    var link = link(node);
    boolean isReceiving = link.receivedBytes >= BUSY_BYTES || network.isReceivingFrom(node);
    if (isReceiving) {
      markBusy(node, link);
    }
    long now = clock.getAsLong();
    if (now < link.busyUntil || link.sentBytes >= BUSY_BYTES) {
      sender.send(node, new GroupMessage.Probe(now, isReceiving));
    }
    link.sentBytes = 0;
    link.receivedBytes = 0;
  }

  public void onProbe(long node, GroupMessage.Probe probe) {
    if (probe.isReceiving()) {
      markBusy(node, link(node));
    }
    sender.send(node, new GroupMessage.ProbeReturned(probe.sentAt()));
  }

  public void onReturned(long node, long sentAt) {
    var link = link(node);
    link.isConfirmed = true;
    link.settledAt = Math.max(link.settledAt, Math.min(sentAt, clock.getAsLong()));
  }

  public long nanos(long node) {
    var link = links.get(node);
    if (link == null) {
      return 0;
    }
    long now = clock.getAsLong();
    if (now >= link.busyUntil && network.isReceivingFrom(node)) {
      markBusy(node, link);
    }
    long waiting = now < link.busyUntil ? now - link.settledAt - network.roundTripNanos(node) : 0;
    return Math.clamp(waiting, 0, MAX_TIMEOUTS * timing.electionNanos());
  }
}

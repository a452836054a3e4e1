package io.quorate.node.peers;

import io.quorate.consensus.Self;
import io.quorate.replica.ports.Setbacks;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/// Notices within a few heartbeats that the host of a leader has fallen silent.
///
/// No timeout can tell a dead host from a paused process, but the kernel of that host can: it
/// acknowledges TCP data while the process stands still. So a leader whose heartbeat is overdue
/// gets some probes. It is *silent* if it sends nothing and its kernel acknowledges nothing, and it
/// stays so until it is heard again.
///
/// The result is only a hint for elections, so safety depends on none of the timeouts in this
/// class.
public final class SilentHosts {
  /// The number of probes that a leader with an overdue heartbeat gets. There are several, so that
  /// the loss of one packet causes no false alarm.
  private static final int PROBES = 3;

  /// How long the probes wait for an acknowledgement, in addition to two round trips. Linux delays
  /// an acknowledgement by up to 40 ms.
  private static final long PATIENCE_NANOS = 80_000_000;

  /// The longest tick of a kernel's clock, and so the precision with which a kernel reports the age
  /// of a TCP acknowledgement.
  private static final long KERNEL_TICK_NANOS = 10_000_000;

  /// How long a false alarm about a host is remembered. Each remembered false alarm doubles the
  /// time that this node waits before it calls that host silent, up to about an election timeout.
  private static final long CAUTION_NANOS = 600_000_000_000L;

  private static final long NEVER = Long.MAX_VALUE;

  private static final class Host {
    boolean isWatched;

    /// When to send the next probe to the host, or, after the last probe, to decide whether the
    /// host is silent.
    long dueAt = NEVER;

    int probes;
    long firstProbeAt;
    long silentSince = NEVER;
    int falseAlarms;
    long falseAlarmAt;
  }

  private final Network network;
  private final Self.Timing timing;
  private final LongConsumer prober;
  private final Map<Long, Host> hosts = new TreeMap<>();

  /// The silent nodes. Each change replaces the set with a new one.
  private SortedSet<Long> silent = Collections.emptySortedSet();

  /// Creates a detector that watches no host yet.
  ///
  /// @param prober sends a small message to a node
  public SilentHosts(Network network, Self.Timing timing, LongConsumer prober) {
    this.network = network;
    this.timing = timing;
    this.prober = prober;
  }

  /// Returns the nodes whose hosts are silent. See [io.quorate.replica.ports.Liveness#silentNodes].
  public SortedSet<Long> nodes() {
    return silent;
  }

  /// The time between two probes.
  public long stepNanos() {
    return timing.heartbeatNanos() / 4;
  }

  /// Watches only the hosts of the given leaders from now on. Each of them must send heartbeats to
  /// this node.
  public void watch(long now, Set<Long> leaders) {
    leaders.forEach(node -> hosts.computeIfAbsent(node, _ -> new Host()));
    hosts.forEach((node, host) -> {
      if (host.isWatched != leaders.contains(node)) {
        host.isWatched = !host.isWatched;
        awaitHeartbeat(now, host);
      }
    });
  }

  private void awaitHeartbeat(long now, Host host) {
    host.probes = 0;
    host.dueAt = host.isWatched ? now + timing.heartbeatNanos() + stepNanos() : NEVER;
  }

  public void onHeard(long now, long node) {
    var host = hosts.get(node);
    if (host == null) {
      return;
    }
    if (host.silentSince != NEVER) {
      if (now - host.silentSince < timing.electionNanos()) {
        host.falseAlarms = falseAlarms(now, host) + 1;
        host.falseAlarmAt = now;
      }
      setSilentSince(host, NEVER);
    }
    awaitHeartbeat(now, host);
  }

  private static int falseAlarms(long now, Host host) {
    return now - host.falseAlarmAt < CAUTION_NANOS ? host.falseAlarms : 0;
  }

  /// Sends the probes that are due, and decides whether the hosts that have had all their probes
  /// are silent. It must be called after the sockets have been read.
  public void turn(long now) {
    for (var each : hosts.entrySet()) {
      if (now >= each.getValue().dueAt) {
        probeOrJudge(now, each.getKey(), each.getValue());
      }
    }
  }

  /// Sends the next probe, or judges the host after the last one. Each step is timed from the one
  /// before, so the last probes get their full time even if this node was paused after the first.
  private void probeOrJudge(long now, long node, Host host) {
    if (network.isReceivingFrom(node)) {
      onHeard(now, node);
    } else if (host.probes < PROBES) {
      host.firstProbeAt = host.probes == 0 ? now : host.firstProbeAt;
      host.probes++;
      host.dueAt = now + (host.probes < PROBES ? stepNanos() : lastWaitNanos(now, node, host));
      prober.accept(node);
    } else {
      host.dueAt = NEVER;
      boolean isSilent =
          network.unacknowledgedNanos(node) + KERNEL_TICK_NANOS >= now - host.firstProbeAt;
      if (isSilent && host.silentSince == NEVER) {
        setSilentSince(host, now);
      }
    }
  }

  private long lastWaitNanos(long now, long node, Host host) {
    long patience =
        Setbacks.pauseAfter(
            1 + falseAlarms(now, host),
            PATIENCE_NANOS + 2 * network.roundTripNanos(node),
            Math.max(PATIENCE_NANOS, timing.electionNanos()));
    return Math.max(stepNanos(), patience - (PROBES - 1) * stepNanos());
  }

  private void setSilentSince(Host host, long time) {
    host.silentSince = time;
    var found = new TreeMap<>(hosts);
    found.values().removeIf(each -> each.silentSince == NEVER);
    silent = Collections.unmodifiableSortedSet(found.navigableKeySet());
  }

  /// Returns the time at which [#turn] must be called, even if no message arrives.
  public long nextDeadline() {
    long deadline = NEVER;
    for (var host : hosts.values()) {
      deadline = Math.min(deadline, host.dueAt);
    }
    return deadline;
  }
}

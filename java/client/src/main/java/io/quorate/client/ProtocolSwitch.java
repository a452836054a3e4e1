package io.quorate.client;

import io.quorate.api.quorate.SwitchGroupRequest;
import java.time.Duration;

/// The protocol and options for [Groups#switchProtocol]. An option that is not set keeps the
/// group's current value. The object is immutable.
public final class ProtocolSwitch {
  private static final Duration MAX_DELAY = Duration.ofMillis(500);

  private final SwitchGroupRequest request;

  private ProtocolSwitch(SwitchGroupRequest.Builder request) {
    this.request = request.build();
  }

  /// Returns a switch to the given protocol, with no options set.
  ///
  /// @param protocol `raft`, `paxos` or `zab`. Name the group's present protocol to change only
  ///   options
  public static ProtocolSwitch to(String protocol) {
    return new ProtocolSwitch(SwitchGroupRequest.newBuilder().setProtocol(protocol));
  }

  /// Sets the number of votes that elect a leader; 0 for a majority. This size and that of the
  /// deciding quorum apply only while the group has its present number of voters.
  public ProtocolSwitch electingQuorum(int votes) {
    return new ProtocolSwitch(
        request.toBuilder().setElectingQuorum(checked("the electing quorum", votes)));
  }

  /// Sets the number of nodes that must acknowledge a write to decide it; 0 for a majority.
  public ProtocolSwitch decidingQuorum(int nodes) {
    return new ProtocolSwitch(
        request.toBuilder().setDecidingQuorum(checked("the deciding quorum", nodes)));
  }

  /// The time during which a Raft leader reads without asking the other nodes; zero for no leases.
  ///
  /// @param lease in whole milliseconds
  public ProtocolSwitch leaderLease(Duration lease) {
    return new ProtocolSwitch(
        request.toBuilder().setLeaderLeaseMillis(checked("the leader lease", lease.toMillis())));
  }

  /// The largest drift of clocks that leader leases allow for, in parts per million.
  public ProtocolSwitch clockDrift(int ppm) {
    return new ProtocolSwitch(
        request.toBuilder().setClockDriftPpm(checked("the clock drift", ppm)));
  }

  /// Sets whether a node asks the nearest quorum for a linearizable read, instead of a leader that
  /// is far away or silent. Only Multi-Paxos has this option.
  public ProtocolSwitch leaderlessReads(boolean isOn) {
    return new ProtocolSwitch(request.toBuilder().setLeaderlessReads(isOn));
  }

  /// Sets the delay for local reads, as described at [GroupOptions#localReads].
  public ProtocolSwitch localReads(Duration delay) {
    return new ProtocolSwitch(request.toBuilder().setLocalReadsMillis(delayMillis(delay)));
  }

  /// Converts a delay to milliseconds. It rounds up, so that a short delay does not turn local
  /// reads off.
  static int delayMillis(Duration delay) {
    if (delay.isNegative() || delay.compareTo(MAX_DELAY) > 0) {
      throw new IllegalArgumentException(
          "the delay of local reads must be from 0 to %s ms, not %s"
              .formatted(MAX_DELAY.toMillis(), delay));
    }
    return (int) delay.plusNanos(999_999).toMillis();
  }

  private static int checked(String option, long value) {
    if (value < 0 || value > Integer.MAX_VALUE) {
      throw new IllegalArgumentException(
          "%s must be from 0 to %s, not %s".formatted(option, Integer.MAX_VALUE, value));
    }
    return (int) value;
  }

  SwitchGroupRequest requestFor(String group) {
    return request.toBuilder().setName(group).build();
  }
}

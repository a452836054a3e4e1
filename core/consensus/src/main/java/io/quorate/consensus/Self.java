package io.quorate.consensus;

import java.util.random.RandomGenerator;

/// The identity, settings and random numbers of a member.
///
/// @param incarnation a number that identifies this run of the node, and is increased durably at
///   each start
/// @param random the member's only source of randomness
public record Self(
    ReplicaId id,
    long incarnation,
    RandomGenerator random,
    Timing timing,
    Limits limits,
    Links links) {

  /// The timing settings of this member. All members should use the same settings.
  ///
  /// @param heartbeatNanos the heartbeat interval of an idle leader
  /// @param electionNanos the election timeout: how long a leader may be silent before it is
  ///   replaced
  public record Timing(long heartbeatNanos, long electionNanos) {
    public static final Timing DEFAULT = new Timing(100_000_000, 1_000_000_000);

    public Timing {
      if (heartbeatNanos <= 0 || electionNanos < 5 * heartbeatNanos) {
        throw new IllegalArgumentException(
            "election timeout of %s ns: it must be at least five heartbeat intervals of %s ns"
                .formatted(electionNanos, heartbeatNanos));
      }
    }
  }

  /// The memory and message limits of a member.
  ///
  /// @param windowBytes decided entries kept for peers that lag a little. Peers that lag more fetch
  ///   entries from a replica
  /// @param undecidedBytes the limit for undecided entries; further proposals are rejected
  /// @param messageBytes the limit for the entries of one message; a larger entry is sent alone
  /// @param inFlightBytes the limit for entries sent to one peer and not yet acknowledged
  public record Limits(
      long windowBytes, long undecidedBytes, long messageBytes, long inFlightBytes) {
    public static final Limits DEFAULT = new Limits(2 << 20, 16 << 20, 1 << 20, 2 << 20);
  }
}

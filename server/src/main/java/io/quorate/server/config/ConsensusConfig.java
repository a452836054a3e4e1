package io.quorate.server.config;

import io.quorate.consensus.Era;
import io.quorate.node.settings.FirstEra;
import java.util.List;
import java.util.Optional;

/// The settings for the consensus protocol.
///
/// @param protocol the protocol, if configured
/// @param options its options, if configured
/// @param heartbeatMillis heartbeat interval of the leader
/// @param electionMillis time without a heartbeat after which a new leader is elected
public record ConsensusConfig(
    Optional<String> protocol,
    Optional<Era.Options> options,
    long heartbeatMillis,
    long electionMillis) {

  static final String DEFAULT_PROTOCOL = "raft";
  static final int MOST_ELECTION_MILLIS = 50_000;

  static ConsensusConfig of(Flags flags) {
    long heartbeat = flags.get(ServerFlags.HEARTBEAT_INTERVAL);
    long election = flags.get(ServerFlags.ELECTION_TIMEOUT);
    requireElectable(heartbeat, election);
    return new ConsensusConfig(
        flags.isGiven(ServerFlags.PROTOCOL)
            ? Optional.of(flags.get(ServerFlags.PROTOCOL))
            : Optional.empty(),
        options(flags),
        heartbeat,
        election);
  }

  /// Returns the first era of a new cluster, which fixes its initial protocol and options.
  public FirstEra firstEra() {
    return new FirstEra(
        protocol.orElse(DEFAULT_PROTOCOL), List.of(), options.orElse(Era.Options.DEFAULT));
  }

  private static Optional<Era.Options> options(Flags flags) {
    int lease = flags.get(ServerFlags.LEADER_LEASE);
    int drift = flags.get(ServerFlags.CLOCK_DRIFT);
    try {
      var options =
          new Era.Options(
              flags.get(ServerFlags.ELECTING_QUORUM),
              flags.get(ServerFlags.DECIDING_QUORUM),
              lease,
              lease == 0 ? 0 : drift,
              flags.get(ServerFlags.LEADERLESS_READS));
      return options.equals(Era.Options.DEFAULT) ? Optional.empty() : Optional.of(options);
    } catch (IllegalArgumentException e) {
      throw new UsageException(String.valueOf(e.getMessage()));
    }
  }

  /// Checks the election timeout against the heartbeat interval and the upper limit (etcd-F10).
  private static void requireElectable(long heartbeat, long election) {
    if (5 * heartbeat > election) {
      throw new UsageException(
          "--election-timeout (%s ms) must be at least five times --heartbeat-interval (%s ms)"
              .formatted(election, heartbeat));
    }
    if (election > MOST_ELECTION_MILLIS) {
      throw new UsageException(
          "--election-timeout (%s ms) must be at most %s ms"
              .formatted(election, MOST_ELECTION_MILLIS));
    }
  }
}

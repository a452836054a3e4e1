package io.quorate.simulation.experiment;

import io.quorate.consensus.Protocol;
import io.quorate.consensus.raft.Raft;
import io.quorate.services.directory.SuggestedDelay;
import io.quorate.simulation.world.Regions;
import java.util.stream.IntStream;

/// The options of a group that shorten linearizable reads. The options that need no clock are
/// declared first.
///
/// The methods take [Regions] with one region for each voter, of which voter 0 leads.
public enum ReadOption {
  NONE,
  LEADERLESS,
  LEASE,
  LOCAL;

  /// The duration of a leader lease, which is half of the election timeout.
  public static final int LEASE_MILLIS = 500;

  public boolean isSupportedBy(Protocol protocol) {
    return switch (this) {
      case NONE, LOCAL -> true;
      case LEADERLESS -> protocol.supportsLeaderlessReads();
      case LEASE -> protocol.name().equals(Raft.PROTOCOL.name());
    };
  }

  /// Returns the delay that this option adds to writes. For local reads, that is the delay that
  /// `quorate status` suggests, and otherwise 0.
  public int delayMillis(Regions voters) {
    var gets = IntStream.range(0, voters.count()).mapToLong(node -> NONE.ofGet(voters, node));
    return this == LOCAL ? SuggestedDelay.millisFor(gets.max().orElseThrow()) : 0;
  }

  /// The least time of a linearizable get at a voter, in nanoseconds.
  public long ofGet(Regions voters, int node) {
    return switch (this) {
      case NONE -> voters.ofGet(node, 0, voters.count());
      // The voter asks the nearest majority, which takes as long as a put would if this voter were
      // the leader.
      case LEADERLESS ->
          Math.min(NONE.ofGet(voters, node), voters.ofPut(node, node, voters.count()));
      case LEASE -> voters.between(node, 0);
      case LOCAL -> 0;
    };
  }
}

package io.quorate.consensus.shared;

import io.quorate.consensus.Era;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Self;
import io.quorate.consensus.Status;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Chooses the successor of an impaired leader.
public final class TransferTarget {
  private TransferTarget() {}

  /// Returns the most up-to-date of the other voters that were heard within an election timeout.
  /// Among equals, the one heard last wins. Null if there is none.
  ///
  /// @param peers the other members, as the leader sees them

  public static @Nullable ReplicaId among(Era era, List<Status.Peer> peers, Self self) {
    return peers.stream()
        .filter(peer -> era.voters().contains(peer.id()) && peer.answers(self))
        .max(
            Comparator.comparingLong(Status.Peer::matched)
                .thenComparing(Status.Peer::silenceNanos, Comparator.reverseOrder()))
        .map(Status.Peer::id)
        .orElse(null);
  }
}

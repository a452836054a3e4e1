package io.quorate.consensus.zab;

import io.quorate.consensus.Effects;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.zab.ZabMessage.AckEpoch;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Phase 1 of a prospective leader (DSN 2011, section IV-A). Once a quorum follows it, the leader
/// proposes an epoch above all that they have accepted. Once a quorum has accepted this epoch,
/// leaders of older epochs can commit nothing more, and the members of the quorum hold everything
/// that those leaders have committed.
///
/// In the paper, the leader then takes the most recent history of the quorum. Here the leader was
/// elected because it has the most recent history, so an ACK-E with an even more recent history
/// does not count towards the quorum. ZooKeeper's leader returns to the election in this case. But
/// then a single member that has a newer tail, and that no quorum follows, could prevent every
/// election from succeeding. So here the leader returns to the election only if it does not find a
/// quorum without that member in time.
final class Discovery {
  private final Zab zab;
  private final Map<ReplicaId, Long> acceptedEpochs = new TreeMap<>();
  private final Set<ReplicaId> acked = new TreeSet<>();
  private long epoch;

  Discovery(Zab zab) {
    this.zab = zab;
  }

  /// The new epoch; 0 until it is chosen.
  long epoch() {
    return epoch;
  }

  /// Handles a CEPOCH, in which a member reports the last epoch that it has accepted.
  ///
  /// @return whether this message completes the quorum that chooses the epoch
  boolean onCEpoch(ReplicaId member, long acceptedEpoch, Effects out) {
    acceptedEpochs.put(member, acceptedEpoch);
    if (epoch != 0 || !zab.quorum.elects(acceptedEpochs::containsKey)) {
      return false;
    }
    long highest = acceptedEpochs.values().stream().mapToLong(Long::longValue).max().orElse(0);
    epoch = Math.addExact(highest, 1);
    zab.epochs.accept(epoch, zab.self.id());
    zab.epochs.save(out);
    out.sendDurably(
        zab.self.id(),
        new AckEpoch(Link.SELF, epoch, true, zab.epochs.current(), Histories.ends(zab.history)));
    return true;
  }

  /// Handles an ACK-E, by which a member accepts the new epoch.
  ///
  /// @return whether a quorum has accepted the epoch
  boolean onAckEpoch(ReplicaId from, AckEpoch answer) {
    if (counts(answer)) {
      acked.add(from);
    }
    return zab.quorum.elects(acked::contains);
  }

  boolean counts(AckEpoch answer) {
    boolean newer =
        Histories.isNewer(
            answer.currentEpoch(),
            answer.ends().getLast(),
            zab.epochs.current(),
            zab.history.last());
    return answer.promises() && !newer;
  }
}

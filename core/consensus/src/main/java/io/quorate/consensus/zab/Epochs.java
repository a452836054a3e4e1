package io.quorate.consensus.zab;

import static io.quorate.base.InvariantException.require;

import io.quorate.consensus.Effects;
import io.quorate.consensus.ReplicaId;
import org.jspecify.annotations.Nullable;

/// The epochs that a member has promised (DSN 2011, section IV).
///
/// *acceptedEpoch* (f.p): the member follows no leader of an older epoch. *currentEpoch* (f.a): the
/// history contains the initial history of that epoch.
///
/// Always acceptedEpoch ≥ currentEpoch ≥ the epoch of the last entry (Z13), even after a crash
/// between two records. An entry of epoch e follows the whole initial history of e. So a member
/// that finds such an entry after a restart sets its currentEpoch to e.
final class Epochs {
  private long accepted;
  private long current;

  /// The leader whose NEWEPOCH this member has accepted. After a restart that leader is unknown, so
  /// the member does not promise this epoch to any leader again. Otherwise two leaders with the
  /// same epoch could both count this member.
  private @Nullable ReplicaId acceptedFrom;

  /// Whether the epochs have changed since the last record of them.
  private boolean changed;

  /// Creates the state of a member whose acceptedEpoch and currentEpoch are both `epoch`.
  ///
  /// @param first the leader of that epoch, if all members begin in it
  Epochs(long epoch, @Nullable ReplicaId first) {
    accepted = epoch;
    current = epoch;
    acceptedFrom = first;
  }

  long accepted() {
    return accepted;
  }

  long current() {
    return current;
  }

  /// Restores the epochs from a record.
  void restore(ZabRecord.Promised record) {
    accepted = record.accepted();
    current = record.current();
    acceptedFrom = null;
  }

  /// Raises acceptedEpoch and currentEpoch to at least `epoch`, because the history has an entry of
  /// that epoch.
  void atLeast(long epoch) {
    if (epoch > current) {
      current = epoch;
      changed = true;
    }
    if (epoch > accepted) {
      accepted = epoch;
      acceptedFrom = null;
      changed = true;
    }
  }

  /// Accepts a leader's new epoch.
  ///
  /// @return whether this member's promise for the epoch was made to `leader`, and not to another
  ///   leader
  boolean accept(long epoch, ReplicaId leader) {
    require(epoch >= accepted, "epoch %d accepted after %d", epoch, accepted);
    if (epoch > accepted) {
      accepted = epoch;
      acceptedFrom = leader;
      changed = true;
    }
    return leader.equals(acceptedFrom);
  }

  /// Sets the currentEpoch: the history is now the history of the epoch's leader, and is already
  /// journaled.
  void enter(long epoch) {
    require(epoch == accepted, "synchronized in epoch %d, but accepted %d", epoch, accepted);
    changed |= current != epoch;
    current = epoch;
  }

  /// Journals both epochs in one atomic record.
  void save(Effects out) {
    require(accepted >= current, "acceptedEpoch %d is below currentEpoch %d", accepted, current);
    if (changed) {
      changed = false;
      out.journal(record());
    }
  }

  ZabRecord.Promised record() {
    return new ZabRecord.Promised(accepted, current);
  }
}

package io.quorate.replica.ports;

import io.quorate.consensus.BatchId;
import io.quorate.consensus.ElectionEvent;
import io.quorate.consensus.Era;
import io.quorate.consensus.Leadership;
import io.quorate.consensus.ReadId;
import io.quorate.consensus.Refusal;
import io.quorate.consensus.ReplicaId;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Receives the events of a replica, within its owner's turn. The owner may propose or ask for a
/// barrier in return, but must call nothing else of the replica.
///
/// @param <R> the result of a command
public interface ReplicaListener<R> {
  /// Called when a batch that this replica has proposed since its start has taken effect.
  ///
  /// @param results one for each of its commands, in order
  void onApplied(BatchId id, List<@Nullable R> results);

  /// This replica has refused to append a batch to the log, so this attempt has no effect.
  void onRefused(BatchId id, Refusal why);

  /// Called when a requested read barrier has got its read index.
  void onReadReady(ReadId id, long index);

  /// Called when a requested read barrier is lost, and will get no read index.
  void onReadLost(ReadId id);

  void onLeadership(Leadership now);

  /// Called when the replica has moved to another era. Read barriers that were requested before get
  /// no answer.
  void onEra(Era era);

  /// Reports an event about elections or leadership, for the operator's log.
  void onElectionEvent(ElectionEvent event);

  void onImage(ImageEvent event);

  /// The state was replaced by a newer one, so batches may have taken effect without being reported
  /// to this listener.
  ///
  /// @param mayTakeEffect false for a batch that already took effect, or never will
  void onInstalled(Predicate<BatchId> mayTakeEffect);

  /// Whether no caller on this node waits for the group.
  boolean isIdle();

  /// The replica has fallen asleep or woken up.
  void onSleepChange();

  /// This replica needs to hear from a member that may sleep. The owner wakes that member.
  void onMemberNeeded(ReplicaId member);

  /// The applied index has risen.
  void onProgress();
}

package io.quorate.replica.era;

import io.quorate.consensus.Era;
import io.quorate.consensus.ReplicaId;
import java.util.List;

/// The lifecycle state of a replica. A replica that is restored from its journal starts as
/// [Waiting], and any other as [Created].
///
/// | from | to | when |
/// | --- | --- | --- |
/// | [Created] | [Waiting] | the group's first era begins |
/// | [Created] | [Joining] | a later era has added the replica |
/// | [Joining] | [Waiting] | its first image is installed |
/// | [Waiting] | [Active] | it takes its first step in the era, or restores its machine |
/// | [Waiting], [Active] | [Ending] | it decides or fetches a stop-sign |
/// | [Waiting], [Active] | [Waiting] | an image or the restored state belongs to a later era |
/// | [Ending] | [Waiting] | that step or fetch is over |
public sealed interface ReplicaState {
  /// The replica has been created, but has neither started the group's first era nor begun to join
  /// a later one.
  record Created() implements ReplicaState {}

  /// The replica waits for its first image.
  record Joining() implements ReplicaState {}

  /// The replica has a state, but does not take part in its era yet. A replica that is not a member
  /// of the era stays here.
  ///
  /// @param newVoters the voters that the era has added. They may know that this node's data
  ///   directory was replaced by an older copy, so the replica waits until they have answered this
  ///   node's handshake
  /// @param listensUntil when it enters the era without their answers
  record Waiting(List<ReplicaId> newVoters, long listensUntil) implements ReplicaState {
    public static final Waiting FOR_NOBODY = new Waiting(List.of(), 0);
  }

  /// The replica's consensus machine takes part in the era.
  record Active() implements ReplicaState {}

  /// A stop-sign is decided. The old machine may still finish its step.
  ///
  /// @param next the era that the stop-sign names
  record Ending(Era next) implements ReplicaState {}

  /// Whether a replica may go from this state to `next`, according to the table of transitions in
  /// [ReplicaState].
  default boolean leadsTo(ReplicaState next) {
    return switch (next) {
      case Created _ -> false;
      case Joining _ -> this instanceof Created;
      case Waiting _ -> true;
      case Active _ -> this instanceof Waiting;
      case Ending _ -> this instanceof Waiting || this instanceof Active;
    };
  }
}

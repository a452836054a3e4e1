package io.quorate.replica.catchup;

import io.quorate.replica.messages.ReplicaMessage;
import io.quorate.replica.ports.StateMachine;
import org.jspecify.annotations.Nullable;

/// What a replica that catches up waits for.
sealed interface CatchUpState {

  /// The states without an image.
  enum Waiting implements CatchUpState {
    IDLE,
    FOR_ANSWER,
    /// For its turn to receive an image.
    FOR_TURN,
    /// For the time to try again after an image that did not fit, or that is of a successor.
    FOR_ROOM,
    /// For the end of the pause after an image that has failed.
    FOR_PAUSE,

    /// For the installed state to replace the one before.
    FOR_SWITCH
  }

  /// What an image that arrives waits for.
  enum Step {
    PIECE,
    /// The storage worker has the last piece.
    STORAGE,
    /// The time to continue with the next piece.
    PACE
  }

  /// An image that arrives.
  final class Download implements CatchUpState {
    final StateMachine.Installation installation;
    final ReplicaMessage.Offer offer;
    final long begunAt;
    Step step = Step.PIECE;
    long nextPiece;
    long storedBytes;

    /// The next piece, if it has arrived before its turn.
    ReplicaMessage.@Nullable Piece early;

    Download(StateMachine.Installation installation, ReplicaMessage.Offer offer, long begunAt) {
      this.begunAt = begunAt;
      this.installation = installation;
      this.offer = offer;
    }

    @Override
    public String toString() {
      return "image %s/%s, waiting for %s".formatted(offer.image(), nextPiece, step);
    }
  }
}

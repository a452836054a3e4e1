package io.quorate.replica.catchup;

import io.quorate.replica.messages.ReplicaMessage;
import io.quorate.replica.ports.StateMachine;
import java.util.Map;
import java.util.TreeMap;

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

    /// The part of [#storedBytes] that will take disk space later.
    long bufferedBytes;

    /// The part of [#storedBytes] that never takes disk space.
    long memoryOnlyBytes;

    /// The pieces that have arrived before their turn, by number.
    final Map<Long, ReplicaMessage.Piece> early = new TreeMap<>();

    /// The pieces that were asked for and have not arrived, by number.
    final Map<Long, AnswerSize.Request> awaited = new TreeMap<>();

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

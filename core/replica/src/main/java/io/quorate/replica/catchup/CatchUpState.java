package io.quorate.replica.catchup;

import io.quorate.replica.messages.ReplicaMessage;
import io.quorate.replica.ports.StateMachine;
import java.util.Map;
import java.util.TreeMap;

/// What a replica that catches up waits for.
sealed interface CatchUpState {

  /// The states in which no image is being downloaded.
  enum Waiting implements CatchUpState {
    IDLE,
    FOR_ANSWER,
    /// The replica waits until the node's limit on concurrent transfers lets it receive an image.
    FOR_TURN,
    /// Waits to try again after an image that did not fit on the disk, or that was meant for a
    /// newer replica on this node.
    FOR_ROOM,
    /// Waits for the end of the pause after a failed transfer of an image.
    FOR_PAUSE,

    /// The replica has received a whole image of the state, and waits until that image has replaced
    /// its previous state.
    FOR_SWITCH
  }

  /// What the download of an image waits for.
  enum Step {
    PIECE,
    /// Waits for the storage worker to store the latest piece.
    STORAGE,
    /// Waits until the rate limit allows the next piece.
    PACE
  }

  /// The state in which the replica downloads an image, with the progress of that download.
  final class Download implements CatchUpState {
    final StateMachine.Installation installation;
    final ReplicaMessage.Offer offer;
    final long begunAt;
    Step step = Step.PIECE;
    long nextPiece;
    long storedBytes;

    /// The part of [#storedBytes] that is still in memory, and will take disk space later.
    long bufferedBytes;

    /// The part of [#storedBytes] that is only kept in memory, and so never takes disk space.
    long memoryOnlyBytes;

    /// The pieces of the image that have arrived before they can be stored, by their number.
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

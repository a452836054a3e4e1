package io.quorate.replica.catchup;

import io.quorate.base.MalformedException;
import io.quorate.replica.messages.ReplicaMessage;
import io.quorate.replica.ports.StateMachine;
import org.jspecify.annotations.Nullable;

/// The task with which the storage worker stores one piece of a received image. After the last
/// piece, it makes the state durable.
final class StoredPiece implements Runnable {
  private final StateMachine.Installation installation;
  private final ReplicaMessage.Piece piece;
  private final ImageLimits limits;

  /// What is wrong with the image; null if nothing is.
  @Nullable String damage;

  StateMachine.@Nullable Durable state;

  /// The bytes of the pieces so far that are still in memory, and will take disk space later; see
  /// [StateMachine.Installation#bufferedBytes].
  long bufferedBytes;

  /// The bytes of the pieces so far that are only kept in memory, and so never take disk space; see
  /// [StateMachine.Installation#memoryOnlyBytes].
  long memoryOnlyBytes;

  StoredPiece(
      StateMachine.Installation installation, ReplicaMessage.Piece piece, ImageLimits limits) {
    this.installation = installation;
    this.piece = piece;
    this.limits = limits;
  }

  @Override
  public void run() {
    try {
      if (!piece.content().isEmpty()) {
        installation.add(piece.content());
      }
      if (piece.last()) {
        state = installation.finish();
      } else {
        bufferedBytes = installation.bufferedBytes();
        memoryOnlyBytes = installation.memoryOnlyBytes();
        limits.measureDisk();
      }
    } catch (MalformedException e) {
      damage = String.valueOf(e.getMessage());
    }
  }
}

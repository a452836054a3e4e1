package io.quorate.store.state.snapshot;

import io.quorate.base.MalformedException;
import io.quorate.replica.ports.StateMachine.Image;
import io.quorate.replica.ports.Worker;
import io.quorate.store.storage.engine.EngineException;
import java.util.function.BooleanSupplier;

/// Copies a store within one node, by filling a [StoreInstallation] from an image. Each task of a
/// worker copies one piece.
public final class StoreCopier {
  private static final int PIECE_BYTES = 1 << 20;

  private final Image image;
  private final StoreInstallation target;
  private final Worker storage;
  private boolean isComplete;

  public StoreCopier(Image image, StoreInstallation target, Worker storage) {
    this.image = image;
    this.target = target;
    this.storage = storage;
  }

  /// Copies the remaining pieces of the image.
  ///
  /// @param then runs when the copy is complete. If the copy is abandoned, the copy is deleted and
  ///   `then` does not run
  public void run(BooleanSupplier isAbandoned, Runnable then) {
    if (isAbandoned.getAsBoolean()) {
      image.close();
      target.abandon();
    } else if (isComplete) {
      image.close();
      then.run();
    } else {
      storage.run(this::copyPiece, () -> run(isAbandoned, then));
    }
  }

  private void copyPiece() {
    try {
      var piece = image.next(PIECE_BYTES);
      if (piece == null) {
        target.finish();
        isComplete = true;
      } else {
        target.add(piece);
      }
    } catch (MalformedException e) {
      throw new EngineException("the store has written an invalid snapshot: " + e.getMessage(), e);
    }
  }
}

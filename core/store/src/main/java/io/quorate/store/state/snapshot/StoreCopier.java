package io.quorate.store.state.snapshot;

import io.quorate.base.MalformedException;
import io.quorate.replica.ports.StateMachine.Image;
import io.quorate.replica.ports.Worker;
import io.quorate.store.storage.engine.EngineException;
import java.util.function.BooleanSupplier;

/// Fills an installation with an image of the same node, one piece in each task of a worker.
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

  /// @param then runs when the copy is complete. If the copy is abandoned, it is deleted and this
  ///   does not run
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

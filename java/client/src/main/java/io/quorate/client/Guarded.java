package io.quorate.client;

import io.quorate.client.core.KeyValueCalls;
import io.quorate.client.core.recipes.Hold;

/// Operations that take effect only while a lock is held. The store checks this together with the
/// operation, so a program that has lost the lock without noticing cannot change anything.
///
/// Each operation throws [QuorateException.LockLost] if the lock is no longer held.
public final class Guarded implements KeyValues {
  private final Acquirer origin;
  private final Hold hold;

  Guarded(Acquirer origin, Hold hold) {
    this.origin = origin;
    this.hold = hold;
  }

  private OperationResult run(Operation operation) {
    var request = Wire.operation(operation);
    if (origin.isShared() && KeyValueCalls.writes(request)) {
      throw new IllegalStateException(
          "a read lock guards only reads: take the write lock \"%s\"".formatted(origin.name()));
    }
    if (origin.calls().shell().isClosing() && !hold.isHeld()) {
      throw new QuorateException.LockLost(origin.name());
    }
    var response = origin.calls().run(task -> hold.guard(task, request));
    var result = Wire.result(response);
    if (!result.succeeded()) {
      throw new QuorateException.LockLost(origin.name());
    }
    return result.results().get(0);
  }

  @Override
  public PutResult put(Put put) {
    return (PutResult) run(put);
  }

  @Override
  public Found get(Query query) {
    return (Found) run(query);
  }

  @Override
  public DeleteResult delete(Delete delete) {
    return (DeleteResult) run(delete);
  }

  /// Runs a transaction while the lock is held. If the transaction's own conditions do not hold,
  /// the method returns normally, as an unguarded transaction does.
  @Override
  public TransactionResult transact(Transaction transaction) {
    return (TransactionResult) run(transaction);
  }
}

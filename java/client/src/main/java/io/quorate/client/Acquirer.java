package io.quorate.client;

import io.quorate.client.core.recipes.Acquirable;
import io.quorate.client.core.recipes.LockQueue;
import java.util.Optional;

/// Waits for a lock, permit or leadership on the program's thread.
///
/// @param leaseSeconds time after which the lock is released if the program has died or is cut off
record Acquirer(Calls calls, String name, Acquirable target, long leaseSeconds) {

  Acquirer {
    if (leaseSeconds < 1) {
      throw new IllegalArgumentException("the lease of a lock lasts at least a second");
    }
    ByteSequence.of(name); // called only to refuse a name that UTF-8 cannot encode
  }

  boolean isShared() {
    return target instanceof LockQueue queue && queue.isShared();
  }

  boolean isElection() {
    return target instanceof LockQueue queue && queue.isElection();
  }

  private Shell.Job<Optional<HeldLock>> start(String value, LockListener listener, long limit) {
    var claim = new Acquirable.Claim(Wire.bytes(ByteSequence.of(value)), leaseSeconds);
    return calls.start(task ->
        target
            .acquire(task, claim, limit)
            .map(held -> held.map(hold -> new HeldLock(this, hold, listener))));
  }

  Optional<HeldLock> acquireUninterruptibly(LockListener listener, long limit) {
    return start(ProcessName.THIS, listener, limit).awaitUninterruptibly();
  }

  /// Waits for the lock, and returns nothing if the time limit passes first. If an interrupt comes
  /// too late to end the wait, the method returns the lock, and the thread's interrupt flag stays
  /// set.
  ///
  /// @param value the value that is stored with the lock, for other clients to read
  /// @param limit the longest wait, in nanoseconds
  Optional<HeldLock> acquire(String value, LockListener listener, long limit)
      throws InterruptedException {
    requireNoInterrupt();
    try {
      return start(value, listener, limit).await();
    } catch (QuorateException e) {
      requireNoInterrupt();
      throw e;
    }
  }

  static void requireNoInterrupt() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }
}

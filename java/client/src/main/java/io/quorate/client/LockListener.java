package io.quorate.client;

/// Receives the events of a held lock. Calls come on threads of the client.
public interface LockListener {
  /// The lease of the lock was not renewed for two thirds of its time to live. The lock is still
  /// held, but may soon be lost. Called again if this happens again after a renewal.
  default void onDoubt() {}

  /// The lock is no longer held, although it was not released. Called once, also while [#onDoubt]
  /// still runs. If the lease was not renewed, a tenth of its time to live is left until another
  /// client can get the lock.
  default void onLost() {}

  /// The JVM is ending, and waits until this method has returned. The lock is held until it is
  /// released or the process has ended.
  default void onExit() {}
}

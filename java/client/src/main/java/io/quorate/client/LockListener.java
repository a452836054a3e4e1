package io.quorate.client;

/// Receives the events of a held lock. Calls come on threads of the client.
public interface LockListener {
  /// Called when the lease of the lock has not been renewed for two thirds of its time to live. The
  /// lock is still held, but may soon be lost. The method is called again if the same happens after
  /// a later renewal.
  default void onDoubt() {}

  /// Called once when the lock is no longer held, although it was not released. The call may come
  /// while [#onDoubt] is still running. If the cause is that the lease was not renewed, a tenth of
  /// its time to live is left until another client can get the lock.
  default void onLost() {}

  /// Called when the JVM is shutting down. The shutdown waits until this method has returned. The
  /// lock stays held meanwhile. If the program does not release it, it expires with its lease.
  default void onExit() {}
}

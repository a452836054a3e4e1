package io.quorate.client;

/// Receives the events of a candidate. Calls come on threads of the client.
public interface ElectionListener {
  /// Called when this client has become the leader. The method may run for as long as the
  /// leadership lasts: if the leadership is lost, or the candidacy ends, its thread is interrupted.
  /// Throwing a [QuorateException] ends the leadership, and throwing any other exception ends the
  /// candidacy.
  void onElected(HeldLock leadership) throws InterruptedException;

  /// Called when the leadership was lost. The client then stands for election again, unless it is
  /// closed.
  default void onLost() {}

  /// Called when the client cannot stand for election, or when [#onElected] has thrown the given
  /// exception. The client keeps trying, and reports only the first of consecutive failures. The
  /// default logs a warning.
  default void onFailure(QuorateException failure) {
    Warnings.log("a candidate has failed and tries again", failure);
  }

  /// Called when the JVM is shutting down while this client leads. The shutdown waits until this
  /// method has returned, and the leadership is kept meanwhile.
  default void onExit() {}
}

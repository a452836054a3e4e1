package io.quorate.client;

/// Receives the events of a candidate. Calls come on threads of the client.
public interface ElectionListener {
  /// This client leads from now on. The method may run for as long as the leadership lasts: if it
  /// is lost, or the candidacy ends, its thread is interrupted. A [QuorateException] ends the
  /// leadership, and any other exception the candidacy.
  void onElected(HeldLock leadership) throws InterruptedException;

  /// The leadership was lost, and the client stands for election again unless it is closed.
  default void onLost() {}

  /// The client cannot stand for election, or [#onElected] has thrown this exception. The client
  /// keeps trying, and reports only the first of consecutive failures. The default logs a warning.
  default void onFailure(QuorateException failure) {
    Warnings.log("a candidate has failed and tries again", failure);
  }
}

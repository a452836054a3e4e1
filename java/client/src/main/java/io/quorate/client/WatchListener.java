package io.quorate.client;

import java.util.List;

/// Receives the events of a watch. Calls are sequential, on threads of the client. The client takes
/// no further events from the server until a call has returned.
public interface WatchListener {
  /// Called when the watch has begun, and will report every change from this revision on. Called
  /// again after an interruption or a change of the node, with the revision at which the watch
  /// resumes.
  default void onBegin(long revision) {}

  /// Reports the changes of one or more complete revisions in order. No change is missing or
  /// repeated.
  void onEvents(List<Event> events);

  /// Tells the listener that every change up to this revision has been reported.
  default void onProgress(long revision) {}

  /// Called when the connection has failed. The watch resumes after the last reported change as
  /// soon as a node answers; the next address is tried first.
  default void onInterruption(QuorateException failure) {}

  /// Called when the watch has ended for a reason other than [Watcher#close]. The failure is a
  /// [QuorateException.Compacted] if the next revision to report has been compacted.
  void onEnd(QuorateException failure);
}

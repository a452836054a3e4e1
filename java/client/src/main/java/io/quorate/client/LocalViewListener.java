package io.quorate.client;

import java.util.List;

/// Receives the events of a [LocalView]. Calls are sequential, on threads of the client. If one
/// throws, the thread's handler of uncaught exceptions gets the exception, and the view continues.
@FunctionalInterface
public interface LocalViewListener {

  /// Called after the view has applied the given changes. Each change has the previous state of its
  /// key. The view does not advance until this method has returned, so it must not call
  /// [LocalView#sync].
  ///
  /// The first load is reported as puts. A later load is reported as the differences that it finds,
  /// so the changes in between are skipped. Its deletions have the revision of the load.
  void onChanges(List<Event> changes);

  /// Called when the view has become [current][LocalView#isCurrent], for the first time or again.
  default void onCurrent() {}

  /// Called when the view is no longer current.
  default void onStale() {}

  /// Called when the view cannot load or watch its keys, for example because the user has lost the
  /// permission. It keeps trying, and reports only the first of consecutive failures. The default
  /// logs a warning.
  default void onFailure(QuorateException failure) {
    Warnings.log("a local view has failed and tries again", failure);
  }
}

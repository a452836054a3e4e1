package io.quorate.services.watch;

/// What a replay may spend on one revision. The lanes run beside each other, so a replay waits only
/// for the replays of its own kind.
///
/// The cost is not known in advance. So a watcher begins in the first lane, moves on at a revision
/// that needs more, and returns afterwards.
enum Lane {
  /// Few changes, and little memory.
  SHORT,
  /// Any number of changes, and little memory.
  LONG,
  /// Any number of changes, and the memory of a response.
  LARGE
}

package io.quorate.services.watch;

/// The cost class of a replay of watch events, which limits the changes and the memory that the
/// replay may spend on one revision. The lanes run beside each other, so a replay waits only for
/// the replays of its own lane.
///
/// The cost of a revision is not known in advance. So a watcher begins in the first lane, moves to
/// a more expensive lane at a revision that needs more, and returns afterwards.
enum Lane {
  /// The lane for revisions that have few changes, and whose events need little memory.
  SHORT,
  /// The lane for revisions that have any number of changes, but whose events need little memory.
  LONG,
  /// The lane for revisions that have any number of changes, and whose events may need as much
  /// memory as a whole response.
  LARGE
}

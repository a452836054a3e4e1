package io.quorate.client;

/// The keys and events to watch.
///
/// @param revision the first revision to report, or 0 for changes from now on
/// @param previous whether events include the previous state of the key
/// @param puts whether to report puts
/// @param deletions whether to report deletes
/// @param progress whether the server reports its revision from time to time while there are no
///   events
public record Watch(
    KeyRange range,
    long revision,
    boolean previous,
    boolean puts,
    boolean deletions,
    boolean progress) {

  public static Watch of(KeyRange range) {
    return new Watch(range, 0, false, true, true, false);
  }

  public Watch from(long someRevision) {
    return new Watch(range, someRevision, previous, puts, deletions, progress);
  }

  public Watch previous(boolean isIncluded) {
    return new Watch(range, revision, isIncluded, puts, deletions, progress);
  }

  public Watch puts(boolean isIncluded) {
    return new Watch(range, revision, previous, isIncluded, deletions, progress);
  }

  public Watch deletions(boolean isIncluded) {
    return new Watch(range, revision, previous, puts, isIncluded, progress);
  }

  public Watch progress(boolean isReported) {
    return new Watch(range, revision, previous, puts, deletions, isReported);
  }
}

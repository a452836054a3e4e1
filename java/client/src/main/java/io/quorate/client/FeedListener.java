package io.quorate.client;

import java.util.List;

/// Receives the changes of a [Feed] in batches. A batch has all changes between two read versions,
/// so it has each transaction completely or not at all. Calls are sequential, on threads of the
/// client, and the feed waits for them. An exception ends the feed.

public interface FeedListener {
  /// Reports changes of the present batch, in the order of their group. The calls for different
  /// groups are mixed, and a large batch takes many calls.
  void onEvents(String group, List<Event> events);

  /// Ends a batch, which may be empty. Make its changes visible now, and store the read version
  /// with them. A feed that begins after that version continues with the next batch.
  void onBatchEnd(ReadVersion version);

  /// Called when the cluster has not answered. The feed continues as soon as it does.
  default void onInterruption(QuorateException failure) {}

  /// Called when the feed has ended for a reason other than being closed, for example because
  /// changes were compacted, or a group was deleted. Discard the events of the unfinished batch.
  void onEnd(QuorateException failure);
}

package io.quorate.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The changes that [QuorateClient#feed] reports.
///
/// @param range the keys to report, in each group
/// @param after the feed has the groups of this read version, and reports the changes after it
/// @param interval the pause between two batches. Each batch takes a read version
/// @param previous whether events include the previous state of the key
/// @param directory see [#groupsListedIn]; null if the groups are fixed
public record Feed(
    KeyRange range,
    ReadVersion after,
    Duration interval,
    boolean previous,
    @Nullable KeyRange directory) {
  public Feed {
    if (interval.isNegative()) {
      throw new IllegalArgumentException("the interval of a feed is negative: " + interval);
    }
  }

  /// Returns a feed with a batch each second.
  public static Feed of(KeyRange range, ReadVersion after) {
    return new Feed(range, after, Duration.ofSeconds(1), false, null);
  }

  public Feed every(Duration pause) {
    return new Feed(range, after, pause, previous, directory);
  }

  public Feed previous(boolean isIncluded) {
    return new Feed(range, after, interval, isIncluded, directory);
  }

  /// Lets the feed follow a growing set of groups. Each value in this range of the client's own
  /// group names a group. A new one joins the feed with its whole history, in the first batch that
  /// ends after it was listed. So list a group before any transaction uses it, and begin the feed
  /// after a version from [QuorateClient#readVersionOfGroupsIn].
  public Feed groupsListedIn(KeyRange keys) {
    return new Feed(range, after, interval, previous, keys);
  }
}

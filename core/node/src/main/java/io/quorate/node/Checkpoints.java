package io.quorate.node;

/// Writes the checkpoints of all groups after a new journal segment has begun, and lets the journal
/// delete older segments. It handles a few groups at a time, because the checkpoints of 1,000
/// groups at once would stall the node's loop.
final class Checkpoints<R> {
  private static final int AT_ONCE = 16;

  private static final long PAUSE_NANOS = 5_000_000;

  private final Node<R> node;

  /// The list index of the group whose checkpoint is written first in the next pass over the
  /// groups. It rotates, so that each group is reached even if a new journal segment begins before
  /// all groups are done.
  private int next;

  private boolean isUnderWay;

  Checkpoints(Node<R> node) {
    this.node = node;
  }

  void onNewSegment() {
    node.groups().forEach(each -> each.replica().onNewSegment());
    if (!isUnderWay) {
      isUnderWay = true;
      node.after(PAUSE_NANOS, this::turn);
    }
  }

  private void turn() {
    node.table().formerLogs().trim();
    var groups = node.groups();
    int first = next;
    int done = 0;
    isUnderWay = false;
    for (int i = 0; i < groups.size(); i++) {
      int place = (first + i) % groups.size();
      var replica = groups.get(place).replica();
      if (done < AT_ONCE && (replica.releaseOlder() || replica.writeCheckpointIfDue())) {
        done++;
        next = place + 1;
      }
      isUnderWay |= replica.needsCheckpoint();
    }
    if (isUnderWay) {
      node.after(PAUSE_NANOS, this::turn);
    }
  }
}

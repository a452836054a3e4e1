package io.quorate.services.groups;

/// The figures of a group that is a tree. Connections and watches are counted for this replica.
public final class TreeCounts {
  private long znodes;
  private long connections;
  private long watches;

  /// 0 until they are counted, shortly after the start.
  public long znodes() {
    return znodes;
  }

  public long connections() {
    return connections;
  }

  public long watches() {
    return watches;
  }

  public void setZnodes(long count) {
    znodes = count;
  }

  public void addConnections(int count) {
    connections += count;
  }

  public void addWatches(int count) {
    watches += count;
  }
}

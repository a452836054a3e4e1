package io.quorate.services.groups;

/// The numbers of znodes, connections and watches of a group that is a ZooKeeper tree. Connections
/// and watches are counted only for this replica.
public final class TreeCounts {
  private long znodes;
  private long ephemerals;
  private long connections;
  private long watches;

  /// The number of znodes. It is 0 until they are counted, shortly after the start.
  public long znodes() {
    return znodes;
  }

  /// The number of ephemeral znodes among the [#znodes].
  public long ephemerals() {
    return ephemerals;
  }

  public long connections() {
    return connections;
  }

  public long watches() {
    return watches;
  }

  public void setZnodes(long all, long ephemeral) {
    znodes = all;
    ephemerals = ephemeral;
  }

  public void addConnections(int count) {
    connections += count;
  }

  public void addWatches(int count) {
    watches += count;
  }
}

package io.quorate.store.zookeeper.wire;

/// The types of watch events. Each names a kind of change to a znode.
public enum EventType {
  CREATED(1),
  DELETED(2),
  DATA_CHANGED(3),
  CHILDREN_CHANGED(4);

  private final int number;

  EventType(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }
}

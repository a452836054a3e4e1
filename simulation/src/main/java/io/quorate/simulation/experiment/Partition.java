package io.quorate.simulation.experiment;

/// A kind of network partition, as a pattern of working links. The leader has position 0, and the
/// other nodes have 1, 2, 3 ….
public enum Partition {
  /// The leader is isolated.
  LEADER_ISOLATED("leader cut off") {
    @Override
    public boolean isOpen(int from, int to, int nodes) {
      return from != 0 && to != 0;
    }
  },
  /// The leader can send but not receive.
  LEADER_DEAF("leader hears nobody") {
    @Override
    public boolean isOpen(int from, int to, int nodes) {
      return to != 0;
    }
  },
  /// The leader can receive but not send.
  LEADER_MUTE("leader reaches nobody") {
    @Override
    public boolean isOpen(int from, int to, int nodes) {
      return from != 0;
    }
  },
  /// A follower is isolated.
  FOLLOWER_ISOLATED("follower cut off") {
    @Override
    public boolean isOpen(int from, int to, int nodes) {
      return from != 1 && to != 1;
    }
  },
  /// A follower can send but not receive.
  FOLLOWER_DEAF("follower hears nobody") {
    @Override
    public boolean isOpen(int from, int to, int nodes) {
      return to != 1;
    }
  },
  /// A follower can receive but not send.
  FOLLOWER_MUTE("follower reaches nobody") {
    @Override
    public boolean isOpen(int from, int to, int nodes) {
      return from != 1;
    }
  },
  /// Two sides, with the leader in the minority.
  LEADER_WITH_MINORITY("split, leader with the minority") {
    @Override
    public boolean isOpen(int from, int to, int nodes) {
      int fewer = (nodes - 1) / 2;
      return from < fewer == to < fewer;
    }
  },
  /// Two sides, with the leader in the majority.
  LEADER_WITH_MAJORITY("split, leader with the majority") {
    @Override
    public boolean isOpen(int from, int to, int nodes) {
      int more = nodes - (nodes - 1) / 2;
      return from < more == to < more;
    }
  },
  /// A chain in which each node reaches only its neighbours. The leader is at an end.
  CHAIN("chain, leader at its end") {
    @Override
    public boolean isOpen(int from, int to, int nodes) {
      return Math.abs(from - to) == 1;
    }
  },
  /// The links form a star: one follower reaches all nodes, and they reach only that follower.
  STAR("star around a follower") {
    @Override
    public boolean isOpen(int from, int to, int nodes) {
      return from == 1 || to == 1;
    }
  },
  /// Two halves that are connected through one follower.
  BRIDGE("two halves bridged by a follower") {
    @Override
    public boolean isOpen(int from, int to, int nodes) {
      return from == 1 || to == 1 || isNear(from, nodes) == isNear(to, nodes);
    }

    private boolean isNear(int place, int nodes) {
      return place <= nodes / 2;
    }
  },
  /// The leader is isolated. The others form a star around a follower that lacks the last decided
  /// entries.
  STALE_STAR("star around a follower that lags, leader cut off") {
    @Override
    public boolean isOpen(int from, int to, int nodes) {
      int centre = nodes - 1;
      return from != 0 && to != 0 && (from == centre || to == centre);
    }

    @Override
    boolean isOpenBefore(int from, int to, int nodes) {
      int majority = nodes / 2 + 1;
      return from < majority && to < majority;
    }
  };

  private final String words;

  Partition(String words) {
    this.words = words;
  }

  /// Returns the name of this kind of partition in reports.
  public String label() {
    return words;
  }

  /// Whether a node has working links in both directions with a majority, including itself.
  /// Otherwise no node can lead.
  public boolean leavesQuorum(int nodes) {
    for (int one = 0; one < nodes; one++) {
      int reached = 1;
      for (int other = 0; other < nodes; other++) {
        if (one != other && isOpen(one, other, nodes) && isOpen(other, one, nodes)) {
          reached++;
        }
      }
      if (reached > nodes / 2) {
        return true;
      }
    }
    return false;
  }

  /// Whether the link from one node to another works. Nodes are given by their positions in the
  /// pattern, where the leader has position 0.
  public abstract boolean isOpen(int from, int to, int nodes);

  /// Whether a link works during the second before the partition begins. The cluster decides
  /// entries during that second.
  boolean isOpenBefore(int from, int to, int nodes) {
    return true;
  }
}

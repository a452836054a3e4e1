package io.quorate.services.groups;

import io.quorate.base.FeatureLevel;
import io.quorate.node.Group;
import io.quorate.node.Node;
import io.quorate.services.contention.Notices;
import io.quorate.store.KvStore;
import io.quorate.store.request.Outcome;

/// What serves the clients of one group on this node.
public final class GroupServices {
  private final ServedGroup served;
  private final Quota quota;
  private final GroupLoad load = new GroupLoad();
  private final TreeCounts treeCounts = new TreeCounts();
  private final LeaderlessStreams leaderless;

  private boolean isMachine;

  public GroupServices(ServedGroup served, Quota quota, LeaderlessStreams leaderless) {
    this.served = served;
    this.quota = quota;
    this.leaderless = leaderless;
  }

  /// The name of the group.
  public String name() {
    return served.groupName();
  }

  public ServedGroup served() {
    return served;
  }

  /// The streams that end when no leader is known.
  public LeaderlessStreams leaderless() {
    return leaderless;
  }

  public Group<Outcome> group() {
    return served.group();
  }

  public int number() {
    return served.group().number();
  }

  public KvStore store() {
    return served.store();
  }

  public Notices notices() {
    return served.locks().notices();
  }

  public GroupLoad load() {
    return load;
  }

  /// Whether the group is a tree, or may become one with the first session. A restored tree shows
  /// only once its feature level has risen.
  public boolean mayBeTree() {
    return number() != Node.DEFAULT_GROUP
        && (store().isTree()
            || store().revision() == 1
            || !FeatureLevel.TREES.isReachedAt(store().featureLevel()));
  }

  /// Whether the group is the log of a user's state machine. Only its leader knows.
  public boolean isMachine() {
    return isMachine && group().isLeader();
  }

  public void markMachine(boolean hasHead) {
    isMachine = hasHead;
  }

  public TreeCounts treeCounts() {
    return treeCounts;
  }

  public Quota quota() {
    return quota;
  }
}

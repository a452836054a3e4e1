package io.quorate.node.etcd;

import io.quorate.node.Group;
import io.quorate.node.RpcMethods;
import io.quorate.node.contention.Notices;
import io.quorate.store.KvStore;
import io.quorate.store.request.Outcome;

/// What serves the clients of one group on this node.
public final class GroupServices {
  private final EtcdMember member;
  private final Quota quota;
  private final LeaderlessStreams leaderless;
  private final RpcMethods rpcs;

  GroupServices(EtcdMember member, Quota quota, LeaderlessStreams leaderless, RpcMethods rpcs) {
    this.member = member;
    this.quota = quota;
    this.leaderless = leaderless;
    this.rpcs = rpcs;
  }

  /// The name of the group.
  public String name() {
    return member.groupName();
  }

  /// What clients can call.
  public RpcMethods rpcs() {
    return rpcs;
  }

  public EtcdMember member() {
    return member;
  }

  /// The streams that end when no leader is known.
  public LeaderlessStreams leaderless() {
    return leaderless;
  }

  public Group<Outcome> group() {
    return member.group();
  }

  public int number() {
    return member.group().number();
  }

  public KvStore store() {
    return member.store();
  }

  public Notices notices() {
    return member.locks().notices();
  }

  public Quota quota() {
    return quota;
  }
}

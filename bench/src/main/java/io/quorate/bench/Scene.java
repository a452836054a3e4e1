package io.quorate.bench;

import io.quorate.bench.systems.Contender.Product;

/// The benchmark scenarios, called *scenes*, in the order in which they run.
enum Scene {
  /// Creations, updates, counts, lists and watches of objects of some kilobytes.
  OBJECTS,
  /// Small writes, reads and watches through the Java client of each system, also of ZooKeeper.
  CLIENTS,
  /// ZooKeeper's Java client against a tree of Quorate and against ZooKeeper, and the pause after a
  /// server is killed.
  TREES,
  /// The CPU time on the node loop, without and with client loops. Only Quorate has them.
  LOOPS,
  /// Two minutes of 50 puts per second on a new cluster: latency, CPU time and memory.
  LIGHT,

  /// Three rows of [#LOAD], in less time.
  SMALL,
  /// Every kind of request, through leader and follower.
  LOAD,
  /// Puts of the Java client with and without a session.
  SESSIONS,
  /// Transactions across groups. Only Quorate has them.
  TRANSACTIONS,
  /// Puts to several groups at the same time.
  GROUPS,
  /// Puts and gets of a placed group at its replicas, forwarded, and routed by the Java client.
  PLACED,
  /// The time without writes after the leader is killed.
  KILL,
  /// Calls while each node of a warm cluster restarts in turn.
  ROLLING,
  /// Writes during a switch of protocol, and during the replacement of a node.
  MEMBERS,
  /// Puts and gets with mutual TLS and a user, beside the same without.
  SECURITY,
  /// The latency of one group's owner while another owner floods the cluster. In etcd, the two use
  /// different key prefixes.
  NEIGHBOURS,
  /// Each feature through each interface, ranked from the worst ratio down.
  FEATURES,
  /// Large lists at five and ten times the capacity of a node.
  OVERLOAD,
  /// The memory and CPU time of a hundred owners, beside many clusters of etcd.
  OWNERS,
  /// A delete and the end of a lease with a million keys, and a restart with ten million.
  BULK,
  /// Gigabytes of large values under the writes of a large Kubernetes cluster.
  SIZE,
  /// The cost of a continuous backup, and the speed of its replay. Only Quorate has one.
  BACKUP,

  /// The pause of a move from a running etcd, with a small and a large store.
  MOVE,

  /// A tree with ten million znodes, and the same in ZooKeeper.
  ZNODES,
  /// Calls in three regions, writes on narrow links, and a new member far away.
  REGIONS,
  /// Puts at a healthy node while the leader is silent, slow or half connected.
  SICK,
  /// Changes of leader in a hundred groups under CPU hogs, pauses and lost packets.
  CALM,
  /// Locks, also of ZooKeeper.
  LOCKS;

  /// Whether a system takes part in this scene. It applies to the scenes with two columns, for new
  /// and for warm clusters.
  boolean measures(Product system) {
    return switch (this) {
      case OBJECTS -> system != Product.ZOOKEEPER;
      case TREES, ZNODES -> system == Product.QUORATE || system == Product.ZOOKEEPER;
      default -> true;
    };
  }
}

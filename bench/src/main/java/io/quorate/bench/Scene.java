package io.quorate.bench;

import io.quorate.bench.systems.Contender.Product;

/// The benchmark scenarios, called *scenes*, in the order in which they run.
enum Scene {
  /// Measures creations, updates, counts, lists and watches of objects of a few kilobytes.
  OBJECTS,
  /// Measures small writes, reads and watches through the Java client of each system, including
  /// ZooKeeper.
  CLIENTS,
  /// Measures ZooKeeper's Java client against a Quorate tree and against ZooKeeper, and the pause
  /// after a server is killed.
  TREES,
  /// Measures the CPU time on the node loop, with and without client loops. Only Quorate has client
  /// loops.
  LOOPS,
  /// Measures latency, CPU time and memory during two minutes of 50 puts per second on a new
  /// cluster.
  LIGHT,

  /// A shorter version of [#LOAD], which makes only three of its measurements.
  SMALL,
  /// Measures every kind of request, sent to the leader and to a follower.
  LOAD,
  /// Puts of the Java client with and without a session.
  SESSIONS,
  /// Transactions across groups. Only Quorate has them.
  TRANSACTIONS,
  /// The payments of a sharded bank beside reports, and one counter with many clients.
  BANK,
  /// Puts to several groups at the same time.
  GROUPS,
  /// Measures puts and gets for a placed group in three ways: sent to its replicas, forwarded by
  /// another node, and routed by the Java client.
  PLACED,
  /// The time without writes after the leader is killed.
  KILL,
  /// Measures calls during a rolling restart of a warm cluster.
  ROLLING,
  /// Writes during a switch of protocol, and during the replacement of a node.
  MEMBERS,
  /// Compares puts and gets with mutual TLS and a user to the same calls without them.
  SECURITY,
  /// Measures the latency that one group's owner sees while another owner floods the cluster. In
  /// etcd, the two owners use different key prefixes.
  NEIGHBOURS,
  /// Times each feature through each interface, and ranks the results, beginning with Quorate's
  /// worst ratio to the other system.
  FEATURES,
  /// Overloads a node with large list requests, at five and ten times the rate that it can serve.
  OVERLOAD,
  /// Compares the memory and CPU time of a hundred owners in Quorate with those of many etcd
  /// clusters.
  OWNERS,
  /// Measures a delete of a million keys, the end of a lease with a million keys, and a restart
  /// with ten million keys.
  BULK,
  /// Measures a store with gigabytes of large values under the write load of a large Kubernetes
  /// cluster.
  SIZE,
  /// The cost of a continuous backup, and the speed of its replay. Only Quorate has one.
  BACKUP,

  /// Measures the pause during a migration from a running etcd, with a small and a large store.
  MOVE,

  /// Measures ten million znodes, in a Quorate tree and in ZooKeeper.
  ZNODES,
  /// Measures calls in a cluster across three regions, writes over links with little bandwidth, and
  /// the addition of a distant member.
  REGIONS,
  /// Puts at a healthy node while the leader is silent, slow or half connected.
  SICK,
  /// Counts the changes of leader in a hundred groups under CPU hogs, pauses and packet loss.
  CALM,
  /// Measures locks in all systems, including ZooKeeper.
  LOCKS;

  /// Returns whether a system takes part in this scene. The method applies to [#ZNODES], and to the
  /// scenes whose results have two columns, one for new and one for warm clusters.
  boolean measures(Product system) {
    return switch (this) {
      case OBJECTS -> system != Product.ZOOKEEPER;
      case TREES, ZNODES -> system == Product.QUORATE || system == Product.ZOOKEEPER;
      default -> true;
    };
  }
}

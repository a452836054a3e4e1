package io.quorate.node.queue;

import com.google.protobuf.ByteString;
import io.quorate.api.RangeRequest;
import io.quorate.node.etcd.GroupServices;
import io.quorate.node.watch.WatchHub;

/// The services for locks, elections and queues.
public final class QueueServices {
  private QueueServices() {}

  /// Adds these services to the others of a group, on which they are built.
  ///
  /// @param hub sends the changes of the group's store to watchers
  public static void addTo(GroupServices services, WatchHub hub) {
    var served = services.served();
    var rpcs = services.rpcs();
    var unary = rpcs.unary();
    var calls = new LocalCalls(unary);
    new QueueService(served, calls, hub).addTo(unary);
    var queue = new OwnerQueue(served, calls, hub, services.leaderless());
    new LockService(served, calls, queue).addTo(unary);
    new ElectionService(served, calls, queue, hub, services.leaderless()).addTo(rpcs);
  }

  /// The keys of a lock or an election.
  public static RangeRequest keysOf(ByteString name) {
    return OwnerQueue.keysOf(name).build();
  }
}

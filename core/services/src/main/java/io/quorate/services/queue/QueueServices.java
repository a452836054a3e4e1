package io.quorate.services.queue;

import io.quorate.services.groups.GroupServices;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.watch.WatchHub;
import java.util.List;

/// The services for locks, elections and queues.
public final class QueueServices {
  public static final List<MethodTable<?>> TABLES =
      List.of(QueueService.METHODS, LockService.METHODS, ElectionService.METHODS);

  private QueueServices() {}

  /// Adds these services to the others of a group, on which they are built.
  ///
  /// @param hub sends the changes of the group's store to watchers
  public static void addTo(GroupServices services, WatchHub hub, OtherReplicas others) {
    var served = services.served();
    var calls = new LocalCalls(served.rpcs().unary());
    served.offer(QueueService.METHODS, new QueueService(served, calls, hub));
    var queue = new OwnerQueue(served, calls, hub, services.leaderless(), others);
    served.offer(LockService.METHODS, new LockService(calls, queue));
    served.offer(
        ElectionService.METHODS,
        new ElectionService(served, calls, queue, hub, services.leaderless()));
  }
}

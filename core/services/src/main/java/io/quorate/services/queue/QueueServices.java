package io.quorate.services.queue;

import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.watch.WatchHub;
import java.util.List;

/// The services for locks, elections and queues.
public final class QueueServices {
  public static final List<MethodTable<?>> TABLES =
      List.of(QueueService.METHODS, LockService.METHODS, ElectionService.METHODS);

  private QueueServices() {}

  /// Adds the services for locks, elections and queues to a group. They are built on the group's
  /// other services.
  ///
  /// @param hub sends the changes of the group's store to watchers
  public static void addTo(ServedGroup services, WatchHub hub, OtherReplicas others) {
    var calls = new LocalCalls(services);
    services.offer(QueueService.METHODS, new QueueService(services, calls, hub));
    var queue = new OwnerQueue(services, calls, hub, services.leaderless(), others);
    services.offer(LockService.METHODS, new LockService(calls, queue));
    services.offer(
        ElectionService.METHODS,
        new ElectionService(services, calls, queue, hub, services.leaderless()));
  }
}

package io.quorate.services.etcd;

import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServiceDescriptor;
import io.quorate.api.AuthGrpc;
import io.quorate.api.ClusterGrpc;
import io.quorate.api.KVGrpc;
import io.quorate.api.LeaseGrpc;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.WatchGrpc;
import io.quorate.api.election.ElectionGrpc;
import io.quorate.api.lock.LockGrpc;
import io.quorate.api.quorate.BackupsGrpc;
import io.quorate.api.quorate.DevGrpc;
import io.quorate.api.quorate.EtcdMoveGrpc;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.api.quorate.InspectGrpc;
import io.quorate.api.quorate.MembersGrpc;
import io.quorate.api.quorate.QueuesGrpc;
import io.quorate.api.quorate.SessionsGrpc;
import io.quorate.api.quorate.TransactionsGrpc;
import io.quorate.api.quorate.UsersGrpc;
import io.quorate.node.Group;
import io.quorate.node.Node;
import io.quorate.services.contention.LockWaits;
import io.quorate.services.groups.ReplicatedMemory;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.groups.SessionService;
import io.quorate.services.lease.Lessor;
import io.quorate.services.rpc.IgnoredRequests;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.services.watch.WatchHub;
import io.quorate.store.KvStore;
import io.quorate.store.cluster.users.Rights;
import io.quorate.store.etcd.request.Outcome;
import java.util.List;
import java.util.function.Function;

/// Assembles the services of one group.
public final class EtcdServices {
  /// The settings that stay fixed while a node runs.
  ///
  /// @param version the software version
  /// @param maxRequestBytes maximum size of a command
  /// @param maxTxnOps maximum number of operations in a transaction
  /// @param watchProgress interval of progress notifications for idle watchers in nanoseconds
  /// @param quotaBytes storage quota above which puts are refused; negative: no quota
  /// @param maxLearners maximum number of nodes with the role of a learner
  public record Settings(
      String version,
      int maxRequestBytes,
      int maxTxnOps,
      long watchProgress,
      long quotaBytes,
      int maxLearners,
      PeerRules peers) {}

  /// Which nodes may become members.
  ///
  /// @param autoJoin whether an empty node that asks to join is added, or replaces a lost one
  /// @param areTrusted whether peers are trusted, so that nodes may join automatically even while
  ///   clients have to authenticate
  /// @param clientsNeedCertificates whether clients must prove who they are even while
  ///   authentication is off
  /// @param needTls whether this node accepts peers only with TLS
  public record PeerRules(
      boolean autoJoin, boolean areTrusted, boolean clientsNeedCertificates, boolean needTls) {}

  /// The supported version of etcd's API, as reported to clients.
  public static final String API_VERSION = "3.7.0";

  /// How much larger than the largest command a gRPC message may be. Fragments of watch responses
  /// have the same limit (etcd-135).
  public static final int MESSAGE_OVERHEAD = 512 << 10;

  /// The descriptors of the gRPC services of which Quorate supports methods.
  public static final List<ServiceDescriptor> SERVICES =
      List.of(
          KVGrpc.getServiceDescriptor(),
          ClusterGrpc.getServiceDescriptor(),
          MaintenanceGrpc.getServiceDescriptor(),
          AuthGrpc.getServiceDescriptor(),
          WatchGrpc.getServiceDescriptor(),
          LeaseGrpc.getServiceDescriptor(),
          LockGrpc.getServiceDescriptor(),
          ElectionGrpc.getServiceDescriptor(),
          InspectGrpc.getServiceDescriptor(),
          SessionsGrpc.getServiceDescriptor(),
          QueuesGrpc.getServiceDescriptor(),
          GroupsGrpc.getServiceDescriptor(),
          MembersGrpc.getServiceDescriptor(),
          BackupsGrpc.getServiceDescriptor(),
          EtcdMoveGrpc.getServiceDescriptor(),
          DevGrpc.getServiceDescriptor(),
          UsersGrpc.getServiceDescriptor(),
          TransactionsGrpc.getServiceDescriptor());

  /// The methods of the services in this package.
  public static final List<MethodTable<?>> TABLES =
      List.of(
          KeyValueService.METHODS,
          RangeStreamService.METHODS,
          WatchService.METHODS,
          LeaseService.METHODS,
          SessionService.METHODS,
          MaintenanceService.METHODS,
          AlarmService.METHODS,
          SnapshotService.METHODS,
          PrefixService.METHODS,
          FollowingService.METHODS,
          InspectService.METHODS);

  private EtcdServices() {}

  /// Builds what a running node offers to the clients of one group, except locks, elections and
  /// queues. `io.quorate.services.queue.QueueServices` builds those on top of the result.
  ///
  /// @param name the name of the group
  /// @param hub sends the store's changes to watchers
  /// @param times records the latencies of reads
  /// @param warnings gives the warnings of the process, for the status
  public static ServedGroup of(
      Node<Outcome> node,
      String name,
      Group<Outcome> group,
      KvStore store,
      WatchHub hub,
      LockWaits locks,
      ReplicatedMemory memory,
      Lessor lessor,
      ReadLatencies times,
      Function<Rights, List<String>> warnings,
      Settings settings) {
    var served =
        new ServedGroup(
            node,
            name,
            group,
            store,
            locks,
            memory,
            settings.quotaBytes(),
            settings.maxRequestBytes());
    var reads = new ConsistentReads(served);
    var quota = served.quota();
    var leaderless = served.leaderless();

    served.offer(
        KeyValueService.METHODS,
        new KeyValueService(served, reads, quota, settings.maxTxnOps(), times));

    served.offer(MaintenanceService.METHODS, new MaintenanceService(served, times, quota));
    served.offer(AlarmService.METHODS, new AlarmService(served));
    served.offer(SessionService.METHODS, served.sessions());
    served.offer(SnapshotService.METHODS, new SnapshotService(served, leaderless, times));
    served.offer(
        RangeStreamService.METHODS,
        new RangeStreamService(served, reads, leaderless, settings.maxRequestBytes()));
    served.offer(PrefixService.METHODS, new PrefixService(store));
    served.offer(FollowingService.METHODS, new FollowingService(served));
    served.offer(InspectService.METHODS, new InspectService(served, settings.version(), warnings));
    served.offer(
        WatchService.METHODS,
        new WatchService(
            served,
            hub,
            leaderless,
            settings.watchProgress(),
            settings.maxRequestBytes() + MESSAGE_OVERHEAD));
    served.offer(LeaseService.METHODS, new LeaseService(served, quota, lessor, leaderless));
    return served;
  }

  /// Returns the methods of all services for a node that is out of service. Each method fails with
  /// the given reason.
  public static RpcMethods outOfService(String why) {
    var error = RpcError.outOfService(why);

    var rpcs = new RpcMethods();
    for (var service : SERVICES) {
      for (var method : service.getMethods()) {
        var name = method.getFullMethodName();
        if (method.getType() == MethodType.UNARY) {
          rpcs.unary().put(name, (metadata, request, reply) -> reply.fail(error));
        } else {
          rpcs.streams().put(name, (metadata, responses) -> refused(responses, error));
        }
      }
    }
    return rpcs;
  }

  private static StreamRpc.Requests refused(StreamRpc.Responses responses, RpcError why) {
    responses.fail(why);
    return IgnoredRequests.INSTANCE;
  }
}

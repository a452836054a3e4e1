package io.quorate.services;

import io.quorate.services.auth.Authorizer;
import io.quorate.services.backup.BackupService;
import io.quorate.services.backup.LogService;
import io.quorate.services.backup.RestoreService;
import io.quorate.services.commit.TransactionService;
import io.quorate.services.commit.UnfinishedTransactions;
import io.quorate.services.cut.ReadVersionService;
import io.quorate.services.dev.DevService;
import io.quorate.services.directory.GroupListService;
import io.quorate.services.directory.GroupService;
import io.quorate.services.directory.LeaderMoveService;
import io.quorate.services.directory.OverviewService;
import io.quorate.services.directory.TakeoverService;
import io.quorate.services.etcd.EtcdServices;
import io.quorate.services.groups.AdminSessionService;
import io.quorate.services.health.HealthService;
import io.quorate.services.members.MemberServices;
import io.quorate.services.queue.QueueServices;
import io.quorate.services.recovery.RecoveryService;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.traffic.TopService;
import io.quorate.services.zookeeper.TreeService;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The declarations of all methods that clients can call. The declarations can be used without a
/// running node.
public final class ClientApi {
  private static final List<MethodTable<?>> OF_ALL_GROUPS =
      List.of(
          AdminSessionService.METHODS,
          GroupService.METHODS,
          GroupListService.METHODS,
          RestoreService.METHODS,
          RecoveryService.METHODS,
          OverviewService.METHODS,
          HealthService.METHODS,
          TopService.METHODS,
          LeaderMoveService.METHODS,
          BackupService.METHODS,
          LogService.METHODS,
          DevService.METHODS,
          TakeoverService.METHODS,
          TransactionService.METHODS,
          ReadVersionService.METHODS,
          UnfinishedTransactions.METHODS);

  private static final Map<String, ApiMethod<?>> BY_NAME = new TreeMap<>();

  static {
    Stream.of(
            EtcdServices.TABLES,
            QueueServices.TABLES,
            MemberServices.TABLES,
            Authorizer.TABLES,
            List.<MethodTable<?>>of(TreeService.METHODS),
            OF_ALL_GROUPS)
        .flatMap(List::stream)
        .forEach(table -> table.rows().forEach(row -> add(row.method())));
  }

  private ClientApi() {}

  private static void add(ApiMethod<?> method) {
    if (BY_NAME.put(method.name(), method) != null) {
      throw new IllegalStateException(method.name() + " is declared twice");
    }
  }

  /// Returns the declaration of the method with this name.
  ///
  /// @param name a full name, such as `etcdserverpb.KV/Put`
  /// @throws IllegalArgumentException if the method has no declaration
  public static ApiMethod<?> named(String name) {
    var method = BY_NAME.get(name);
    if (method == null) {
      throw new IllegalArgumentException(name + " is not declared: add it to a MethodTable");
    }
    return method;
  }
}

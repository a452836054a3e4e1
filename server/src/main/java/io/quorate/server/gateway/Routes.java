package io.quorate.server.gateway;

import static java.util.Map.entry;

import java.util.List;
import java.util.Map;

/// The paths of the API's methods (etcd-J1, J8).
public final class Routes {
  static final String OWN_PREFIX = "/quorate/v1/";
  static final List<String> PREFIXES = List.of("/v3/", "/v3beta/", OWN_PREFIX);

  private static final String OWN_PACKAGE = "quorate.v1.";

  /// etcd's methods without their package, and their paths below `/v3/`.
  private static final Map<String, String> ETCD =
      Map.ofEntries(
          entry("KV/Range", "kv/range"),
          entry("KV/Put", "kv/put"),
          entry("KV/DeleteRange", "kv/deleterange"),
          entry("KV/Txn", "kv/txn"),
          entry("KV/Compact", "kv/compaction"),
          entry("Watch/Watch", "watch"),
          entry("Lease/LeaseGrant", "lease/grant"),
          entry("Lease/LeaseRevoke", "lease/revoke kv/lease/revoke"),
          entry("Lease/LeaseKeepAlive", "lease/keepalive"),
          entry("Lease/LeaseTimeToLive", "lease/timetolive kv/lease/timetolive"),
          entry("Lease/LeaseLeases", "lease/leases kv/lease/leases"),
          entry("Cluster/MemberAdd", "cluster/member/add"),
          entry("Cluster/MemberRemove", "cluster/member/remove"),
          entry("Cluster/MemberUpdate", "cluster/member/update"),
          entry("Cluster/MemberList", "cluster/member/list"),
          entry("Cluster/MemberPromote", "cluster/member/promote"),
          entry("Maintenance/Alarm", "maintenance/alarm"),
          entry("Maintenance/Status", "maintenance/status"),
          entry("Maintenance/Defragment", "maintenance/defragment"),
          entry("Maintenance/Hash", "maintenance/hash"),
          entry("Maintenance/HashKV", "maintenance/hashkv"),
          entry("Maintenance/Snapshot", "maintenance/snapshot"),
          entry("Maintenance/MoveLeader", "maintenance/transfer-leadership"),
          entry("Maintenance/Downgrade", "maintenance/downgrade"),
          entry("Auth/AuthEnable", "auth/enable"),
          entry("Auth/AuthDisable", "auth/disable"),
          entry("Auth/AuthStatus", "auth/status"),
          entry("Auth/Authenticate", "auth/authenticate"),
          entry("Auth/UserAdd", "auth/user/add"),
          entry("Auth/UserGet", "auth/user/get"),
          entry("Auth/UserList", "auth/user/list"),
          entry("Auth/UserDelete", "auth/user/delete"),
          entry("Auth/UserChangePassword", "auth/user/changepw"),
          entry("Auth/UserGrantRole", "auth/user/grant"),
          entry("Auth/UserRevokeRole", "auth/user/revoke"),
          entry("Auth/RoleAdd", "auth/role/add"),
          entry("Auth/RoleGet", "auth/role/get"),
          entry("Auth/RoleList", "auth/role/list"),
          entry("Auth/RoleDelete", "auth/role/delete"),
          entry("Auth/RoleGrantPermission", "auth/role/grant"),
          entry("Auth/RoleRevokePermission", "auth/role/revoke"),
          entry("Lock/Lock", "lock/lock"),
          entry("Lock/Unlock", "lock/unlock"),
          entry("Election/Campaign", "election/campaign"),
          entry("Election/Proclaim", "election/proclaim"),
          entry("Election/Leader", "election/leader"),
          entry("Election/Observe", "election/observe"),
          entry("Election/Resign", "election/resign"));

  private Routes() {}

  /// @param method a full name, such as `etcdserverpb.KV/Put`
  /// @return empty for `RangeStream`, which has no path in etcd either
  public static List<String> of(String method) {
    if (method.startsWith(OWN_PACKAGE)) {
      return List.of(OWN_PREFIX + method.substring(OWN_PACKAGE.length()));
    }
    var paths = ETCD.get(method.substring(method.indexOf('.') + 1));
    return paths == null
        ? List.of()
        : List.of(paths.split(" ")).stream()
            .flatMap(path -> List.of("/v3/" + path, "/v3beta/" + path).stream())
            .toList();
  }
}

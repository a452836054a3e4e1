package io.quorate.cli.admin.move.adapters;

import io.quorate.api.errors.Failure;
import io.quorate.cli.options.ClusterOptions;
import io.quorate.move.calls.QuorateUsers;
import io.quorate.move.calls.Target;
import io.quorate.move.calls.TenantImport;
import io.quorate.move.ports.MoveException;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.users.TenantUsers;
import java.util.List;
import java.util.function.Function;

/// Reads and imports the users of a tenant with the calls of a migration, which carry the hashes of
/// passwords. The Java client does not offer them.
public record TenantCalls(ClusterOptions cluster, String group) {
  /// Reads the users and roles of the tenant.
  public TenantUsers read() {
    return call(Target::readTenant);
  }

  /// Whether the command's user has the role `root`, which [#add] needs.
  public static boolean mayAdd(ClusterOptions cluster) {
    try {
      var _ = new TenantCalls(cluster, GroupEntry.DEFAULT).call(Target::load);
      return true;
    } catch (MoveException e) {
      if (e.is(Failure.PERMISSION_DENIED)) {
        return false;
      }
      throw e;
    }
  }

  /// Adds the imported users and roles to the tenant, which keeps its other users and roles.
  ///
  /// @return the users whose password hashes the cluster has refused as too costly to check
  public List<String> add(TenantImport imported) {
    return call(target ->
        new QuorateUsers(target.members(), new SystemClock())
            .set(imported, target.requireTenant(), true));
  }

  private <T> T call(Function<Target, T> work) {
    var settings = GrpcNetwork.settingsOf(cluster.access());
    try (var target = new Target(group, settings, new SystemClock())) {
      target.logIn();
      return work.apply(target);
    }
  }
}

package io.quorate.cli.admin.move.adapters;

import io.quorate.cli.options.ClusterOptions;
import io.quorate.move.calls.QuorateUsers;
import io.quorate.move.calls.Target;
import io.quorate.move.calls.TenantImport;
import io.quorate.store.cluster.users.TenantUsers;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads and imports the users of a tenant with the calls of a migration, which carry the hashes of
/// passwords. The Java client does not offer them.
public record TenantCalls(ClusterOptions cluster, String group) {
  /// @return null while some node is too old for the users of tenants
  public @Nullable TenantUsers read() {
    try (var target = connect()) {
      return target.readTenant();
    }
  }

  /// The tenant keeps its other users and roles.
  ///
  /// @return the users whose password hashes are too costly
  public List<String> add(TenantImport imported) {
    try (var target = connect()) {
      return new QuorateUsers(target.members(), new SystemClock())
          .set(imported, target.requireTenant(), true);
    }
  }

  private Target connect() {
    return new Target(group, GrpcNetwork.settingsOf(cluster.access()), new SystemClock());
  }
}

package io.quorate.store.cluster.users;

import io.quorate.store.etcd.command.Authority;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What one version of the policy allows a caller.
///
/// @param user null if authentication is off, or if the call needs no user
public record Permit(long version, @Nullable User user, Rights rights) {
  /// The permit of a client of a cluster that never had users.
  public static final Permit ANONYMOUS = new Permit(0, null, Rights.ROOT);

  /// Returns the authority that this caller's commands carry in a group.
  ///
  /// @param namesLease whether the command names a lease, and so needs the ranges that the user may
  ///   write in the group
  public Authority authority(int group, boolean namesLease) {
    if (user == null) {
      return version == 0 ? Authority.ANONYMOUS : new Authority(version, 0, false, List.of());
    }
    var writable =
        namesLease && !rights.isRoot() ? rights.writable(group).ranges() : List.<KeyRange>of();
    return new Authority(version, user.id(), rights.isRoot(), writable);
  }

  /// The authority for a command in a group.
  public Authority authority(int group, Command command) {
    return authority(group, !rights.isRoot() && !command.action().namedLeases().isEmpty());
  }
}

package io.quorate.cli.admin.snapshots;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.cli.admin.move.adapters.TenantCalls;
import io.quorate.cli.options.ClusterOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.server.auth.BcryptPasswords;
import io.quorate.server.restore.SnapshotUsers;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.users.TenantUsers;
import io.quorate.store.cluster.users.User;
import io.quorate.store.state.snapshot.StoreImport;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the users to include in the export of a group. Only the snapshot of `default` contains
/// users.
final class ExportedUsers {
  /// The bcrypt cost for hashing a password, which is etcd's default.
  private static final int BCRYPT_COST = 10;

  /// Thrown to end the download of a snapshot as soon as its users have arrived.
  private static final class Complete extends IOException {}

  private ExportedUsers() {}

  /// Whether authentication is on. If the node refuses to tell, it is assumed to be on.
  static boolean areRequired(QuorateClient client) {
    try {
      return client.auth().status().enabled();
    } catch (QuorateException e) {
      // etcd 3.4 lacks the call that reports the status of authentication
      return !e.code().equals("UNIMPLEMENTED");
    }
  }

  /// Returns the users to export with the command's group.
  ///
  /// @return null for `default`, and at the URL of a group, which does not serve `default`
  static StoreImport.@Nullable Users of(SnapshotSource source, ClusterOptions cluster)
      throws IOException {
    var client = source.client().inGroup(GroupEntry.DEFAULT);
    if (hasHome(client)) {
      var tenant = new TenantCalls(cluster, cluster.groupName()).read();
      return SnapshotUsers.ofTenant(tenant == null ? ownerAlone(client, cluster) : tenant);
    } else if (cluster.groupName().equals(GroupEntry.DEFAULT) || source.isUrlOfGroup()) {
      return null;
    }
    try {
      return download(client).ofGroup(cluster.groupName());
    } catch (MalformedException e) {
      throw EtcdDownload.unusable(e);
    }
  }

  /// Returns the users of a tenant at a node of version 0.8.0, where a tenant has only its owner.
  /// Such a node does not reveal the hash of the owner's password, so the password of the command's
  /// login is hashed instead.
  private static TenantUsers ownerAlone(QuorateClient client, ClusterOptions cluster) {
    var home = client.groups().listUsage().getFirst();
    var logins = cluster.access().logins();
    var hash =
        logins.isEmpty()
            ? null
            : new BcryptPasswords(BCRYPT_COST).hash(logins.getFirst().password());
    return new TenantUsers(
        home.status().name(), new User(home.owner(), 0, hash, 0, List.of()), List.of(), List.of());
  }

  /// Whether the caller is a tenant. A tenant sees only the group that it owns, so its list of
  /// groups lacks `default`.
  private static boolean hasHome(QuorateClient client) {
    try {
      return client.groups().listSerializable().stream()
          .noneMatch(group -> group.name().equals(GroupEntry.DEFAULT));
    } catch (QuorateException e) {
      if (e.code().equals("UNIMPLEMENTED")) {
        return false; // etcd has no groups
      }
      throw e;
    }
  }

  private static SnapshotUsers download(QuorateClient ofDefault) throws IOException {
    var users = new SnapshotUsers();
    try {
      ofDefault
          .maintenance()
          .snapshot((piece, _) -> {
            try {
              if (!users.add(Bytes.of(piece))) {
                throw new Complete();
              }
            } catch (MalformedException e) {
              throw EtcdDownload.unusable(e);
            }
          });
    } catch (Complete e) {
      // The users have arrived, and the keys of `default` that follow them are not needed.
    }
    return users;
  }
}

package io.quorate.cli.admin.snapshots;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.cli.admin.move.adapters.TenantCalls;
import io.quorate.cli.options.ClusterOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.server.restore.SnapshotUsers;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.state.snapshot.StoreImport;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Finds the users to include in the export of a group. Only the snapshot of `default` contains
/// users.
final class ExportedUsers {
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
      return SnapshotUsers.ofTenant(new TenantCalls(cluster, cluster.groupName()).read());
    } else if (cluster.groupName().equals(GroupEntry.DEFAULT) || source.isUrlOfGroup()) {
      return null;
    }
    try {
      return download(client).ofGroup(cluster.groupName());
    } catch (MalformedException e) {
      throw EtcdDownload.unusable(e);
    }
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

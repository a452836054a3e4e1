package io.quorate.server.restore;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.api.auth.UserAddOptions;
import io.quorate.base.Bytes;
import io.quorate.store.cluster.users.Permission;
import io.quorate.store.cluster.users.Role;
import io.quorate.store.cluster.users.User;
import io.quorate.store.state.snapshot.StoreImport;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;

/// Writes the buckets that [EtcdUsers] reads. Roles keep only their permissions in `default`. The
/// users and roles of tenants are left out, because they belong to other groups.
final class EtcdUsersExport {
  private EtcdUsersExport() {}

  /// Writes the users, roles and authentication settings to etcd's buckets.
  ///
  /// @return the number of permissions that were left out
  static long write(StoreImport.Users all, BoltWriter buckets) throws IOException {
    var users = all.users().stream().filter(user -> !user.isTenantUser()).toList();
    var roles = all.roles().stream().filter(role -> role.home() == User.NO_HOME).toList();
    var settings = buckets.bucket(EtcdUsers.SETTINGS_BUCKET);
    settings.put(
        Bytes.utf8(EtcdUsers.ENABLED), Bytes.of(new byte[] {(byte) (all.isEnabled() ? 1 : 0)}));
    settings.put(Bytes.utf8(EtcdUsers.REVISION), EtcdExport.number(all.revision()));
    fill(buckets.bucket(EtcdUsers.USER_BUCKET), users, User::name, EtcdUsersExport::user);
    fill(buckets.bucket(EtcdUsers.ROLE_BUCKET), roles, Role::name, EtcdUsersExport::role);
    return roles.stream()
        .flatMap(role -> role.permissions().stream())
        .filter(permission -> !isKept(permission))
        .count();
  }

  /// Fills a bucket with records, sorted by the UTF-8 bytes of their names. That order differs from
  /// the order of Java's strings.
  private static <T> void fill(
      BoltWriter.Tree bucket,
      List<T> records,
      Function<T, String> name,
      Function<T, MessageLite> message)
      throws IOException {
    var sorted = new TreeMap<Bytes, T>();
    records.forEach(each -> sorted.put(Bytes.utf8(name.apply(each)), each));
    for (var each : sorted.entrySet()) {
      bucket.put(each.getKey(), Bytes.of(message.apply(each.getValue()).toByteArray()));
    }
  }

  /// Encodes a user. The roles are sorted by their UTF-8, because etcd finds them by a binary
  /// search in that order.
  private static MessageLite user(User user) {
    var hash = user.password();
    return io.quorate.api.auth.User.newBuilder()
        .setName(ByteString.copyFromUtf8(user.name()))
        .setPassword(hash == null ? ByteString.EMPTY : ByteString.copyFromUtf8(hash))
        .addAllRoles(user.roles().stream().map(Bytes::utf8).sorted().map(Bytes::toUtf8).toList())
        .setOptions(UserAddOptions.newBuilder().setNoPassword(hash == null))
        .build();
  }

  private static MessageLite role(Role role) {
    var message =
        io.quorate.api.auth.Role.newBuilder().setName(ByteString.copyFromUtf8(role.name()));
    for (var permission : role.permissions()) {
      if (isKept(permission)) {
        message.addKeyPermission(
            io.quorate.api.auth.Permission.newBuilder()
                .setPermTypeValue(permission.type().number())
                .setKey(ByteString.copyFrom(permission.key().toArray()))
                .setRangeEnd(ByteString.copyFrom(permission.rangeEnd().toArray())));
      }
    }
    return message.build();
  }

  private static boolean isKept(Permission permission) {
    return permission.group() == Permission.DEFAULT_GROUP;
  }
}

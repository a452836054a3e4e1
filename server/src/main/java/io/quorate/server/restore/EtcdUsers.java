package io.quorate.server.restore;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.store.cluster.users.Permission;
import io.quorate.store.cluster.users.Role;
import io.quorate.store.cluster.users.User;
import io.quorate.store.state.snapshot.StoreImport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Reads the users and roles in a file of etcd. All permissions go to the group `default`.
///
/// | bucket | key | value |
/// | --- | --- | --- |
/// | `auth` | `authEnabled` | the byte 1 if authentication is on |
/// | `auth` | `authRevision` | 8 bytes, big-endian |
/// | `authUsers` | name | `authpb.User`, with a bcrypt hash as password |
/// | `authRoles` | name | `authpb.Role` |
final class EtcdUsers {
  static final String SETTINGS_BUCKET = "auth";
  static final String USER_BUCKET = "authUsers";
  static final String ROLE_BUCKET = "authRoles";
  static final String ENABLED = "authEnabled";
  static final String REVISION = "authRevision";

  private final List<User> users = new ArrayList<>();
  private final List<Role> roles = new ArrayList<>();
  private boolean isEnabled;
  private long revision;

  private EtcdUsers() {}

  static StoreImport.Users of(BoltFile buckets) throws IOException, MalformedException {
    var found = new EtcdUsers();
    buckets.forEach(SETTINGS_BUCKET, found::setting);
    buckets.forEach(USER_BUCKET, found::user);
    buckets.forEach(ROLE_BUCKET, found::role);
    if (found.isEnabled
        && found.users.stream().noneMatch(each -> each.name().equals(User.ROOT) && each.isRoot())) {
      throw new MalformedException(
          "authentication is on, but there is no user root with that role");
    }
    return new StoreImport.Users(found.isEnabled, found.revision, found.users, found.roles);
  }

  /// Reads a setting for authentication. It is validated strictly, because damage must not turn
  /// authentication off unnoticed.
  private void setting(Bytes key, Bytes value) throws MalformedException {
    var name = key.toUtf8();
    if (name.equals(ENABLED) && value.length() == 1 && (value.at(0) & ~1) == 0) {
      isEnabled = value.at(0) == 1;
    } else if (name.equals(REVISION) && value.length() == 8 && value.at(0) == 0) {
      revision = new WireReader(value).u64();
    } else {
      throw new MalformedException("its settings for authentication are damaged");
    }
  }

  private void user(Bytes key, Bytes value) throws MalformedException {
    var user = parse(io.quorate.api.auth.User.parser(), value, key);
    boolean hasNoPassword = user.getOptions().getNoPassword() || user.getPassword().isEmpty();
    var hash = hasNoPassword ? null : user.getPassword().toStringUtf8();
    users.add(new User(name(key, user.getName()), users.size() + 1, hash, 0, user.getRolesList()));
  }

  private void role(Bytes key, Bytes value) throws MalformedException {
    var role = parse(io.quorate.api.auth.Role.parser(), value, key);
    var permissions = new ArrayList<Permission>();
    for (var each : role.getKeyPermissionList()) {
      permissions.add(
          new Permission(
              Permission.DEFAULT_GROUP,
              Permission.Type.of(each.getPermTypeValue()),
              Bytes.of(each.getKey().toByteArray()),
              Bytes.of(each.getRangeEnd().toByteArray())));
    }
    roles.add(new Role(name(key, role.getName()), permissions));
  }

  private static <T> T parse(Parser<T> parser, Bytes value, Bytes key) throws MalformedException {
    try {
      return parser.parseFrom(value.array(), value.offset(), value.length());
    } catch (InvalidProtocolBufferException e) {
      throw damaged(key);
    }
  }

  private static String name(Bytes key, ByteString name) throws MalformedException {
    if (!name.isValidUtf8() || !key.equals(Bytes.of(name.toByteArray()))) {
      throw damaged(key);
    }
    return name.toStringUtf8();
  }

  private static MalformedException damaged(Bytes name) {
    return new MalformedException(
        "the user or role %s is damaged, or its name is not UTF-8".formatted(name));
  }
}

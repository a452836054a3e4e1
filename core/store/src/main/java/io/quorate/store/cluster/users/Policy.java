package io.quorate.store.cluster.users;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.WireWriter;
import io.quorate.store.cluster.users.PolicyChange.AddRole;
import io.quorate.store.cluster.users.PolicyChange.AddUser;
import io.quorate.store.cluster.users.PolicyChange.ChangePassword;
import io.quorate.store.cluster.users.PolicyChange.DeleteRole;
import io.quorate.store.cluster.users.PolicyChange.DeleteUser;
import io.quorate.store.cluster.users.PolicyChange.Disable;
import io.quorate.store.cluster.users.PolicyChange.Enable;
import io.quorate.store.cluster.users.PolicyChange.GrantPermission;
import io.quorate.store.cluster.users.PolicyChange.GrantRole;
import io.quorate.store.cluster.users.PolicyChange.RevokePermission;
import io.quorate.store.cluster.users.PolicyChange.RevokeRole;
import io.quorate.store.etcd.command.Authority;
import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.memtable.Memtable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Users, roles, and whether authentication is on (etcd-A1, A11, A15, A17). Only the group
/// `default` has a policy. The policy of other groups stays empty.
public final class Policy {
  /// Maximum size of an encoded user or role.
  public static final int MAX_RECORD_BYTES = 1 << 20;

  /// Maximum size of all users and roles. They stay on the heap.
  public static final long MAX_BYTES = 16 << 20;

  /// Estimated heap use of a user or role in addition to its bytes. All replicas count alike.
  private static final int OVERHEAD = 200;

  private final AuthRecords.Writer records;
  private final TreeMap<String, User> users = new TreeMap<>();
  private final TreeMap<String, Role> roles = new TreeMap<>();
  private final Tokens tokens;

  /// The rights of the users who have called since the last change, by their roles.
  private final Map<List<String>, Rights> rights = new LinkedHashMap<>();

  private long version;
  private boolean isEnabled;
  private long bytes;

  /// Loads the policy from an engine.
  ///
  /// @param memtable gives the memtable that receives the changes
  public Policy(EngineView stored, Supplier<Memtable> memtable) {
    this.records = (key, value) -> AuthRecords.put(memtable.get(), key, value);
    this.tokens = new Tokens(stored, records);
    AuthRecords.read(
        stored,
        AuthRecords.STATE,
        (_, value) -> {
          version = value.count();
          isEnabled = value.bool();
        });
    AuthRecords.read(
        stored,
        AuthRecords.USER,
        (name, value) -> {
          bytes += OVERHEAD + value.remaining();
          users.put(name.toUtf8(), User.CODEC.read(value));
        });
    AuthRecords.read(
        stored,
        AuthRecords.ROLE,
        (name, value) -> {
          bytes += OVERHEAD + value.remaining();
          roles.put(name.toUtf8(), Role.CODEC.read(value));
        });
  }

  /// Rises with each change; 0 before the first one.
  public long version() {
    return version;
  }

  /// The version as etcd's API shows it, which starts at 1 (etcd-A5).
  public long revision() {
    return version + 1;
  }

  /// Whether authentication is on.
  public boolean isEnabled() {
    return isEnabled;
  }

  public SortedMap<String, User> users() {
    return Collections.unmodifiableSortedMap(users);
  }

  public SortedMap<String, Role> roles() {
    return Collections.unmodifiableSortedMap(roles);
  }

  public @Nullable User user(String name) {
    return users.get(name);
  }

  public Tokens tokens() {
    return tokens;
  }

  /// The rights of a current user.
  public Rights rightsOf(User user) {
    if (user.isOwner()) {
      return new Rights(user.home());
    }
    return user.isRoot() ? Rights.ROOT : rights.computeIfAbsent(user.roles(), this::unionOf);
  }

  /// The names of the owners, by the numbers of their groups.
  public SortedMap<Integer, String> owners() {
    var owners = new TreeMap<Integer, String>();
    users.values().forEach(user -> owners.put(user.home(), user.name()));
    return owners.tailMap(Permission.DEFAULT_GROUP);
  }

  private Rights unionOf(List<String> names) {
    var permissions = new ArrayList<Permission>();
    for (var name : names) {
      var role = roles.get(name);
      if (role != null) {
        permissions.addAll(role.permissions());
      }
    }
    return new Rights(false, permissions);
  }

  /// Whether a change that an earlier version has allowed is still allowed. So concurrent changes
  /// by the same administrator do not hold each other up.
  boolean stillAllowsChanges(Authority authority) {
    return !isEnabled
        || users.values().stream()
            .anyMatch(user ->
                user.id() == authority.user()
                    && user.isRoot()
                    && user.passwordVersion() <= authority.version());
  }

  // Commands

  /// @param isGroup returns whether a group exists
  /// @return the failure; null if the change has taken effect
  public @Nullable Failure change(PolicyChange change, IntPredicate isGroup) {
    return switch (change) {
      case Enable _ -> enable();
      case Disable _ -> disable();
      case AddUser(var name, var password) -> addUser(name, password);
      case DeleteUser(var name) -> deleteUser(name);
      case ChangePassword(var name, var password) -> changePassword(name, password);
      case GrantRole(var user, var role) -> grantRole(user, role);
      case RevokeRole(var user, var role) -> revokeRole(user, role);
      case AddRole(var name) -> addRole(name);
      case DeleteRole(var name) -> deleteRole(name);
      case GrantPermission(var role, var permission) ->
          isGroup.test(permission.group()) ? grant(role, permission) : Failure.GROUP_NOT_FOUND;
      case RevokePermission(var role, var permission) -> revoke(role, permission);
    };
  }

  private @Nullable Failure enable() {
    var root = users.get(User.ROOT);
    if (isEnabled) {
      return null;
    } else if (root == null) {
      return Failure.NO_ROOT_USER;
    } else if (!root.isRoot()) {
      return Failure.NO_ROOT_ROLE;
    }
    isEnabled = true;
    return changed();
  }

  private @Nullable Failure disable() {
    if (!isEnabled) {
      return null;
    } else if (users.values().stream().anyMatch(User::isOwner)) {
      return Failure.OWNERS_NEED_AUTH;
    }
    isEnabled = false;
    tokens.endAll();
    return changed();
  }

  private @Nullable Failure addUser(String name, @Nullable String password) {
    if (name.isEmpty()) {
      return Failure.USER_EMPTY;
    }
    return users.containsKey(name)
        ? Failure.USER_EXISTS
        : putIfSmall(new User(name, version + 1, password, version + 1, List.of()));
  }

  private @Nullable Failure deleteUser(String name) {
    if (isEnabled && name.equals(User.ROOT)) {
      return Failure.INVALID_AUTH_MANAGEMENT;
    } else if (!users.containsKey(name)) {
      return Failure.USER_NOT_FOUND;
    }
    put(users, AuthRecords.USER, User.CODEC, name, null);
    tokens.endAllOf(name);
    return changed();
  }

  private @Nullable Failure changePassword(String name, String password) {
    var user = users.get(name);
    if (user == null) {
      return Failure.USER_NOT_FOUND;
    }
    put(
        new User(
            name,
            user.id(),
            user.password() == null ? null : password,
            version + 1,
            user.roles(),
            user.home()));
    tokens.endAllOf(name);
    return changed();
  }

  private @Nullable Failure grantRole(String name, String role) {
    var user = users.get(name);
    if (user == null) {
      return Failure.USER_NOT_FOUND;
    } else if (user.isOwner()) {
      return Failure.OWNER_WITH_ROLE;
    } else if (!role.equals(Role.ROOT) && !roles.containsKey(role)) {
      return Failure.ROLE_NOT_FOUND;
    }
    return user.roles().contains(role) ? null : putIfSmall(user.withRole(role));
  }

  private @Nullable Failure revokeRole(String name, String role) {
    var user = users.get(name);
    if (isEnabled && name.equals(User.ROOT) && role.equals(Role.ROOT)) {
      return Failure.INVALID_AUTH_MANAGEMENT;
    } else if (user == null) {
      return Failure.USER_NOT_FOUND;
    } else if (!user.roles().contains(role)) {
      return Failure.ROLE_NOT_GRANTED;
    }
    put(user.withoutRole(role));
    return changed();
  }

  private @Nullable Failure addRole(String name) {
    if (name.isEmpty()) {
      return Failure.ROLE_EMPTY;
    }
    return roles.containsKey(name) ? Failure.ROLE_EXISTS : putIfSmall(new Role(name, List.of()));
  }

  private @Nullable Failure deleteRole(String name) {
    if (isEnabled && name.equals(Role.ROOT)) {
      return Failure.INVALID_AUTH_MANAGEMENT;
    } else if (!roles.containsKey(name)) {
      return Failure.ROLE_NOT_FOUND;
    }
    put(roles, AuthRecords.ROLE, Role.CODEC, name, null);
    for (var user : List.copyOf(users.values())) {
      if (user.roles().contains(name)) {
        put(user.withoutRole(name));
      }
    }
    return changed();
  }

  private @Nullable Failure grant(String name, Permission permission) {
    if (!permission.isValid()) {
      return Failure.INVALID_AUTH_MANAGEMENT;
    }
    var role = roles.get(name);
    return role == null ? Failure.ROLE_NOT_FOUND : putIfSmall(role.with(permission));
  }

  private @Nullable Failure revoke(String name, Permission permission) {
    var role = roles.get(name);
    if (role == null) {
      return Failure.ROLE_NOT_FOUND;
    } else if (role.permissions().stream().noneMatch(permission::hasKeysOf)) {
      return Failure.PERMISSION_NOT_GRANTED;
    }
    put(role.without(permission::hasKeysOf));
    return changed();
  }

  /// Why a user cannot become the owner of a group; null if that is possible.
  ///
  /// @param name empty for no owner
  public @Nullable Failure refusalToOwn(String name, int group) {
    var user = users.get(name);
    if (name.isEmpty()) {
      return null;
    } else if (group == Permission.DEFAULT_GROUP) {
      return Failure.DEFAULT_AS_HOME;
    } else if (!isEnabled) {
      return Failure.HOME_WITHOUT_AUTH;
    } else if (user == null) {
      return Failure.OWNER_NOT_FOUND;
    } else if (!user.roles().isEmpty()) {
      return Failure.OWNER_WITH_ROLE;
    }
    return user.home() > User.NO_HOME && user.home() != group ? Failure.SECOND_HOME : null;
  }

  /// Makes a group the home of a user. An earlier owner loses it.
  ///
  /// @param name empty for no owner
  /// @return the failure; null if the change has taken effect
  public @Nullable Failure setOwner(String name, int group) {
    var failure = refusalToOwn(name, group);
    var user = users.get(name);
    if (failure != null || (user != null && user.home() == group)) {
      return failure;
    }
    boolean hasChanged = loseHomes(home -> home == group);
    if (user != null) {
      put(user.withHome(group));
    }
    return hasChanged || user != null ? changed() : null;
  }

  /// @return whether a user has lost a home
  private boolean loseHomes(IntPredicate isLost) {
    var losers =
        users.values().stream()
            .filter(user -> user.home() > User.NO_HOME && isLost.test(user.home()))
            .toList();
    losers.forEach(user -> put(user.withHome(User.LOST_HOME)));
    return !losers.isEmpty();
  }

  /// Passes the permissions in a group on to its successor.
  public void movePermissions(int from, int to) {
    var moved = new ArrayList<Role>();
    for (var role : roles.values()) {
      var permissions = new ArrayList<>(role.permissions());
      permissions.replaceAll(each -> each.group() == from ? each.in(to) : each);
      if (!permissions.equals(role.permissions())) {
        moved.add(new Role(role.name(), permissions));
      }
    }
    if (!moved.isEmpty()) {
      moved.forEach(this::put);
      changed();
    }
  }

  /// Ends the permissions and homes in groups that do not exist any more.
  public void keepGroups(IntPredicate isGroup) {
    boolean hasChanged = loseHomes(isGroup.negate());
    for (var role : List.copyOf(roles.values())) {
      var left = role.without(permission -> !isGroup.test(permission.group()));
      if (!left.equals(role)) {
        put(left);
        hasChanged = true;
      }
    }
    if (hasChanged) {
      changed();
    }
  }

  /// Stores a token, unless the password that its node has checked is outdated.
  ///
  /// @return the failure; null if the token is valid now
  public @Nullable Failure issue(Token.Issue issue) {
    var user = users.get(issue.token().user());
    if (!isEnabled) {
      return Failure.AUTH_NOT_ENABLED;
    } else if (user == null || user.passwordVersion() != issue.passwordVersion()) {
      return Failure.AUTH_FAILED;
    }
    tokens.issue(issue.token(), issue.nowMillis());
    return null;
  }

  // Records

  private @Nullable Failure putIfSmall(User user) {
    if (!fits(User.CODEC, users.get(user.name()), user)) {
      return Failure.POLICY_TOO_LARGE;
    }
    put(user);
    return changed();
  }

  private @Nullable Failure putIfSmall(Role role) {
    if (!fits(Role.CODEC, roles.get(role.name()), role)) {
      return Failure.POLICY_TOO_LARGE;
    }
    put(role);
    return changed();
  }

  private <T> boolean fits(Codec<T> codec, @Nullable T before, T after) {
    long growth = sizeOf(codec, after) - sizeOf(codec, before);
    return growth <= 0 || (sizeOf(codec, after) <= MAX_RECORD_BYTES && bytes + growth <= MAX_BYTES);
  }

  private static <T> long sizeOf(Codec<T> codec, @Nullable T record) {
    return record == null ? 0 : OVERHEAD + codec.encode(record).length();
  }

  void put(User user) {
    put(users, AuthRecords.USER, User.CODEC, user.name(), user);
  }

  void put(Role role) {
    put(roles, AuthRecords.ROLE, Role.CODEC, role.name(), role);
  }

  /// @param record null to delete it
  private <T> void put(
      Map<String, T> all, int kind, Codec<T> codec, String name, @Nullable T record) {
    var before = record == null ? all.remove(name) : all.put(name, record);
    bytes += sizeOf(codec, record) - sizeOf(codec, before);
    records.put(
        AuthRecords.key(kind, Bytes.utf8(name)), record == null ? null : codec.encode(record));
  }

  /// Raises the version.
  ///
  /// @return null, which means success
  private @Nullable Failure changed() {
    set(version + 1, isEnabled);
    return null;
  }

  void set(long next, boolean enabled) {
    version = next;
    isEnabled = enabled;
    rights.clear();
    var state = new WireWriter();
    state.varint(version);
    state.bool(isEnabled);
    records.put(AuthRecords.key(AuthRecords.STATE, Bytes.EMPTY), state.toBytes());
  }

  /// Writes everything, to compare replicas.
  void write(WireWriter out) {
    out.varint(version);
    out.bool(isEnabled);
    out.varint(bytes);
    users.values().forEach(user -> User.CODEC.write(user, out));
    roles.values().forEach(role -> Role.CODEC.write(role, out));
    tokens.write(out);
  }
}

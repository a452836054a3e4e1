package io.quorate.store.cluster.users;

import static java.util.Objects.requireNonNullElseGet;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.WireReader;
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
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Users, roles, and whether authentication is on (etcd-A1, A11, A15, A17). Only the group
/// `default` has a policy. The policy of other groups stays empty.
public final class Policy {
  /// Maximum size of an encoded user or role.
  public static final int MAX_RECORD_BYTES = 1 << 20;

  /// Maximum size of the users and roles of the cluster. They stay on the heap.
  public static final long MAX_BYTES = 16 << 20;

  /// Estimated heap use of a user or role in addition to its bytes. It is a constant, so that all
  /// replicas compute the same size.
  private static final int OVERHEAD = 200;

  private final AuthRecords.Writer records;
  private final TreeMap<String, User> users = new TreeMap<>();
  private final TreeMap<String, Role> roles = new TreeMap<>();
  private final Tokens tokens;
  private final Tokens loggedOut;
  private final FormerUsers former;
  private final RevokedCertificates revoked;

  private final Tenant cluster = new Tenant();

  /// The tenants, by the numbers of their home groups.
  private final TreeMap<Integer, Tenant> tenants = new TreeMap<>();

  private long version;
  private boolean isEnabled;

  /// Loads the policy from an engine that no node uses.
  ///
  /// @param memtable gives the memtable that receives the changes
  public Policy(EngineView stored, Supplier<Memtable> memtable) {
    this(stored, memtable, () -> true);
  }

  /// Loads the policy of a replica.
  ///
  /// @param remembersNames whether the feature level allows the records of [FormerUsers]
  Policy(EngineView stored, Supplier<Memtable> memtable, BooleanSupplier remembersNames) {
    this.records = (key, value) -> AuthRecords.put(memtable.get(), key, value);
    this.tokens = new Tokens(stored, records, AuthRecords.TOKEN);
    this.loggedOut = new Tokens(stored, records, AuthRecords.LOGOUT);
    this.former = new FormerUsers(stored, records, remembersNames);
    this.revoked = new RevokedCertificates(stored, records);
    AuthRecords.read(
        stored,
        AuthRecords.STATE,
        (_, value) -> {
          version = value.count();
          isEnabled = value.bool();
          cluster.version = value.remaining() == 0 ? version : value.count();
        });
    AuthRecords.read(stored, AuthRecords.USER, (_, value) -> index(User.CODEC.read(value)));
    AuthRecords.read(stored, AuthRecords.ROLE, (_, value) -> index(Role.CODEC.read(value)));
    AuthRecords.read(
        stored,
        AuthRecords.TENANT,
        (home, value) -> open((int) new WireReader(home).u64()).version = value.u64());
  }

  /// Returns the version of the policy, which rises with each change. It is 0 before the first
  /// change.
  public long version() {
    return version;
  }

  /// Returns the policy version of the last change that concerns a group, or the users of the
  /// [Tenant] in that group. A change within a tenant concerns only the tenant's own group.
  public long versionOf(int group) {
    var tenant = tenants.get(group);
    return Math.max(cluster.version, tenant == null ? 0 : tenant.version);
  }

  /// Returns the [Tenant], that is, the users and roles, of the given group. The tenant is empty if
  /// no user has that group as its [home][User#home].
  public Tenant tenant(int home) {
    return requireNonNullElseGet(tenants.get(home), Tenant::new);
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

  /// The tokens that were logged out. They are remembered until they expire, even if the user's
  /// password changes, because a token that another service has issued stays valid after such a
  /// change.
  public Tokens loggedOut() {
    return loggedOut;
  }

  public FormerUsers former() {
    return former;
  }

  public RevokedCertificates revoked() {
    return revoked;
  }

  /// Returns the rights of a user, who must be in the current version of the policy.
  public Rights rightsOf(User user) {
    if (user.isAdministrator() || user.home() == User.LOST_HOME) {
      return new Rights(user.home());
    }
    var cache = user.hasHome() ? tenant(user.home()).rights : cluster.rights;
    return user.isRoot() ? Rights.ROOT : cache.computeIfAbsent(user.roles(), _ -> unionOf(user));
  }

  /// The names of the owners, by the numbers of their groups.
  public SortedMap<Integer, String> owners() {
    var owners = new TreeMap<Integer, String>();
    users.values().stream()
        .filter(User::isOwner)
        .forEach(user -> owners.put(user.home(), user.name()));
    return owners;
  }

  private Rights unionOf(User user) {
    var permissions = new ArrayList<Permission>();
    for (var name : user.roles()) {
      var role = roles.get(name);
      if (role != null && role.home() == user.home()) {
        permissions.addAll(role.permissions());
      }
    }
    return new Rights(false, user.home(), permissions);
  }

  /// Whether a caller who was authorised under an earlier version of the policy is still allowed to
  /// change the policy. This check lets concurrent changes by the same administrator proceed
  /// without holding each other up.
  public boolean stillAllowsChanges(Authority authority) {
    var user = authorOf(authority);
    return !isEnabled
        || (user != null
            && user.passwordVersion() <= authority.version()
            && (authority.isRestricted() ? user.isAdministrator() : user.isRoot()));
  }

  private @Nullable User authorOf(Authority authority) {
    return users.values().stream()
        .filter(user -> user.id() == authority.user())
        .findAny()
        .orElse(null);
  }

  /// Returns the group of the [Tenant] that a change concerns, or [User#NO_HOME] if the change
  /// concerns the cluster. For an existing user or role, its stored record names that group. Only
  /// for a new user or role is the group taken from the name, such as `shop` in `app@shop`.
  public int homeOf(PolicyChange change, CommandAuthorizer.Groups groups) {
    var ofUser = change.changedUser();
    var name = ofUser != null ? ofUser : change.changedRole();
    if (name == null) {
      return User.NO_HOME;
    }
    var user = users.get(name);
    var role = roles.get(name);
    if (ofUser != null && user != null) {
      return Math.max(user.home(), User.NO_HOME);
    } else if (ofUser == null && role != null) {
      return role.home();
    }
    int named = groups.numberOf(Tenant.groupOf(name)).orElse(User.NO_HOME);
    return tenant(named).users.isEmpty() ? User.NO_HOME : named;
  }

  /// Whether the author of a change is allowed to make it. A tenant's administrators may change
  /// only their own tenant. They cannot change the user who owns it, except that the owner may
  /// change its own password.
  ///
  /// @param home see [#homeOf]
  boolean allows(Authority authority, PolicyChange change, int home) {
    if (!authority.isRestricted()) {
      return true;
    }
    var author = authorOf(authority);
    var name = change.changedUser();
    var changed = name == null ? null : users.get(name);
    // A change that names an empty user or role belongs to no tenant. It passes the check of the
    // tenant, so that it fails later with the error that etcd gives.
    boolean namesNothing =
        name == null
            ? Objects.equals(change.changedRole(), "") && !roles.containsKey("")
            : name.isEmpty() && changed == null;
    return author != null
        && author.isAdministrator()
        && (author.home() == home || namesNothing)
        && (changed == null
            || changed.isTenantUser()
            || (changed.equals(author) && change instanceof ChangePassword));
  }

  // The methods below apply the commands that change the policy.

  /// Applies a change of users, roles or the state of authentication.
  ///
  /// @param home the home group of the tenant that the change concerns: see [#homeOf]
  /// @param isGroup returns whether a group exists
  /// @return the failure; null if the change has taken effect
  public @Nullable Failure change(PolicyChange change, int home, IntPredicate isGroup) {
    return switch (change) {
      case Enable _ -> enable();
      case Disable _ -> disable();
      case AddUser(var name, var password, long start) -> addUser(name, password, start, home);
      case DeleteUser(var name) -> deleteUser(name, home);
      case ChangePassword(var name, var password) -> changePassword(name, password, home);
      case GrantRole(var user, var role) -> grantRole(user, role);
      case RevokeRole(var user, var role) -> revokeRole(user, role);
      case AddRole(var name) -> addRole(name, home);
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
    } else if (users.values().stream().anyMatch(User::hasHome)) {
      return Failure.OWNERS_NEED_AUTH;
    }
    isEnabled = false;
    tokens.endAll();
    return changed();
  }

  private @Nullable Failure addUser(String name, @Nullable String password, long start, int home) {
    boolean isOfTenant = home != User.NO_HOME;
    if (name.isEmpty()) {
      return Failure.USER_EMPTY;
    } else if (isOfTenant && Bytes.utf8(name).length() > Tenant.MAX_NAME_BYTES) {
      return Failure.TENANT_TOO_LARGE;
    } else if (isOfTenant && hasControlCharacter(name)) {
      return Failure.CONTROL_CHARACTER_IN_NAME;
    }
    var failure =
        users.containsKey(name)
            ? Failure.USER_EXISTS
            : putIfSmall(
                new User(name, version + 1, password, version + 1, List.of(), home, isOfTenant));
    if (failure == null) {
      former.onAdded(name, start);
    }
    return failure;
  }

  /// Whether a name contains a control character. Control characters are refused in a tenant's
  /// names, because the tenant could use them to forge lines in the lists that the cluster's `root`
  /// reads.
  private static boolean hasControlCharacter(String name) {
    return name.chars().anyMatch(Character::isISOControl);
  }

  private @Nullable Failure deleteUser(String name, int home) {
    if (isEnabled && name.equals(User.ROOT)) {
      return Failure.INVALID_AUTH_MANAGEMENT;
    } else if (!users.containsKey(name)) {
      return Failure.USER_NOT_FOUND;
    }
    removeUser(name);
    return changed(home);
  }

  private @Nullable Failure changePassword(String name, String password, int home) {
    var user = users.get(name);
    if (user == null) {
      return Failure.USER_NOT_FOUND;
    }
    put(user.withPassword(user.password() == null ? null : password, version + 1));
    tokens.endAllOf(name);
    return changed(home);
  }

  private @Nullable Failure grantRole(String name, String role) {
    var user = users.get(name);
    if (user == null) {
      return Failure.USER_NOT_FOUND;
    } else if (user.hasHome() && !user.isTenantUser()) {
      return Failure.OWNER_WITH_ROLE;
    }
    var granted = roles.get(role);
    if (!user.isRootOfTenant(role)) {
      if (granted == null && !role.equals(Role.ROOT)) {
        return Failure.ROLE_NOT_FOUND;
      } else if (user.home() != (granted == null ? User.NO_HOME : granted.home())) {
        return Failure.ACROSS_TENANTS;
      }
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
    return changed(user.home());
  }

  private @Nullable Failure addRole(String name, int home) {
    if (name.isEmpty()) {
      return Failure.ROLE_EMPTY;
    } else if (home != User.NO_HOME && hasControlCharacter(name)) {
      return Failure.CONTROL_CHARACTER_IN_NAME;
    }
    return roles.containsKey(name)
        ? Failure.ROLE_EXISTS
        : putIfSmall(new Role(name, List.of(), home));
  }

  private @Nullable Failure deleteRole(String name) {
    var role = roles.get(name);
    if (isEnabled && name.equals(Role.ROOT)) {
      return Failure.INVALID_AUTH_MANAGEMENT;
    } else if (role == null) {
      return Failure.ROLE_NOT_FOUND;
    }
    removeRole(name);
    for (var user : List.copyOf(users.values())) {
      if (user.home() == role.home() && user.roles().contains(name)) {
        put(user.withoutRole(name));
      }
    }
    return changed(role.home());
  }

  private @Nullable Failure grant(String name, Permission permission) {
    if (!permission.isValid()) {
      return Failure.INVALID_AUTH_MANAGEMENT;
    }
    var role = roles.get(name);
    if (role == null) {
      return Failure.ROLE_NOT_FOUND;
    }
    return role.home() != User.NO_HOME && role.home() != permission.group()
        ? Failure.ACROSS_TENANTS
        : putIfSmall(role.with(permission));
  }

  private @Nullable Failure revoke(String name, Permission permission) {
    var role = roles.get(name);
    if (role == null) {
      return Failure.ROLE_NOT_FOUND;
    } else if (role.permissions().stream().noneMatch(permission::hasKeysOf)) {
      return Failure.PERMISSION_NOT_GRANTED;
    }
    put(role.without(permission::hasKeysOf));
    return changed(role.home());
  }

  /// Why a user cannot become the owner of a group; null if that is possible.
  ///
  /// @param name empty for no owner
  public @Nullable Failure refusalToOwn(String name, int group) {
    var user = users.get(name);
    if (name.isEmpty()) {
      var tenant = tenant(group);
      return tenant.bytes == 0 ? null : Failure.TENANT_NEEDS_OWNER;
    } else if (group == Permission.DEFAULT_GROUP) {
      return Failure.DEFAULT_AS_HOME;
    } else if (!isEnabled) {
      return Failure.HOME_WITHOUT_AUTH;
    } else if (user == null) {
      return Failure.OWNER_NOT_FOUND;
    } else if (user.isTenantUser()) {
      return Failure.TENANT_USER_AS_OWNER;
    } else if (!user.roles().isEmpty()) {
      return Failure.OWNER_WITH_ROLE;
    }
    return user.home() > User.NO_HOME && user.home() != group ? Failure.SECOND_HOME : null;
  }

  /// Makes a user the owner of a group, which becomes that user's [home][User#home]. An earlier
  /// owner loses the group.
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

  /// Takes the groups that `isLost` accepts away from their owners, by setting each such owner's
  /// [home][User#home] to [User#LOST_HOME].
  ///
  /// @return whether any owner has lost a group
  private boolean loseHomes(IntPredicate isLost) {
    var losers =
        users.values().stream().filter(user -> user.isOwner() && isLost.test(user.home())).toList();
    losers.forEach(user -> put(user.withHome(User.LOST_HOME)));
    return !losers.isEmpty();
  }

  /// Transfers the permissions in a group to the group that replaces it.
  public void movePermissions(int from, int to) {
    var moved = roles.values().stream().filter(role -> !role.moved(from, to).equals(role)).toList();
    if (!moved.isEmpty()) {
      moved.forEach(role -> put(role.moved(from, to)));
      changed();
    }
  }

  /// Transfers the users and roles of a tenant to the group that replaces its home group.
  public void moveTenant(int from, int to) {
    var tenant = tenant(from);
    if (tenant.bytes > 0) {
      tenant.users.stream()
          .map(users::get)
          .filter(User::isTenantUser)
          .toList()
          .forEach(user -> put(user.withHome(to)));
      tenant.roles.stream().map(roles::get).toList().forEach(role -> put(role.moved(from, to)));
      changed();
    }
  }

  /// Removes everything that refers to groups that no longer exist: permissions, ownerships, and
  /// the users and roles of tenants.
  public void keepGroups(IntPredicate isGroup) {
    boolean hasChanged = loseHomes(isGroup.negate());
    for (int home : List.copyOf(tenants.keySet())) {
      if (!isGroup.test(home)) {
        var tenant = tenant(home);
        hasChanged |= tenant.bytes > 0;
        List.copyOf(tenant.users).forEach(this::removeUser);
        List.copyOf(tenant.roles).forEach(this::removeRole);
        tenants.remove(home);
        if (tenant.version > 0) {
          records.put(keyOf(home), null);
        }
      }
    }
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

  /// Stores a token, unless the password has changed since the issuing node checked it.
  ///
  /// @return the failure; null if the token is valid now
  public @Nullable Failure issue(Token.Issue issue) {
    var user = users.get(issue.token().user());
    if (!isEnabled) {
      return Failure.AUTH_NOT_ENABLED;
    } else if (user == null || user.passwordVersion() != issue.passwordVersion()) {
      return Failure.AUTH_FAILED;
    }
    tokens.issue(issue.token(), issue.nowMillis(), sharingTokens(user.name()));
    return null;
  }

  /// Invalidates a token. Even a random token, which is deleted, is also recorded as logged out, so
  /// that each node ends the streams that use it.
  ///
  /// @return the failure; null if the token is invalid now
  @Nullable Failure logOut(Token.Logout logout) {
    var token = logout.token();
    var random = tokens.find(token.hash());

    if (random != null) {
      tokens.remove(random);
    }
    return loggedOut.addIfRoom(token, logout.nowMillis(), sharingTokens(token.user()))
            || random != null
        ? null
        : Failure.TOO_MANY_LOGOUTS;
  }

  /// Returns the users whose tokens count toward the same limit as the tokens of the given user.
  private Collection<String> sharingTokens(String name) {
    var user = users.get(name);
    return user != null && user.home() > User.NO_HOME ? tenant(user.home()).users : List.of(name);
  }

  // The methods below store users and roles, and keep track of their sizes.

  private @Nullable Failure putIfSmall(User user) {
    var failure = refusalToGrow(user.home(), User.CODEC, users.get(user.name()), user);
    if (failure == null) {
      put(user);
      changed(user.home());
    }
    return failure;
  }

  private @Nullable Failure putIfSmall(Role role) {
    var failure = refusalToGrow(role.home(), Role.CODEC, roles.get(role.name()), role);
    if (failure == null) {
      put(role);
      changed(role.home());
    }
    return failure;
  }

  private <T> @Nullable Failure refusalToGrow(
      int home, Codec<T> codec, @Nullable T before, T after) {
    long growth = sizeOf(codec, after) - sizeOf(codec, before);
    if (growth <= 0) {
      return null;
    } else if (home != User.NO_HOME) {
      return tenant(home).bytes + growth <= Tenant.MAX_BYTES ? null : Failure.TENANT_TOO_LARGE;
    }
    return sizeOf(codec, after) <= MAX_RECORD_BYTES && cluster.bytes + growth <= MAX_BYTES
        ? null
        : Failure.POLICY_TOO_LARGE;
  }

  /// The size with which a user or role counts towards the limits.
  public static <T> long sizeOf(Codec<T> codec, @Nullable T record) {
    return record == null ? 0 : OVERHEAD + codec.encode(record).length();
  }

  /// Returns the [Tenant] of the group `home`, and creates it if necessary. If `home` names no
  /// group, returns the cluster's part of the policy.
  private Tenant open(int home) {
    return home <= User.NO_HOME ? cluster : tenants.computeIfAbsent(home, _ -> new Tenant());
  }

  void put(User user) {
    index(user);
    records.put(keyOf(AuthRecords.USER, user.name()), User.CODEC.encode(user));
  }

  void put(Role role) {
    index(role);
    records.put(keyOf(AuthRecords.ROLE, role.name()), Role.CODEC.encode(role));
  }

  private void removeUser(String name) {
    forget(users.remove(name));
    records.put(keyOf(AuthRecords.USER, name), null);
    tokens.endAllOf(name);
    former.onRemoved(name);
  }

  private void removeRole(String name) {
    forget(roles.remove(name));
    records.put(keyOf(AuthRecords.ROLE, name), null);
  }

  private void index(User user) {
    forget(users.put(user.name(), user));
    open(user.home()).users.add(user.name());
    payerOf(user).bytes += sizeOf(User.CODEC, user);
  }

  private void index(Role role) {
    forget(roles.put(role.name(), role));
    open(role.home()).roles.add(role.name());
    open(role.home()).bytes += sizeOf(Role.CODEC, role);
  }

  private void forget(@Nullable User user) {
    if (user != null) {
      open(user.home()).users.remove(user.name());
      payerOf(user).bytes -= sizeOf(User.CODEC, user);
    }
  }

  private void forget(@Nullable Role role) {
    if (role != null) {
      open(role.home()).roles.remove(role.name());
      open(role.home()).bytes -= sizeOf(Role.CODEC, role);
    }
  }

  private Tenant payerOf(User user) {
    return user.isTenantUser() ? open(user.home()) : cluster;
  }

  private static Bytes keyOf(int kind, String name) {
    return AuthRecords.key(kind, Bytes.utf8(name));
  }

  private static Bytes keyOf(int home) {
    return AuthRecords.key(AuthRecords.TENANT, AuthRecords.number(home));
  }

  /// Raises the version of the policy after a change that concerns the whole cluster.
  ///
  /// @return null, which means success
  private @Nullable Failure changed() {
    return changed(User.NO_HOME);
  }

  private @Nullable Failure changed(int home) {
    var part = open(home);
    part.version = ++version;
    part.rights.clear();
    if (home > User.NO_HOME) {
      records.put(keyOf(home), AuthRecords.number(version));
    }
    var state = new WireWriter();
    state.varint(version);
    state.bool(isEnabled);
    if (cluster.version != version) {
      // this field is written only from FeatureLevel.REVISION_FLOOR on
      state.varint(cluster.version);
    }
    records.put(AuthRecords.key(AuthRecords.STATE, Bytes.EMPTY), state.toBytes());
    return null;
  }

  void set(long next, boolean enabled) {
    version = next - 1;
    isEnabled = enabled;
    changed();
  }

  /// Writes the whole policy, so that the states of replicas can be compared.
  void write(WireWriter out) {
    out.varint(version);
    out.bool(isEnabled);
    out.varint(cluster.bytes);
    users.values().forEach(user -> User.CODEC.write(user, out));
    roles.values().forEach(role -> Role.CODEC.write(role, out));
    tokens.write(out);
    loggedOut.write(out);
    former.write(out);
    revoked.write(out);
    if (cluster.version != version) {
      out.varint(cluster.version);
    }
    tenants.values().stream()
        .filter(each -> each.version > 0)
        .forEach(each -> out.varint(each.version));
  }
}

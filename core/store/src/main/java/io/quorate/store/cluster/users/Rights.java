package io.quorate.store.cluster.users;

import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.KeySet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// What a user may do: the union of the permissions of all their roles (etcd-A12).
public final class Rights {
  public static final Rights ROOT = new Rights(true, User.NO_HOME, List.of());
  public static final Rights NONE = new Rights(false, User.NO_HOME, List.of());

  private static final KeySet ALL_KEYS = new KeySet(List.of(KeyRange.ALL));
  private static final KeySet NO_KEYS = new KeySet(List.of());

  private final boolean isRoot;

  /// The number of the user's home group, as in [User#home].
  private final int home;

  private final boolean isAdministrator;

  /// The keys that the user may read and write, by the number of the group.
  private final Map<Integer, KeySet> readable;

  private final Map<Integer, KeySet> writable;

  /// Creates the rights of a tenant's administrator, who may do everything in the group `home`.
  Rights(int home) {
    this.isAdministrator = true;
    this.isRoot = false;
    this.home = home;
    this.readable = new TreeMap<>();
    this.writable = readable;
    if (home != User.LOST_HOME) {
      readable.put(home, ALL_KEYS);
    }
  }

  Rights(boolean isRoot, int home, List<Permission> permissions) {
    this.isRoot = isRoot;
    this.home = home;
    this.isAdministrator = false;
    this.readable = keysExcept(Permission.Type.WRITE, permissions);
    this.writable = keysExcept(Permission.Type.READ, permissions);
  }

  private static Map<Integer, KeySet> keysExcept(Permission.Type type, List<Permission> all) {
    var ranges = new TreeMap<Integer, List<KeyRange>>();
    for (var each : all) {
      if (each.type() != type) {
        ranges.computeIfAbsent(each.group(), _ -> new ArrayList<>()).add(each.keys());
      }
    }
    var keys = new TreeMap<Integer, KeySet>();
    ranges.forEach((group, groupRanges) -> keys.put(group, KeySet.joined(groupRanges)));
    return keys;
  }

  public boolean isRoot() {
    return isRoot;
  }

  /// Whether the user is confined to a tenant's group, the user's [home][User#home]. This stays
  /// true after the user has lost that group.
  public boolean hasHome() {
    return home != User.NO_HOME;
  }

  /// Whether the user may compact, save and hash a group, and clear its alarms.
  public boolean mayMaintain(int group) {
    return isRoot || (isAdministrator && group == home);
  }

  /// Whether the user may use a group at all. A tenant's user or owner may always use the tenant's
  /// group (the user's [home][User#home]), and any other user may always use `default` (etcd-A9).
  public boolean mayUse(int group) {
    return isRoot
        || group == (hasHome() ? home : Permission.DEFAULT_GROUP)
        || readable.containsKey(group)
        || writable.containsKey(group);
  }

  /// Whether the user may grant a lease in a group. As in etcd, that needs no permission. But a
  /// user whose permissions all lie in other groups must not fill `default` with leases, because
  /// its alarms concern the whole cluster.
  public boolean mayGrantLease(int group) {
    return readable.containsKey(group)
        || writable.containsKey(group)
        || (mayUse(group) && readable.isEmpty() && writable.isEmpty());
  }

  public KeySet readable(int group) {
    return isRoot ? ALL_KEYS : readable.getOrDefault(group, NO_KEYS);
  }

  public KeySet writable(int group) {
    return isRoot ? ALL_KEYS : writable.getOrDefault(group, NO_KEYS);
  }
}

package io.quorate.store.cluster.users;

import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.KeySet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// What a user may do: the union of the permissions of all their roles (etcd-A12).
public final class Rights {
  public static final Rights ROOT = new Rights(true, List.of());
  public static final Rights NONE = new Rights(false, List.of());

  private static final KeySet ALL_KEYS = new KeySet(List.of(KeyRange.ALL));
  private static final KeySet NO_KEYS = new KeySet(List.of());

  private final boolean isRoot;

  /// As in [User#home].
  private final int home;

  /// By the number of the group.
  private final Map<Integer, KeySet> readable;

  private final Map<Integer, KeySet> writable;

  /// The rights of an owner.
  public Rights(int home) {
    this.isRoot = false;
    this.home = home;
    this.readable = new TreeMap<>();
    this.writable = readable;
    if (home != User.LOST_HOME) {
      readable.put(home, ALL_KEYS);
    }
  }

  public Rights(boolean isRoot, List<Permission> permissions) {
    this.isRoot = isRoot;
    this.home = User.NO_HOME;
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

  /// Whether the user has, or had, a home.
  public boolean isOwner() {
    return home != User.NO_HOME;
  }

  /// Whether the user may compact, save and hash a group, and clear its alarms.
  public boolean mayMaintain(int group) {
    return isRoot || group == home;
  }

  /// Whether the user may use a group at all. All but owners may use `default` (etcd-A9).
  public boolean mayUse(int group) {
    return isRoot
        || (group == Permission.DEFAULT_GROUP && home == User.NO_HOME)
        || readable.containsKey(group)
        || writable.containsKey(group);
  }

  public KeySet readable(int group) {
    return isRoot ? ALL_KEYS : readable.getOrDefault(group, NO_KEYS);
  }

  public KeySet writable(int group) {
    return isRoot ? ALL_KEYS : writable.getOrDefault(group, NO_KEYS);
  }
}

package io.quorate.store.cluster.users;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/// The users and roles of one tenant. A tenant is a group that has an owner, and that group is the
/// *home* of these users and roles. The users and roles without a home form one more such part of
/// the policy, which belongs to the cluster.
///
/// The user `app` of the tenant `shop` has the full name `app@shop`, and roles are named likewise.
/// The policy stores only full names. The name alone does not show that a user belongs to a tenant,
/// because a user of the cluster may have such a name too.
public final class Tenant {
  /// Maximum size of a tenant's users and roles.
  public static final long MAX_BYTES = 128 << 10;

  /// Maximum size of the full name of a tenant's user, which each of its tokens repeats.
  public static final int MAX_NAME_BYTES = 256;

  /// The names of the tenant's users, including its owner.
  final SortedSet<String> users = new TreeSet<>();

  final SortedSet<String> roles = new TreeSet<>();

  /// Caches the rights of the users who have made a call since the last change of this part of the
  /// policy, by their lists of roles.
  final Map<List<String>, Rights> rights = new LinkedHashMap<>();

  /// The size of this tenant's users and roles. The size of the owner counts towards the cluster's
  /// part of the policy instead.
  long bytes;

  /// The policy version of the last change to this part of the policy.
  long version;

  /// The full names of the users, and the name of the owner.
  public SortedSet<String> users() {
    return Collections.unmodifiableSortedSet(users);
  }

  public SortedSet<String> roles() {
    return Collections.unmodifiableSortedSet(roles);
  }

  /// The group name after the last `@` of a full name; empty if the name has no such suffix.
  public static String groupOf(String name) {
    int at = name.lastIndexOf('@');
    return at <= 0 ? "" : name.substring(at + 1);
  }

  /// Appends the name of a group to a name that lacks it. An empty name stays empty.
  public static String fullName(String name, String group) {
    return name.isEmpty() || groupOf(name).equals(group) ? name : name + "@" + group;
  }

  /// Removes the suffix `@group` from a full name. This reverses [#fullName].
  public static String shortName(String name, String group) {
    var bare = groupOf(name).equals(group) ? name.substring(0, name.lastIndexOf('@')) : name;
    return fullName(bare, group).equals(name) ? bare : name;
  }
}

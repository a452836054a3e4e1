package io.quorate.cli.admin.groups;

import io.quorate.client.Auth;
import io.quorate.client.Permission;
import io.quorate.client.QuorateClient;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The permissions that roles have in a group. They belong to the group and not to its name, so a
/// group that replaces it has none.
final class RolePermissions {
  private final Auth auth;
  private final Map<String, List<Permission>> byRole = new TreeMap<>();

  RolePermissions(QuorateClient client, String group) {
    auth = client.inGroup(group).auth();
    for (var role : auth.roles()) {
      var permissions = role.equals("root") ? List.<Permission>of() : auth.permissionsOf(role);
      if (!permissions.isEmpty()) {
        byRole.put(role, permissions);
      }
    }
  }

  /// Returns the roles that have lost their permissions through the replacement of the group. A
  /// tenant's own roles are not among them, because they have moved to the new group.
  Set<String> lost() {
    byRole.keySet().removeIf(role -> !auth.permissionsOf(role).isEmpty());
    return roles();
  }

  Set<String> roles() {
    return byRole.keySet();
  }

  /// Grants the saved permissions again, in whichever group now has the name of the old group.
  void grantAgain() {
    byRole.forEach((role, permissions) ->
        permissions.forEach(each -> auth.grantPermission(role, each.access(), each.range())));
  }
}

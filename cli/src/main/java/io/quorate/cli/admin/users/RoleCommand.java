package io.quorate.cli.admin.users;

import io.quorate.cli.options.CommandGroup;
import io.quorate.cli.options.RangeFlags;
import io.quorate.cli.output.Json;
import io.quorate.client.Auth;
import io.quorate.client.Permission;
import io.quorate.client.QuorateClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "role",
    description = {
      "Manages roles and their permissions.",
      "A permission applies to one group: the one that --group names, or default."
    },
    subcommands = {
      RoleCommand.Add.class,
      RoleCommand.Delete.class,
      RoleCommand.Get.class,
      RoleCommand.ListAll.class,
      RoleCommand.Grant.class,
      RoleCommand.Revoke.class
    })
public final class RoleCommand extends CommandGroup {
  @Command(name = "add", description = "Adds a role without permissions.")
  static final class Add extends AuthCall {
    @Parameters(index = "0", paramLabel = "ROLE")
    String role = "";

    @Override
    void run(Auth auth) {
      auth.addRole(role);
      print("added role " + role, Json.object("role", role));
    }
  }

  @Command(name = "delete", description = "Deletes a role, and takes it away from all users.")
  static final class Delete extends AuthCall {
    @Parameters(index = "0", paramLabel = "ROLE")
    String role = "";

    @Override
    void run(Auth auth) {
      auth.deleteRole(role);
      print("deleted role " + role, Json.object("role", role));
    }
  }

  @Command(name = "list", description = "Lists all roles.")
  static final class ListAll extends AuthCall {
    @Override
    void run(Auth auth) {
      printNames("roles", auth.roles());
    }
  }

  /// A command for the permissions of a role in one group.
  abstract static class InGroup extends AuthCall {
    @Parameters(index = "0", paramLabel = "ROLE")
    String role = "";

    @Override
    final QuorateClient connect() {
      return cluster.connect();
    }
  }

  @Command(name = "get", description = "Shows the permissions of a role in a group.")
  static final class Get extends InGroup {
    @Override
    void run(Auth auth) {
      var permissions = new PermissionList();
      permissions.add(role, cluster.groupName(), auth.permissionsOf(role));
      permissions.print(output, Json.object("role", role));
    }
  }

  @Command(name = "grant-permission", description = "Lets a role read or write keys in a group.")
  static final class Grant extends InGroup {
    @Parameters(index = "1", paramLabel = "ACCESS", description = "read, write or readwrite.")
    Permission.Access access = Permission.Access.READ;

    @Parameters(index = "2", paramLabel = "KEY")
    String key = "";

    @Parameters(index = "3", arity = "0..1", paramLabel = "RANGE_END", description = RangeFlags.END)
    @Nullable String end;

    @Mixin RangeFlags flags = new RangeFlags();

    @Override
    String whyInvalid() {
      return "KEY must not be empty, and RANGE_END must come after it; for all keys, use ''"
          + " --prefix";
    }

    @Override
    void run(Auth auth) {
      var range = flags.range(key, end);
      auth.grantPermission(role, access, range);
      var object = PermissionList.json(role, cluster.groupName(), range);
      object.addProperty("access", PermissionList.name(access));
      print(
          "role %s has %s access to %s in group %s"
              .formatted(
                  role,
                  PermissionList.name(access),
                  PermissionList.describe(range),
                  cluster.groupName()),
          object);
    }
  }

  @Command(
      name = "revoke-permission",
      description = "Removes a permission. Name its keys exactly as they were granted.")
  static final class Revoke extends InGroup {
    @Parameters(index = "1", paramLabel = "KEY")
    String key = "";

    @Parameters(index = "2", arity = "0..1", paramLabel = "RANGE_END", description = RangeFlags.END)
    @Nullable String end;

    @Mixin RangeFlags flags = new RangeFlags();

    @Override
    void run(Auth auth) {
      var range = flags.range(key, end);
      auth.revokePermission(role, range);
      print(
          "revoked the permission of role %s for %s in group %s"
              .formatted(role, PermissionList.describe(range), cluster.groupName()),
          PermissionList.json(role, cluster.groupName(), range));
    }
  }
}

package io.quorate.cli.admin.users;

import com.google.gson.JsonPrimitive;
import io.quorate.cli.admin.health.GroupAlarm;
import io.quorate.cli.options.CommandGroup;
import io.quorate.cli.output.Json;
import io.quorate.client.Auth;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.server.config.UsageException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "user",
    description = "Manages users and their roles.",
    subcommands = {
      UserCommand.Add.class,
      UserCommand.Delete.class,
      UserCommand.Get.class,
      UserCommand.ListAll.class,
      UserCommand.Passwd.class,
      UserCommand.GrantRole.class,
      UserCommand.RevokeRole.class
    })
public final class UserCommand extends CommandGroup {
  @Command(name = "add", description = "Adds a user. Asks for the password unless it is given.")
  static final class Add extends AuthCall {
    @Mixin NewPassword password = new NewPassword();

    @Parameters(index = "0", paramLabel = "NAME[:PASSWORD]")
    String argument = "";

    @Option(
        names = "--no-password",
        description = "The user logs in only by a client certificate with NAME as common name.")
    boolean hasNoPassword;

    @Override
    void run(Auth auth) throws IOException {
      if (hasNoPassword && password.given != null) {
        throw new UsageException(
            "--no-password and --new-user-password exclude each other: use one of them");
      }
      // If an option gives the password or says that there is none, a colon is part of the name,
      // and does not separate a password.
      int colon = hasNoPassword || password.given != null ? -1 : argument.indexOf(':');
      var name = colon < 0 ? argument : argument.substring(0, colon);
      if (name.isEmpty()) {
        throw new UsageException("the name of the user is empty");
      } else if (hasNoPassword) {
        auth.addUserWithoutPassword(name);
      } else {
        auth.addUser(
            name,
            colon < 0 ? password.read(name) : NewPassword.checked(argument.substring(colon + 1)));
      }
      print("added user " + name, Json.object("user", name));
    }
  }

  @Command(name = "delete", description = "Deletes a user.")
  static final class Delete extends AuthCall {
    @Parameters(index = "0", paramLabel = "NAME")
    String name = "";

    @Override
    void run(Auth auth) {
      auth.deleteUser(name);
      print("deleted user " + name, Json.object("user", name));
    }
  }

  @Command(name = "get", description = "Shows the roles of a user, or the group that it owns.")
  static final class Get extends AuthCall {
    @Parameters(index = "0", paramLabel = "NAME")
    String name = "";

    @Option(
        names = "--detail",
        description = "Also show their permissions in all groups, or in that of --group.")
    boolean isDetailed;

    @Override
    QuorateClient connect() {
      return cluster.connect();
    }

    private PermissionList inAllGroups(Auth auth, List<String> roles) {
      var all = auth.permissionsOfUser(name);
      var list = new PermissionList();
      all.forEach(each -> list.add(each.role(), each.group(), List.of(each.permission())));
      roles.stream()
          .filter(role -> all.stream().noneMatch(each -> each.role().equals(role)))
          .forEach(role -> list.add(role, "*", List.of()));
      return list;
    }

    private PermissionList inOneGroup(Auth auth, List<String> roles) {
      var list = new PermissionList();
      for (var role : roles) {
        list.add(
            role,
            cluster.groupName(),
            role.equals(AuthCommand.ROOT) ? PermissionList.OF_ROOT : auth.permissionsOf(role));
      }
      return list;
    }

    /// The group that the user owns, if any. Only a user without roles can be an owner.
    private Optional<String> home() {
      try (var client = cluster.connectToDefaultGroup()) {
        return client.groups().listUsage().stream()
            .filter(group -> group.owner().equals(name))
            .map(group -> group.status().name())
            .findFirst();
      } catch (QuorateException e) {
        if (!GroupAlarm.hasNoGroups(e)) {
          throw e;
        }
        return Optional.empty();
      }
    }

    @Override
    void run(Auth auth) {
      var roles = auth.rolesOf(name);
      var object = Json.object("user", name);
      object.add("roles", Json.array(roles, JsonPrimitive::new));
      var home = roles.isEmpty() ? home() : Optional.<String>empty();
      home.ifPresent(group -> object.addProperty("home", group));
      if (home.isPresent() && !(isDetailed && output.isJson())) {
        print("%s is the owner of %s".formatted(name, home.get()), object);
      } else if (isDetailed) {
        (cluster.coversAll() ? inAllGroups(auth, roles) : inOneGroup(auth, roles))
            .print(output, object);
      } else {
        print(
            "%s has %s"
                .formatted(
                    name, roles.isEmpty() ? "no roles" : "the roles: " + String.join(", ", roles)),
            object);
      }
    }
  }

  @Command(name = "list", description = "Lists all users.")
  static final class ListAll extends AuthCall {
    @Override
    void run(Auth auth) {
      printNames("users", auth.users());
    }
  }

  @Command(
      name = "passwd",
      description = {
        "Changes the password of a user, and ends its tokens.",
        "A user who was added with --no-password cannot get one."
      })
  static final class Passwd extends AuthCall {
    @Mixin NewPassword password = new NewPassword();

    @Parameters(index = "0", paramLabel = "NAME")
    String name = "";

    @Override
    void run(Auth auth) throws IOException {
      auth.changePassword(name, password.read(name));
      print("changed the password of " + name, Json.object("user", name));
    }
  }

  @Command(name = "grant-role", description = "Gives a user a role.")
  static final class GrantRole extends AuthCall {
    @Parameters(index = "0", paramLabel = "NAME")
    String name = "";

    @Parameters(index = "1", paramLabel = "ROLE")
    String role = "";

    @Override
    void run(Auth auth) {
      auth.grantRole(name, role);
      print("granted role %s to %s".formatted(role, name), Json.object("user", name, "role", role));
    }
  }

  @Command(name = "revoke-role", description = "Takes a role away from a user.")
  static final class RevokeRole extends AuthCall {
    @Parameters(index = "0", paramLabel = "NAME")
    String name = "";

    @Parameters(index = "1", paramLabel = "ROLE")
    String role = "";

    @Override
    void run(Auth auth) {
      auth.revokeRole(name, role);
      print(
          "revoked role %s from %s".formatted(role, name), Json.object("user", name, "role", role));
    }
  }
}

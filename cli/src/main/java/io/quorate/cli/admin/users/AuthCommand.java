package io.quorate.cli.admin.users;

import com.google.gson.JsonObject;
import io.quorate.api.errors.Failure;
import io.quorate.cli.options.CommandGroup;
import io.quorate.cli.output.Failures;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Terminal;
import io.quorate.client.Auth;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.server.config.UsageException;
import java.io.IOException;
import picocli.CommandLine.Command;

@Command(
    name = "auth",
    description =
        "Turns authentication and role-based access control (RBAC) on or off, and ends tokens.",
    subcommands = {
      AuthCommand.Enable.class,
      AuthCommand.Disable.class,
      AuthCommand.Status.class,
      AuthCommand.LogOut.class
    })
public final class AuthCommand extends CommandGroup {
  static final String ROOT = "root";

  private static JsonObject json(boolean isEnabled) {
    return Json.object("enabled", isEnabled);
  }

  @Command(
      name = "enable",
      description = {
        "Turns authentication on.",
        "Add the user root first. It gets the role root, which allows everything."
      })
  static final class Enable extends AuthCall {
    @Override
    void run(Auth auth) {
      try {
        auth.enable();
      } catch (QuorateException.Refused e) {
        if (!Failures.is(e, Failure.NO_ROOT_ROLE)) {
          throw e;
        }
        if (!auth.roles().contains(ROOT)) {
          auth.addRole(ROOT);
        }
        auth.grantRole(ROOT, ROOT);
        auth.enable();
      }
      print("authentication is on", json(true));
    }
  }

  @Command(name = "disable", description = "Turns authentication off. Users and roles remain.")
  static final class Disable extends AuthCall {
    @Override
    void run(Auth auth) {
      auth.disable();
      print("authentication is off", json(false));
    }
  }

  @Command(name = "status", description = "Shows whether authentication is on.")
  static final class Status extends AuthCall {
    @Override
    void run(Auth auth) {
      var status = auth.status();
      var object = json(status.enabled());
      object.addProperty("authRevision", status.revision());
      print(
          "authentication is %s, at auth revision %s"
              .formatted(status.enabled() ? "on" : "off", status.revision()),
          object);
    }
  }

  @Command(
      name = "logout",
      description = {
        "Ends a token on all nodes, and the streams that use it.",
        "Reads the token from the first line of stdin, or asks for it. It needs no --user."
      })
  static final class LogOut extends AuthCall {
    @Override
    QuorateClient connect() throws IOException {
      var token =
          Terminal.isInteractive()
              ? Terminal.password("Token").orElse(null)
              : NewPassword.firstLine();

      if (token == null || !token.strip().matches("[ -~]+")) {
        throw new UsageException("the input is not a token: type one, or pipe it in");
      }
      return cluster.connectWithToken(token.strip());
    }

    @Override
    void run(Auth auth) {
      auth.logOut();
      print("the token has ended", Json.object("loggedOut", true));
    }
  }
}

package io.quorate.cli.admin.users;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.quorate.api.errors.Failure;
import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.output.Failures;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Text;
import io.quorate.client.Auth;
import io.quorate.client.ByteSequence;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.server.config.UsageException;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;

/// A subcommand of `user`, `role` or `auth`.
@Command(exitCodeList = {"0:done", "1:failed, or not permitted", "2:wrong usage"})
abstract class AuthCall extends ClusterCommand {

  abstract void run(Auth auth) throws IOException;

  /// Returns this command's explanation of the error `INVALID_AUTH_MANAGEMENT`, which the cluster
  /// uses for several different mistakes.
  String whyInvalid() {
    return "the user root and its role root must stay while authentication is on: run quorate auth"
        + " disable first";
  }

  /// Connects to all groups, because users and roles are not tied to one. The commands for
  /// permissions override this.
  QuorateClient connect() throws IOException {
    return cluster.connectToAllGroups();
  }

  @Override
  public final Integer call() throws IOException {
    try (var client = connect()) {
      run(client.auth());
      return 0;
    } catch (QuorateException e) {
      if (Failures.is(e, Failure.INVALID_AUTH_MANAGEMENT)) {
        throw new UsageException(
            "%s: %s".formatted(Failure.INVALID_AUTH_MANAGEMENT.text(), whyInvalid()));
      }
      throw e;
    }
  }

  final void print(String line, JsonObject object) {
    output.result(object, Text.lines(line));
  }

  final void printNames(String field, List<String> names) {
    if (output.isJson()) {
      output.json(Json.object(field, Json.array(names, JsonPrimitive::new)));
    } else {
      names.forEach(name -> output.line(Text.cell(ByteSequence.of(name))));
    }
  }
}

package io.quorate.cli.data;

import com.google.gson.JsonObject;
import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.output.Json;
import io.quorate.client.ReadVersion;
import io.quorate.server.config.UsageException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "read-version",
    description = {
      "Prints a read version: one moment of several groups.",
      "Read it with get --at, or follow the changes after it with feed --after. It works until its"
          + " revisions are compacted. If the groups are busy, their writes pause briefly."
    },
    exitCodeList = {"0:printed", "1:failed", "2:wrong usage"})
public final class ReadVersionCommand extends ClusterCommand {
  @Parameters(
      split = ",",
      paramLabel = "GROUP",
      description = "The groups (default: the group of --group).")
  List<String> groups = List.of();

  @Override
  public Integer call() {
    try (var client = cluster.connect()) {
      var version = client.readVersion(groups);
      output.result(json(version), version.toString());
      return 0;
    }
  }

  private static JsonObject json(ReadVersion version) {
    var revisions = new JsonObject();
    version.groups().forEach(group -> revisions.addProperty(group, version.revision(group)));
    return Json.object("readVersion", version.toString(), "revisions", revisions);
  }

  /// Parses the value of an option that takes a read version.
  static ReadVersion parse(String option, String text) {
    try {
      return ReadVersion.parse(text);
    } catch (IllegalArgumentException e) {
      throw UsageException.mustBe(option, "the output of quorate read-version", text);
    }
  }
}

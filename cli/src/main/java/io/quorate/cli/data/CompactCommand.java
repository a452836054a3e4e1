package io.quorate.cli.data;

import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.output.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "compact",
    description = "Discards history older than a revision. Cannot be undone.",
    exitCodeList = {"0:compacted", "1:failed", "2:wrong usage"})
public final class CompactCommand extends ClusterCommand {

  @Parameters(
      index = "0",
      paramLabel = "REVISION",
      description = "The oldest revision that can still be read and watched afterwards.")
  long revision;

  @Option(
      names = "--physical",
      description =
          "Wait until the node has removed the old versions. May need a longer --timeout.")
  boolean physical;

  @Override
  public Integer call() {
    try (var client = cluster.connect()) {
      long now = client.maintenance().compact(revision, physical);
      output.result(
          Json.object("compactRevision", revision, "revision", now),
          "compacted revision " + revision);
      return 0;
    }
  }
}

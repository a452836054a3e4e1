package io.quorate.cli.data;

import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.output.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "del",
    description = "Deletes one or more keys, and prints how many were deleted.",
    exitCodeList = {"0:deleted, or there was nothing to delete", "1:failed", "2:wrong usage"})
public final class DelCommand extends ClusterCommand {
  @Mixin DelOptions del = new DelOptions();

  @Override
  public Integer call() {
    try (var client = cluster.connect()) {
      var result = client.delete(del.operation());
      if (output.isJson()) {
        output.json(Json.of(result));
        return 0;
      }
      output.line(String.valueOf(result.deleted()));
      if (!result.previous().isEmpty()) {
        output.table(KeyValueTable.of(result.previous()));
      }
      return 0;
    }
  }
}

package io.quorate.cli.data;

import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.output.Json;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "put",
    description = {
      "Stores a value under a key.",
      "quorate put KEY <FILE stores the content of a file, byte for byte."
    },
    exitCodeList = {"0:stored", "1:failed", "2:wrong usage"})
public final class PutCommand extends ClusterCommand {
  @Mixin PutOptions put = new PutOptions();

  @Override
  public Integer call() throws IOException {
    var operation = put.value == null ? put.operation(StandardInput.value()) : put.operation();
    try (var client = cluster.connect()) {
      var result = client.put(operation);
      if (output.isJson()) {
        output.json(Json.of(result));
        return 0;
      }
      output.line("OK, revision " + result.revision());
      var previous = result.previous();
      if (previous != null) {
        output.table(KeyValueTable.of(List.of(previous)));
      }
      return 0;
    }
  }
}

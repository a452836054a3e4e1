package io.quorate.cli.data;

import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Text;
import io.quorate.client.Found;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.server.config.UsageException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "get",
    description = "Prints the value of one key, or a table of several keys.",
    exitCodeList = {"0:found", "1:not found, or failed", "2:wrong usage"})
public final class GetCommand extends ClusterCommand {
  @Mixin GetOptions get = new GetOptions();
  @Mixin ConsistencyOptions level = new ConsistencyOptions();

  @Option(
      names = "--raw",
      description = "Print only the value, byte for byte and without a line end.")
  boolean raw;

  @Option(
      names = "--at",
      paramLabel = "VERSION",
      description = "Read the moment of a read version. See quorate read-version.")
  @Nullable String at;

  @Override
  public Integer call() throws IOException {
    if (raw && (output.isJson() || !get.keys.isSingle() || get.countOnly || get.keysOnly)) {
      throw new UsageException("--raw prints the value of a single KEY: use it without others");
    }
    try (var client = cluster.connect()) {
      var query = get.operation();
      var found = at == null ? level.get(client, query) : getAt(at, client, query);
      if (output.isJson()) {
        output.json(Json.of(found, query));
      } else {
        print(found);
      }
      return found.count() == 0 ? 1 : 0;
    }
  }

  private Found getAt(String text, QuorateClient client, Query query) {
    var version = ReadVersionCommand.parse("at", text);
    if (query.revision() != 0 || level.isChosen()) {
      throw new UsageException("--at sets the revision: leave out --rev and the consistency level");
    } else if (!version.groups().contains(cluster.groupName())) {
      throw new UsageException(
          "the read version lacks group %s: name one of %s with --group"
              .formatted(cluster.groupName(), String.join(", ", version.groups())));
    }
    return client.at(version).get(query);
  }

  private void print(Found found) {
    if (raw) {
      found.keyValues().forEach(each -> output.raw(each.value()));
    } else if (get.countOnly) {
      output.line(String.valueOf(found.count()));
    } else if (get.keysOnly) {
      found.keyValues().forEach(each -> output.line(Text.cell(each.key())));
    } else if (get.keys.isSingle()) {
      found.keyValues().forEach(each -> output.value(each.value()));
    } else if (!found.keyValues().isEmpty()) {
      output.table(KeyValueTable.of(found.keyValues()));
    }
    if (found.more()) {
      output.note("showing %s of %s keys".formatted(found.keyValues().size(), found.count()));
    }
  }
}

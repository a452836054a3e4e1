package io.quorate.cli.admin.status;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Terminal;
import io.quorate.cli.output.Text;
import io.quorate.client.ByteSequence;
import io.quorate.client.ClusterLoad;
import io.quorate.client.QuorateException;
import io.quorate.server.config.UsageException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "top",
    description = {
      "Shows which groups, users, addresses and key prefixes cause the load.",
      "The figures are per second, summed over all nodes. REFUSED counts the calls that a rate"
          + " limit or an overload has turned away, CONFLICTS the aborted transactions, and MEMORY"
          + " is what the nodes hold for these clients. On a terminal, the tables are renewed until"
          + " you press Ctrl-C. Elsewhere, and with -o json, the command prints one sample. A"
          + " tenant's administrator sees only its own group."
    },
    exitCodeList = {"0:shown", "1:failed", "2:wrong usage"})
public final class TopCommand extends ClusterCommand {
  @Option(names = "--once", description = "Print one sample, also on a terminal.")
  boolean isOnce;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "The rows of each table, at most 50 (default: 5, and 50 with -o json).")
  int limit;

  @Override
  public Integer call() {
    if (limit < 0 || limit > 50) {
      throw UsageException.mustBe("limit", "a number from 1 to 50", String.valueOf(limit));
    }
    var group = cluster.coversAll() ? "" : cluster.groupName();

    try (var client = cluster.connectToDefaultGroup()) {
      var load = client.groups().top(group);

      if (output.isJson()) {
        output.json(json(load));
      } else if (isOnce || !Terminal.isInteractive()) {
        lines(load).forEach(output::line);
      } else {
        for (var screen = output.screen(); !output.isClosed(); load = client.groups().top(group)) {
          screen.show(lines(load));
        }
      }
      return 0;
    } catch (QuorateException e) {
      if (!e.code().equals("UNIMPLEMENTED")) {
        throw e;
      }
      output.note("quorate top needs a Quorate cluster, because etcd does not report its load.");
      return 1;
    }
  }

  private List<String> lines(ClusterLoad load) {
    var lines = new ArrayList<String>();
    add("", load.groups(), lines);
    add("USER", load.users(), lines);
    add("ADDRESS", load.addresses(), lines);
    add("PREFIX", load.prefixes(), lines);

    if (!load.missingNodes().isEmpty()) {
      lines.add("");
      lines.add(
          "The load of %s is missing, because it has not answered. See quorate status."
              .formatted(Text.cell(ByteSequence.of(String.join(", ", load.missingNodes())))));
    }
    return lines;
  }

  private void add(String kind, List<ClusterLoad.Row> rows, List<String> lines) {
    if (rows.isEmpty() && !kind.isEmpty()) {
      return;
    }
    var table =
        new Table("CALLS/S", "REFUSED/S", "CONFLICTS/S", "IN/S", "OUT/S", "MEMORY", "GROUP", kind);
    for (var row : first(rows, 5)) {
      var name = Text.cell(row.name());
      table.row(
          row.calls(),
          row.refusals(),
          kind.isEmpty() || kind.equals("PREFIX") ? row.conflicts() : "",
          Table.bytes(row.requestBytes()),
          Table.bytes(row.responseBytes()),
          kind.equals("PREFIX") ? "" : Table.bytes(row.heldBytes()),
          row.group(),
          row.name().toByteArray().length > 0 ? name : kind.isEmpty() ? "" : "(none)");
    }
    if (!lines.isEmpty()) {
      lines.add("");
    }
    lines.addAll(table.lines());
  }

  private List<ClusterLoad.Row> first(List<ClusterLoad.Row> rows, int usually) {
    return rows.subList(0, Math.min(rows.size(), limit == 0 ? usually : limit));
  }

  private JsonObject json(ClusterLoad load) {
    return Json.object(
        "groups", json(load.groups(), ""),
        "users", json(load.users(), "user"),
        "addresses", json(load.addresses(), "address"),
        "prefixes", json(load.prefixes(), "prefix"),
        "missingNodes", Json.array(load.missingNodes(), JsonPrimitive::new));
  }

  private JsonArray json(List<ClusterLoad.Row> rows, String kind) {
    return Json.array(
        first(rows, rows.size()),
        row -> {
          var object = Json.object("group", row.group());
          if (!kind.isEmpty()) {
            Json.put(object, kind, row.name());
          }
          object.addProperty("calls", row.calls());
          object.addProperty("refusals", row.refusals());
          object.addProperty("conflicts", row.conflicts());
          object.addProperty("requestBytes", row.requestBytes());
          object.addProperty("responseBytes", row.responseBytes());
          object.addProperty("heldBytes", row.heldBytes());
          return object;
        });
  }
}

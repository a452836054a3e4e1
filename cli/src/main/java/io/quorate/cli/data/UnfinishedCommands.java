package io.quorate.cli.data;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import io.quorate.client.ByteSequence;
import io.quorate.client.TransactionStatus;
import io.quorate.store.etcd.request.TransactionId;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// The subcommands of `quorate txn` for transactions across groups that are not finished.
final class UnfinishedCommands {
  private UnfinishedCommands() {}

  private static String stateOf(TransactionStatus transaction) {
    return transaction.isCommitted() ? "committed" : "prepared";
  }

  private static JsonObject json(TransactionStatus transaction) {
    var object = new JsonObject();
    object.addProperty("transaction", transaction.id());
    object.addProperty("state", stateOf(transaction));
    object.addProperty("coordinator", transaction.coordinator());
    object.add(
        "locked",
        Json.array(
            transaction.locked().entrySet(),
            group -> {
              var part = new JsonObject();
              part.addProperty("group", group.getKey());
              var keys = new JsonArray();
              group.getValue().forEach(key -> keys.add(keyOf(key)));
              part.add("keys", keys);
              return part;
            }));
    return object;
  }

  private static JsonObject keyOf(ByteSequence key) {
    var object = new JsonObject();
    Json.put(object, "key", key);
    return object;
  }

  @Command(
      name = "list",
      description = {
        "Lists transactions across groups that are not finished.",
        "A prepared transaction has locked its keys. The cluster ends it within seconds, unless a"
            + " group has no leader. Then the list can be out of date for this group."
      },
      exitCodeList = {"0:listed", "1:failed", "2:wrong usage"})
  static final class ListAll extends ClusterCommand {

    @Override
    public Integer call() {
      try (var client = cluster.connectToAllGroups()) {
        var all = client.transactions().list();
        if (output.isJson()) {
          output.json(Json.object("transactions", Json.array(all, UnfinishedCommands::json)));
        } else if (all.isEmpty()) {
          output.line("no unfinished transactions found");
        } else {
          var table = new Table("TRANSACTION", "STATE", "COORDINATOR", "LOCKED IN");
          all.forEach(each ->
              table.row(
                  each.id(),
                  stateOf(each),
                  each.coordinator(),
                  String.join(", ", each.locked().keySet())));
          output.table(table);
        }
        return 0;
      }
    }
  }

  @Command(
      name = "show",
      description = "Shows the keys that a transaction across groups has locked.",
      exitCodeList = {"0:shown", "1:failed, or the transaction is finished", "2:wrong usage"})
  static final class Show extends ClusterCommand {

    @Parameters(index = "0", paramLabel = "ID", description = "See quorate txn list.")
    String id = "";

    @Override
    public Integer call() {
      var asked = TransactionId.parse(id).toString();
      try (var client = cluster.connectToAllGroups()) {
        for (var each : client.transactions().list()) {
          if (each.id().equals(asked)) {
            print(each);
            return 0;
          }
        }
      }
      output.note("quorate: transaction %s is finished, or has never been prepared".formatted(id));
      return 1;
    }

    private void print(TransactionStatus transaction) {
      if (output.isJson()) {
        output.json(json(transaction));
        return;
      }
      output.line("%s, coordinator %s".formatted(stateOf(transaction), transaction.coordinator()));
      var table = new Table("GROUP", "LOCKED KEYS");
      transaction
          .locked()
          .forEach((group, keys) ->
              table.row(group, keys.stream().map(Text::cell).collect(Collectors.joining(" "))));
      output.table(table);
    }
  }

  @Command(
      name = "resolve",
      description = {
        "Ends a prepared transaction now, and releases its locks.",
        "It is aborted unless all its groups have voted for it."
      },
      exitCodeList = {"0:ended", "1:failed, or the transaction is finished", "2:wrong usage"})
  static final class Resolve extends ClusterCommand {

    @Parameters(index = "0", paramLabel = "ID", description = "See quorate txn list.")
    String id = "";

    @Override
    public Integer call() {
      try (var client = cluster.connectToAllGroups()) {
        boolean isCommitted = client.transactions().resolve(id);
        output.result(
            Json.object("transaction", id, "committed", isCommitted),
            (isCommitted ? "committed " : "aborted ") + id);
        return 0;
      }
    }
  }
}

package io.quorate.cli.data;

import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Terminal;
import io.quorate.cli.output.Text;
import io.quorate.client.DeleteResult;
import io.quorate.client.Found;
import io.quorate.client.KeyValue;
import io.quorate.client.OperationResult;
import io.quorate.client.PutResult;
import io.quorate.client.Transaction;
import io.quorate.client.TransactionResult;
import io.quorate.server.config.UsageException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "txn",
    description = {
      "Runs a transaction: comparisons, and the operations that depend on them.",
      "The --then operations run if all --if comparisons hold, otherwise the --else"
          + " operations. They take effect atomically. Each option can be repeated.",
      "Without options, reads the transaction from stdin like etcdctl txn: comparisons,"
          + " --then operations and --else operations, each part ended by an empty line."
    },
    footer = {
      "",
      "Comparisons: value(\"KEY\") = \"TEXT\", version(\"KEY\") > \"3\", and likewise create, mod"
          + " and lease (hexadecimal), with =, !=, < or >. Short forms: val, ver, c, m.",
      "Operations: put, get and del, with the arguments and options of these commands, such"
          + " as put KEY VALUE --lease ID, get KEY --prefix --limit 3, del KEY.",
      "Quote words that contain spaces: '' keeps them as they are, \"\" allows Go's escapes,"
          + " such as \\\" \\\\ \\n \\u00f6.",
      "",
      "quorate txn --if 'mod(\"key\") = \"0\"' --then 'put key \"first value\"' --else 'get key'"
    },
    subcommands = {
      UnfinishedCommands.ListAll.class,
      UnfinishedCommands.Show.class,
      UnfinishedCommands.Resolve.class
    },
    exitCodeList = {"0:done, with either branch", "1:failed", "2:wrong usage"})
public final class TxnCommand extends ClusterCommand {

  @Option(names = "--if", paramLabel = "COMPARISON", description = "A condition.")
  List<String> when = List.of();

  @Option(names = "--then", paramLabel = "OPERATION", description = "Run if all conditions hold.")
  List<String> then = List.of();

  @Option(names = "--else", paramLabel = "OPERATION", description = "Run if a condition fails.")
  List<String> otherwise = List.of();

  InputStream in = System.in;

  @Override
  public Integer call() throws IOException {
    var transaction = transaction();
    requireEffect(transaction);
    try (var client = cluster.connect()) {
      var result = client.transact(transaction);
      if (output.isJson()) {
        output.json(Json.of(result, transaction));
      } else {
        print(result);
      }
      return 0;
    }
  }

  private Transaction transaction() throws IOException {
    if (when.isEmpty() && then.isEmpty() && otherwise.isEmpty()) {
      return TxnScript.read(
          in,
          part -> {
            if (Terminal.isInteractive()) {
              output.note(part);
            }
          });
    }
    return new Transaction(
        when.stream().map(TxnScript::comparison).toList(),
        then.stream().map(TxnScript::operation).toList(),
        otherwise.stream().map(TxnScript::operation).toList());
  }

  /// Refuses a transaction with neither comparisons nor success operations, which results from an
  /// empty file or an extra empty line.
  private static void requireEffect(Transaction transaction) {
    if (!transaction.when().isEmpty() || !transaction.then().isEmpty()) {
      return;
    }
    throw new UsageException(
        transaction.otherwise().isEmpty()
            ? "the transaction is empty: see quorate txn --help"
            : "without a comparison, the operations of --else never run. In a script, each empty"
                + " line ends a part");
  }

  private void print(TransactionResult result) {
    output.line(
        "%s, revision %s".formatted(result.succeeded() ? "SUCCESS" : "FAILURE", result.revision()));
    if (!result.results().isEmpty()) {
      output.table(table(result.results()));
    }
  }

  static Table table(List<OperationResult> results) {
    var table = new Table("OPERATION", "RESULT", "KEY", "VALUE", "MODIFIED");
    for (var result : results) {
      switch (result) {
        case PutResult put ->
            rows(table, "put", "OK", put.previous() == null ? List.of() : List.of(put.previous()));
        case Found found -> rows(table, "get", found.count() + " found", found.keyValues());
        case DeleteResult delete ->
            rows(table, "del", delete.deleted() + " deleted", delete.previous());
        case TransactionResult txn ->
            rows(table, "txn", txn.succeeded() ? "SUCCESS" : "FAILURE", List.of());
      }
    }
    return table;
  }

  private static void rows(Table table, String name, String outcome, List<KeyValue> keyValues) {
    if (keyValues.isEmpty()) {
      table.row(name, outcome, "", "", "");
    }
    boolean first = true;
    for (var each : keyValues) {
      table.row(
          first ? name : "",
          first ? outcome : "",
          Text.cell(each.key()),
          Text.cell(each.value()),
          each.modRevision());
      first = false;
    }
  }
}

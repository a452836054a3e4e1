package io.quorate.cli.admin.status;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.quorate.cli.admin.health.MissingReplicas;
import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.options.ClusterOptions;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import io.quorate.client.ByteSequence;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyValueHash;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "hashkv",
    description =
        "Checks whether nodes hold the same data, by a hash of each. Asks all members unless"
            + " --endpoints is given.",
    exitCodeList = {
      "0:every endpoint answered, and all agree",
      "1:they differ or cannot be compared, or an endpoint did not answer",
      "2:wrong usage"
    })
public final class HashKvCommand extends ClusterCommand {
  private static final Query REVISION =
      Query.of(KeyRange.single(ByteSequence.of(new byte[1])))
          .serializable(true)
          .part(Query.Part.COUNT);

  @Option(
      names = "--rev",
      paramLabel = "REVISION",
      description =
          "Hash the data up to this revision (default: the newest that all endpoints have).")
  long revision;

  record Row(String endpoint, KeyValueHash hash) {}

  enum Agreement {
    AGREE("all agree"),
    DIFFER(
        "THEY DIFFER: compare their data. Then stop each wrong node, empty its data directory, and"
            + " run quorate member replace NAME"),
    INCOMPARABLE(
        "cannot be compared, because the nodes are compacted at different revisions: try again"
            + " later");

    final String sentence;

    Agreement(String sentence) {
      this.sentence = sentence;
    }

    static Agreement of(List<Row> rows) {
      if (count(rows, KeyValueHash::revision) != 1
          || count(rows, KeyValueHash::compactRevision) != 1) {
        return INCOMPARABLE;
      }
      return count(rows, KeyValueHash::hash) > 1 ? DIFFER : AGREE;
    }

    private static long count(List<Row> rows, ToLongFunction<KeyValueHash> part) {
      return rows.stream().mapToLong(row -> part.applyAsLong(row.hash)).distinct().count();
    }
  }

  @Override
  public Integer call() {
    var problems = new ArrayList<String>();
    List<Row> rows;
    try (var client = cluster.connectToEachNode()) {
      long at = revision > 0 ? revision : newestCommonRevision(client);
      rows = hashes(client, at, problems);
      if (rows.size() > 1 && Agreement.of(rows) == Agreement.INCOMPARABLE) {
        // If the requested revision is the compacted one, a node that has a hash from before the
        // compaction returns that hash again. In an idle group the newest state has the same
        // revision, and asking for it makes each node compute a new hash.
        var newest = hashes(client, 0, new ArrayList<>());
        if (newest.size() == rows.size()
            && newest.stream().allMatch(row -> row.hash.revision() == at)) {
          rows = newest;
        }
      }
    }
    var verdict = Agreement.of(rows);
    if (output.isJson()) {
      output.json(json(rows, problems, verdict));
    } else {
      print(rows, verdict);
      problems.forEach(output::note);
    }
    return verdict == Agreement.AGREE && problems.isEmpty() ? 0 : 1;
  }

  /// Asks each node for the hash of its keys.
  ///
  /// @param at the revision to hash, or 0 for the newest revision of each node
  private List<Row> hashes(QuorateClient client, long at, List<String> problems) {
    var rows = new ArrayList<Row>();
    var missing = new MissingReplicas(cluster.groupName());
    for (int i = 0; i < client.addresses().size(); i++) {
      var endpoint = client.addresses().get(i);
      try {
        rows.add(new Row(endpoint, client.only(i).maintenance().hashKeyValues(at)));
      } catch (QuorateException e) {
        if (!missing.excuses(client.only(i), e)) {
          problems.add(ClusterOptions.problem(endpoint, e));
        }
      }
    }
    problems.addAll(missing.problems(client, !rows.isEmpty()));
    return rows;
  }

  /// The newest revision that all reachable nodes have; 0 if none is reachable.
  private static long newestCommonRevision(QuorateClient client) {
    long newest = Long.MAX_VALUE;
    for (int i = 0; i < client.addresses().size(); i++) {
      try {
        newest = Math.min(newest, client.only(i).get(REVISION).revision());
      } catch (QuorateException e) {
        // This node's failure is ignored here. The later call for its hash fails too, and reports
        // the failure.
      }
    }
    return newest == Long.MAX_VALUE ? 0 : newest;
  }

  private void print(List<Row> rows, Agreement verdict) {
    var table = new Table("ENDPOINT", "NODE", "HASH", "REVISION", "COMPACTED");
    for (var row : rows) {
      var hash = row.hash;
      table.row(
          row.endpoint,
          Text.id(hash.nodeId()),
          String.format(Locale.ROOT, "%08x", hash.hash()),
          hash.revision(),
          hash.compactRevision() < 0 ? "" : hash.compactRevision());
    }
    output.table(table);
    if (rows.size() > 1) {
      output.line(verdict.sentence);
    }
  }

  private static JsonObject json(List<Row> rows, List<String> problems, Agreement verdict) {
    var object = new JsonObject();
    object.addProperty("verdict", verdict.name().toLowerCase(Locale.ROOT));
    object.add("nodes", Json.array(rows, HashKvCommand::json));
    object.add("problems", Json.array(problems, JsonPrimitive::new));
    return object;
  }

  private static JsonObject json(Row row) {
    var object = new JsonObject();
    object.addProperty("endpoint", row.endpoint);
    object.addProperty("node", Text.id(row.hash.nodeId()));
    object.addProperty("hash", row.hash.hash());
    object.addProperty("revision", row.hash.revision());
    object.addProperty("compactRevision", row.hash.compactRevision());
    return object;
  }
}

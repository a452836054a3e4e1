package io.quorate.cli.admin.health;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.quorate.cli.options.ClusterOptions;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Output;
import io.quorate.cli.output.Table;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import java.util.ArrayList;
import java.util.List;

/// Runs the same task at each node, and prints how long it took there. Nodes that refuse because
/// the group is placed elsewhere are left out.
public final class EachNode {
  /// The task that a command runs at each node, through a client that calls only that node.
  public interface Task {
    void run(QuorateClient node);
  }

  private record Row(String endpoint, boolean isDone, long millis) {}

  private EachNode() {}

  /// Runs the task at each node, and prints the outcome for each.
  ///
  /// @param done the word that describes success, such as `healthy`
  /// @return the exit code
  public static int run(ClusterOptions cluster, Output output, String done, Task task) {
    var problems = new ArrayList<String>();
    var rows = new ArrayList<Row>();
    var missing = new MissingReplicas(cluster.groupName());
    try (var client = cluster.connectToEachNode()) {
      for (int i = 0; i < client.addresses().size(); i++) {
        var endpoint = client.addresses().get(i);
        long start = System.nanoTime();
        boolean isDone = true;
        try {
          task.run(client.only(i));
        } catch (QuorateException e) {
          if (missing.excuses(client.only(i), e)) {
            continue;
          }
          isDone = false;
          problems.add(ClusterOptions.problem(endpoint, e));
        }
        rows.add(new Row(endpoint, isDone, (System.nanoTime() - start) / 1_000_000));
      }
      problems.addAll(missing.problems(client, rows.stream().anyMatch(Row::isDone)));
    }
    if (output.isJson()) {
      output.json(json(rows, done, problems));
    } else {
      var table = new Table("ENDPOINT", "RESULT", "TIME");
      for (var row : rows) {
        table.row(row.endpoint, row.isDone ? done : "failed", row.millis + " ms");
      }
      output.table(table);
      problems.forEach(output::note);
    }
    return problems.isEmpty() ? 0 : 1;
  }

  private static JsonObject json(List<Row> rows, String done, List<String> problems) {
    var object = new JsonObject();
    object.add(
        "nodes",
        Json.array(
            rows,
            row -> {
              return Json.object("endpoint", row.endpoint, done, row.isDone, "millis", row.millis);
            }));
    object.add("problems", Json.array(problems, JsonPrimitive::new));
    return object;
  }
}

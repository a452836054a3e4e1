package io.quorate.cli.admin.status;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.quorate.cli.admin.health.GroupAlarm;
import io.quorate.cli.admin.members.ChangeReport;
import io.quorate.cli.admin.status.Survey.Row;
import io.quorate.cli.admin.status.Survey.View;
import io.quorate.cli.options.ClusterOptions;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Text;
import java.util.ArrayList;

/// The output of `quorate status` for programs.
final class StatusJson {
  private StatusJson() {}

  static JsonObject of(View view, ClusterOptions cluster) {
    var changing =
        view.placement().changes().groups().stream().filter(each -> cluster.covers(each.name()));
    var object = new JsonObject();
    object.add("replicas", Json.array(view.rows(), StatusJson::json));
    object.add("alarms", Json.array(view.groups().alarms(), GroupAlarm::json));
    object.add("leaderless", Json.array(view.groups().leaderless(), JsonPrimitive::new));
    object.add("members", Json.array(view.placement().changes().nodes(), ChangeReport::json));
    object.add("changes", Json.array(changing.toList(), ChangeReport::json));
    if (!view.placement().groups().isEmpty()) {
      object.add("placement", view.map().json());
    }
    if (!view.distances().zones().isEmpty()) {
      object.add("distances", view.distances().json());
    }
    if (!view.localReads().groups().isEmpty()) {
      object.add("localReads", view.localReads().json());
    }
    view.sinceCheck().ifPresent(time -> object.addProperty("millisSinceCheck", time.toMillis()));
    if (!view.trees().isEmpty()) {
      object.add(
          "trees",
          Json.array(
              view.trees(),
              tree ->
                  Json.object(
                      "group", tree.name(), "sessions", tree.sessions(), "znodes", tree.znodes())));
    }
    if (!view.moves().moves().isEmpty()) {
      object.add("following", view.moves().json());
    }
    if (!view.runningNodes().nodes().isEmpty()) {
      object.add("withoutLogin", view.runningNodes().json());
    }
    object.add(
        "problems", Json.array(view.problems(), problem -> new JsonPrimitive(problem.line())));
    var warnings = new ArrayList<String>();
    view.nodeWarnings()
        .forEach((warning, endpoints) ->
            endpoints.forEach(endpoint -> warnings.add(endpoint + ": " + warning)));
    warnings.addAll(view.warnings());
    object.add("warnings", Json.array(warnings, JsonPrimitive::new));
    view.summary().ifPresent(summary -> object.add("summary", summary.json()));
    return object;
  }

  private static JsonObject json(Row row) {
    var replica = row.replica();
    var object = new JsonObject();
    object.addProperty("endpoint", row.endpoint());
    object.addProperty("name", row.node().name());
    object.addProperty("node", Text.id(row.node().nodeId()));
    object.addProperty("cluster", Text.id(row.node().clusterId()));
    object.addProperty("version", row.node().version());
    object.addProperty("group", replica.group());
    object.addProperty("protocol", replica.protocol());
    object.addProperty("role", replica.role());
    object.addProperty("phase", replica.phase());
    object.addProperty("leader", Text.id(replica.leaderNodeId()));
    object.addProperty("term", replica.term());
    object.addProperty("decided", replica.decided());
    object.addProperty("applied", replica.applied());
    object.addProperty("revision", replica.revision());
    object.addProperty("sizeOnDisk", replica.sizeOnDisk());
    return object;
  }
}

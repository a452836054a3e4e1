package io.quorate.cli.admin.status;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.quorate.cli.admin.health.GroupHealth;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Text;
import io.quorate.client.LocalReadsStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Shows how well the local reads of groups work, and suggests their delay.
record LocalReadsReport(List<LocalReadsStatus> groups) {
  /// Returns a line for each group with local reads. Groups without local reads share one line for
  /// each suggested delay.
  List<String> lines() {
    var lines = new ArrayList<String>();
    var bySuggestion = new TreeMap<Long, List<String>>();
    for (var group : groups) {
      if (group.delay().isZero()) {
        bySuggestion
            .computeIfAbsent(group.suggestedDelay().toMillis(), _ -> new ArrayList<>())
            .add(group.group());
      } else {
        lines.add(describe(group));
      }
    }
    bySuggestion.forEach((millis, names) ->
        lines.add(
            "local reads are off in %s; if writes are rare, try quorate group set %s --local-reads %sms"
                .formatted(
                    GroupHealth.names(names),
                    names.size() == 1 ? names.getFirst() : "NAME",
                    millis)));
    return lines;
  }

  private static String describe(LocalReadsStatus group) {
    long reads = group.localReads() + group.waitingReads();
    long suggested = group.suggestedDelay().toMillis();
    return "local reads in %s: delay %s ms%s; %s in the last 10 s%s"
        .formatted(
            group.group(),
            group.delay().toMillis(),
            suggested == 0 ? "" : " (suggested: %s ms)".formatted(suggested),
            Text.counted(reads, "linearizable read"),
            reads == 0 ? "" : ", %s%% local".formatted(100 * group.localReads() / reads));
  }

  JsonArray json() {
    return Json.array(groups, LocalReadsReport::json);
  }

  private static JsonObject json(LocalReadsStatus group) {
    var object = Json.object("group", group.group());
    object.addProperty("delayMillis", group.delay().toMillis());
    object.addProperty("suggestedDelayMillis", group.suggestedDelay().toMillis());
    object.addProperty("local", group.localReads());
    object.addProperty("waiting", group.waitingReads());
    return object;
  }
}

package io.quorate.cli.admin.status;

import com.google.gson.JsonArray;
import com.google.gson.JsonPrimitive;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Text;
import io.quorate.client.MoveStatus;
import io.quorate.store.cluster.following.Following;
import java.util.List;

/// Shows the groups that follow an etcd.
record MoveReport(List<MoveStatus> moves) {
  List<String> lines() {
    return moves.stream()
        .map(move ->
            "group %s %s etcd at %s: %s behind, as of %s ago"
                .formatted(
                    move.name(),
                    activity(move),
                    String.join(",", move.endpoints()),
                    Text.counted(move.revisionsBehind(), "revision"),
                    Text.duration(move.sinceReport())))
        .toList();
  }

  private static String activity(MoveStatus move) {
    if (isCuttingOver(move)) {
      return "is cutting over from";
    }
    return move.phase().equals(Following.Phase.COPYING.label()) ? "copies" : "follows";
  }

  private static boolean isCuttingOver(MoveStatus move) {
    return List.of(Following.Phase.PAUSED.label(), Following.Phase.STOPPING.label())
        .contains(move.phase());
  }

  JsonArray json() {
    return Json.array(
        moves,
        move -> {
          var object =
              Json.object(
                  "group",
                  move.name(),
                  "phase",
                  move.phase(),
                  "revisionsBehind",
                  move.revisionsBehind(),
                  "millisSinceReport",
                  move.sinceReport().toMillis());
          object.add("endpoints", Json.array(move.endpoints(), JsonPrimitive::new));
          return object;
        });
  }
}

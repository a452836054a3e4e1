package io.quorate.cli.admin.status;

import com.google.gson.JsonObject;
import io.quorate.api.errors.Failure;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import java.util.ArrayList;
import java.util.List;

/// The list of running nodes, which is all that `quorate status` can show if its login fails for
/// lack of a quorum. A node says nothing else to a caller that is not logged in.
///
/// @param nodes empty if no node can be reached
record RunningNodes(List<State> nodes) {
  static final RunningNodes NONE = new RunningNodes(List.of());

  private static final String UNREACHABLE = "unreachable";
  private static final String ADVICE =
      "A node needs a quorum to check a password. To see the replicas without a quorum, log in"
          + " with a client certificate instead of --user.";

  record State(String endpoint, String state) {}

  /// Asks each endpoint whether its node is running.
  ///
  /// @param anonymous a client without a password
  static RunningNodes ask(QuorateClient anonymous) {
    var nodes = new ArrayList<State>();
    for (int i = 0; i < anonymous.addresses().size(); i++) {
      nodes.add(new State(anonymous.addresses().get(i), stateOf(anonymous.only(i))));
    }
    boolean reachesNone = nodes.stream().allMatch(node -> node.state.equals(UNREACHABLE));
    return reachesNone ? NONE : new RunningNodes(nodes);
  }

  /// Returns a table of the nodes' states, followed by advice on how to see more without a quorum.
  List<String> lines() {
    if (nodes.isEmpty()) {
      return List.of();
    }
    var table = new Table("ENDPOINT", "STATE");
    nodes.forEach(node -> table.row(node.endpoint, node.state));
    var lines = new ArrayList<>(table.lines());
    lines.add(ADVICE);
    return List.copyOf(lines);
  }

  JsonObject json() {
    var states =
        Json.array(nodes, node -> Json.object("endpoint", node.endpoint, "state", node.state));
    return Json.object("nodes", states, "advice", ADVICE);
  }

  private static String stateOf(QuorateClient node) {
    try {
      node.status();
      return "running";
    } catch (QuorateException e) {
      return switch (Failure.of(e.reason(), "")) {
        case NO_LEADER, NO_LEADER_IN_TIME -> "running, knows no leader";
        case USER_EMPTY, PERMISSION_DENIED -> "running";
        case UNREACHABLE -> UNREACHABLE;
        case null, default -> "no answer";
      };
    }
  }
}

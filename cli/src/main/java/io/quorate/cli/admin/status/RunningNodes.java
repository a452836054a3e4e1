package io.quorate.cli.admin.status;

import io.quorate.api.errors.Failure;
import io.quorate.cli.output.Table;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import java.util.ArrayList;
import java.util.List;

/// What `status` can show if its login fails for lack of a quorum: which nodes are running. A node
/// says nothing else to a caller without a user.
final class RunningNodes {
  private static final String UNREACHABLE = "unreachable";

  private RunningNodes() {}

  /// @param anonymous a client without a password
  /// @return a table and advice; empty if no node can be reached
  static List<String> lines(QuorateClient anonymous) {
    var table = new Table("ENDPOINT", "STATE");
    var states = new ArrayList<String>();
    for (int i = 0; i < anonymous.addresses().size(); i++) {
      states.add(stateOf(anonymous.only(i)));
      table.row(anonymous.addresses().get(i), states.getLast());
    }
    if (states.stream().allMatch(UNREACHABLE::equals)) {
      return List.of();
    }
    var lines = new ArrayList<>(table.lines());
    lines.add(
        "A node needs a quorum to check a password. To see the replicas without a quorum, log in"
            + " with a client certificate instead of --user.");
    return lines;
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

package io.quorate.cli.admin.status;

import io.quorate.api.errors.Failure;
import io.quorate.cli.output.Failures;
import io.quorate.cli.output.Table;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import java.util.ArrayList;
import java.util.List;

/// What `status` can show if its login fails for lack of a quorum: which nodes are running. A node
/// says nothing else to a caller without a user.
final class RunningNodes {
  private RunningNodes() {}

  /// @param anonymous a client without a password
  /// @return a table and advice; empty if no node is running
  static List<String> lines(QuorateClient anonymous) {
    var table = new Table("ENDPOINT", "STATE");
    int running = 0;
    for (int i = 0; i < anonymous.addresses().size(); i++) {
      boolean answers = answers(anonymous.only(i));
      table.row(anonymous.addresses().get(i), answers ? "running" : "no answer");
      running += answers ? 1 : 0;
    }
    if (running == 0) {
      return List.of();
    }
    var lines = new ArrayList<>(table.lines());
    lines.add(
        "A node needs a quorum to check a password. To see the replicas without a quorum, log in"
            + " with a client certificate instead of --user.");
    return lines;
  }

  private static boolean answers(QuorateClient node) {
    try {
      node.status();
      return true;
    } catch (QuorateException e) {
      return Failures.is(e, Failure.USER_EMPTY) || Failures.is(e, Failure.PERMISSION_DENIED);
    }
  }
}

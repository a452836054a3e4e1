package io.quorate.services.zookeeper;

import io.quorate.node.GroupTasks;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.Unread;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;

/// The connections whose next reply is large, and has not fitted into the account of unread
/// responses. They read again, in the order of their arrival, when other clients have made room.
final class WaitingReads {
  private static final long INTERVAL_NANOS = 10_000_000;

  /// The log explains a wait after two seconds without progress.
  private static final long LONG_WAIT_NANOS = 2_000_000_000L;

  private final ServedGroup served;
  private final Unread unread;
  private final GroupTasks.Timer nextCheck;

  /// The size of the reply that each connection has discarded.
  private final Map<Connection, Integer> waiting = new LinkedHashMap<>();

  private long progressAt;
  private boolean hasLogged;

  WaitingReads(ServedGroup served, Unread unread) {
    this.served = served;
    this.unread = unread;
    this.nextCheck = served.tasks().timer(this::check);
  }

  void add(Connection connection, int replyBytes) {
    if (waiting.isEmpty()) {
      progressAt = served.node().now();
      hasLogged = false;
    }
    waiting.put(connection, replyBytes);
    nextCheck.planIn(INTERVAL_NANOS);
  }

  void remove(Connection connection) {
    waiting.remove(connection);
  }

  private void check() {
    var due = new ArrayList<Connection>();
    long bytes = 0;
    for (var each : waiting.entrySet()) {
      if (!Outbox.fits(unread, bytes, each.getValue())) {
        break;
      }
      bytes += each.getValue();
      due.add(each.getKey());
    }
    due.forEach(waiting::remove);
    if (!due.isEmpty()) {
      progressAt = served.node().now();
    } else if (!waiting.isEmpty()
        && !hasLogged
        && served.node().now() - progressAt > LONG_WAIT_NANOS) {
      hasLogged = true;
      served.log(
          "too many large replies are unread, so other large reads wait: find the clients that do"
              + " not read, or give the node a larger heap");
    }
    if (!waiting.isEmpty()) {
      nextCheck.planIn(INTERVAL_NANOS);
    }
    due.forEach(Connection::endStep);
  }
}

package io.quorate.simulation.lab;

import io.quorate.simulation.lab.Recording.Timer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Records the election timers: the deadlines of replicas that wait for a leader's message.
final class Timers {
  private static final long NONE = -1;

  /// The largest change of a deadline that does not count as a new timer. A node's clock readings
  /// differ a little from the time of the simulated world.
  private static final long TOLERANCE_MICROS = 1_000;

  private final Map<ReplicaView, Timer> latest = new LinkedHashMap<>();
  private final List<Timer> recorded = new ArrayList<>();
  private boolean isKeeping;

  /// Begins to record timers, starting with those that are already running.
  void keepFrom(long at) {
    isKeeping = true;
    latest
        .values()
        .forEach(each -> recorded.add(new Timer(at, each.node(), each.group(), each.due())));
  }

  /// Records a replica's election timer if its deadline has changed.
  ///
  /// @param deadline when the replica acts without an input; `Long.MAX_VALUE` for never
  void onDeadline(long at, ReplicaView replica, long deadline) {
    long due = deadline != Long.MAX_VALUE && replica.awaitsLeader() ? deadline : NONE;
    var last = latest.get(replica);
    if (last == null || Math.abs(last.due() - due) > TOLERANCE_MICROS) {
      var timer = new Timer(at, replica.node, replica.group, due);
      latest.put(replica, timer);
      if (isKeeping) {
        recorded.add(timer);
      }
    }
  }

  List<Timer> recorded() {
    return recorded;
  }
}

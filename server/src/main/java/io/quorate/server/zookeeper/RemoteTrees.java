package io.quorate.server.zookeeper;

import io.quorate.api.AlarmType;
import io.quorate.api.quorate.GroupStatus;
import io.quorate.node.Node;
import io.quorate.services.ServiceWiring;
import io.quorate.services.peers.NodeApi;
import io.quorate.services.routing.KnownReplicas;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Tracks the state of the groups for which this node has a port, but no available replica. It
/// polls their voters, so a probe with a four-letter command neither waits for another node nor
/// causes a call. Used on the node loop.
final class RemoteTrees {
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// How long a voter's report is valid. A voter that is silent for longer does not count, although
  /// it may still be connected.
  private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(5);

  private record Voter(int group, long node) {}

  private record Report(GroupStatus status, long arrival) {}

  private final ServiceWiring groups;
  private final Node<?> node;
  private final List<String> names;
  private final Map<Voter, Report> reports = new HashMap<>();
  private final Set<Voter> asked = new HashSet<>();

  RemoteTrees(ServiceWiring groups, List<String> names) {
    this.groups = groups;
    this.node = groups.registry().ofDefault().node();
    this.names = names;
  }

  /// Asks the voters of the remote trees for their state, now and again after each interval.
  void follow() {
    reports.values().removeIf(report -> node.now() - report.arrival > VALID_NANOS);
    var registry = groups.registry();
    var replicas = new KnownReplicas(node, registry);
    for (var name : names) {
      var number = registry.numberOf(name);
      if (number.isPresent() && registry.isElsewhere(number.getAsInt())) {
        int group = number.getAsInt();
        replicas.votersOf(group).stream()
            .filter(each -> each != node.id())
            .forEach(each -> ask(new Voter(group, each), name));
      }
    }
    node.after(INTERVAL_NANOS, this::follow);
  }

  private void ask(Voter voter, String name) {
    if (asked.add(voter)) {
      NodeApi.GROUP_STATUS.call(
          groups.forwarder().only(voter.node),
          voter.group,
          name,
          _ -> {
            asked.remove(voter);
            reports.remove(voter);
          },
          status -> {
            asked.remove(voter);
            reports.put(voter, new Report(status, node.now()));
          });
    }
  }

  /// Returns the newest state that was reported by a voter that would accept a connection, or
  /// nothing if there is no such voter. A voter accepts connections if it knows a leader, and its
  /// group is a tree or was never written.
  Optional<GroupStatus> serving(int group) {
    return reports.entrySet().stream()
        .filter(each -> each.getKey().group == group && node.isReachable(each.getKey().node))
        .map(each -> each.getValue().status)
        .filter(status -> status.getLeaderNodeId() != 0)
        .filter(status ->
            status.getAlarmsList().stream()
                .noneMatch(alarm -> alarm.getAlarm() == AlarmType.CORRUPT))
        .filter(status -> status.hasTree() || status.getRevision() == 1)
        .max(Comparator.comparingLong(GroupStatus::getRevision));
  }
}

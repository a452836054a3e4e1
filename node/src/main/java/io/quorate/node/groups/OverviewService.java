package io.quorate.node.groups;

import io.quorate.api.quorate.NodeOverview;
import io.quorate.api.quorate.OverviewRequest;
import io.quorate.api.quorate.OverviewResponse;
import io.quorate.api.quorate.ReplicaLag;
import io.quorate.base.Bytes;
import io.quorate.node.Node;
import io.quorate.node.etcd.ServedGroup;
import io.quorate.node.rpc.Caller;
import io.quorate.node.rpc.Rpc;
import io.quorate.store.command.GroupEntry;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Shows which replicas lag, and why leaders have changed.
final class OverviewService {
  private final ServedGroup served;
  private final LeaderHistory history;
  private final Positions positions;

  /// @param served that of the group `default`
  OverviewService(ServedGroup served, LeaderHistory history) {
    this.served = served;
    this.history = history;
    this.positions = new Positions(served.node());
  }

  void addTo(Map<String, Rpc> rpcs) {
    rpcs.put("quorate.v1.Groups/Overview", this::overview);
  }

  private void overview(Rpc.Metadata metadata, Bytes bytes, Rpc.Reply reply) {
    var request =
        served.admit(
            metadata, bytes, each -> OverviewRequest.parseFrom(each.asByteBuffer()), reply);
    if (request != null) {
      positions.collect(byNode -> reply.complete(response(metadata.caller(), byNode)));
    }
  }

  private OverviewResponse.Builder response(
      Caller caller, Map<Long, SortedMap<Long, Long>> byNode) {
    var node = served.node();
    var groups = groupsOf(caller);
    var furthest = new TreeMap<Long, Long>();
    for (var applied : byNode.values()) {
      applied.forEach((group, index) -> furthest.merge(group, index, Math::max));
    }
    var response =
        OverviewResponse.newBuilder()
            .setHeader(served.header(served.store().revision()))
            .addAllEvents(history.latest(node.now(), group -> groups.containsKey((long) group)));
    for (var each : node.members().nodes().values()) {
      var applied = byNode.get(each.id());
      var overview =
          NodeOverview.newBuilder()
              .setId(each.id())
              .setName(each.label())
              .setIsConnected(node.isReachable(each.id()))
              .setHasReported(applied != null);
      if (applied != null) {
        groups.forEach((number, name) -> {
          long lag = furthest.getOrDefault(number, 0L) - applied.getOrDefault(number, 0L);
          if (lag > 0) {
            overview.addLags(ReplicaLag.newBuilder().setGroup(name).setEntries(lag));
          }
        });
      }
      response.addNodes(overview);
    }
    return response;
  }

  /// The names of the groups that the caller may use, by number.
  private Map<Long, String> groupsOf(Caller caller) {
    var names = new TreeMap<Long, String>();
    names.put((long) Node.DEFAULT_GROUP, GroupEntry.DEFAULT);
    for (var entry : served.store().groups().groups()) {
      if (caller.permit().rights().mayUse(entry.number())) {
        names.put((long) entry.number(), entry.name());
      }
    }
    return names;
  }
}

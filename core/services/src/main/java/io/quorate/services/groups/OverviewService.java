package io.quorate.services.groups;

import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.api.quorate.NodeOverview;
import io.quorate.api.quorate.OverviewRequest;
import io.quorate.api.quorate.OverviewResponse;
import io.quorate.api.quorate.ReplicaLag;
import io.quorate.node.Node;
import io.quorate.services.etcd.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import io.quorate.store.command.GroupEntry;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Shows which replicas lag, and why leaders have changed.
final class OverviewService {
  static final MethodTable<OverviewService> METHODS =
      MethodTable.of(
          ApiMethod.of(GroupsGrpc.getOverviewMethod(), Scope.CLUSTER, Right.OWN_GROUPS)
              .unary(OverviewService::overview));

  private final ServedGroup served;
  private final LeaderHistory history;
  private final Positions positions;

  /// @param served that of the group `default`
  OverviewService(ServedGroup served, LeaderHistory history) {
    this.served = served;
    this.history = history;
    this.positions = new Positions(served.node());
  }

  private void overview(Rpc.Metadata metadata, OverviewRequest request, Rpc.Reply reply) {
    positions.collect(byNode -> reply.complete(response(metadata.caller(), byNode)));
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
    if (caller.permit().rights().mayUse(Node.DEFAULT_GROUP)) {
      names.put((long) Node.DEFAULT_GROUP, GroupEntry.DEFAULT);
    }
    for (var entry : served.store().groups().groups()) {
      if (caller.permit().rights().mayUse(entry.number())) {
        names.put((long) entry.number(), entry.name());
      }
    }
    return names;
  }
}

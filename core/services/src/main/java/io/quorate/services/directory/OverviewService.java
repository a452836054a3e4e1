package io.quorate.services.directory;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.quorate.ActivityRequest;
import io.quorate.api.quorate.ActivityResponse;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.api.quorate.NodeActivity;
import io.quorate.api.quorate.NodeOverview;
import io.quorate.api.quorate.OverviewRequest;
import io.quorate.api.quorate.OverviewResponse;
import io.quorate.api.quorate.ReplicaLag;
import io.quorate.base.Bytes;
import io.quorate.consensus.Quorum;
import io.quorate.node.Node;
import io.quorate.node.messages.NodeProgress;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.peers.Survey;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Shows which replicas lag or have moved, why leaders have changed, and what is busy.
public final class OverviewService {
  public static final MethodTable<OverviewService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  GroupsGrpc.getOverviewMethod(),
                  Scope.CLUSTER,
                  Effect.INSPECTS_CLUSTER,
                  Right.OWN_GROUPS)
              .unary(OverviewService::overview),
          ApiMethod.of(
                  GroupsGrpc.getActivityMethod(),
                  Scope.CLUSTER,
                  Effect.INSPECTS_CLUSTER,
                  Right.OWN_GROUPS)
              .unary(OverviewService::activity));

  private final ServedGroup served;
  private final LeaderHistory history;

  private final RecentWork work;
  private final Survey<NodeProgress> positions;

  /// Collects the encoded [NodeActivity] of each node. The process around a node supplies that
  /// report.
  private final Survey<Bytes> activity;

  /// Creates the service that gives the overview of the cluster.
  ///
  /// @param served the group `default`
  public OverviewService(ServedGroup served, LeaderHistory history, RecentWork work) {
    this.served = served;
    this.history = history;
    this.work = work;
    long timeout = served.node().timing().electionNanos() / 2;
    this.positions = new Survey<>(served.node(), served.group().questions().positions(), timeout);
    this.activity = new Survey<>(served.node(), served.group().questions().activity(), timeout);
    served.group().questions().positions().answerWith((_, then) -> then.accept(ownProgress()));
  }

  private NodeProgress ownProgress() {
    var applied = new TreeMap<Long, Long>();
    for (var group : served.node().groups()) {
      applied.put((long) group.number(), group.replica().applied());
    }
    return new NodeProgress(applied, work.report());
  }

  private void activity(Rpc.Metadata metadata, ActivityRequest request, Rpc.Reply reply) {
    activity.share(byNode -> {
      var response =
          ActivityResponse.newBuilder().setHeader(served.header(served.store().revision()));
      byNode.forEach((id, report) -> {
        try {
          response.addNodes(NodeActivity.parseFrom(report.asByteBuffer()).toBuilder().setId(id));
        } catch (InvalidProtocolBufferException e) {
          served.node().log("node %x has sent an unreadable report of its activity".formatted(id));
        }
      });
      reply.complete(response);
    });
  }

  private void overview(Rpc.Metadata metadata, OverviewRequest request, Rpc.Reply reply) {
    overview(metadata.caller(), response -> reply.complete(response.toBuilder()));
  }

  /// Gives the overview of the groups that a caller may use, within half an election timeout.
  public void overview(Caller caller, Consumer<OverviewResponse> then) {
    positions.share(byNode -> then.accept(response(caller, byNode).build()));
  }

  private OverviewResponse.Builder response(Caller caller, Map<Long, NodeProgress> byNode) {
    var node = served.node();
    var groups = groupsOf(caller);
    var furthest = new TreeMap<Long, Long>();
    for (var progress : byNode.values()) {
      progress.applied().forEach((group, index) -> furthest.merge(group, index, Math::max));
    }
    var response =
        work
            .join(byNode, new TreeSet<>(groups.values()), caller.permit().rights().isRoot())
            .toBuilder()
            .setHeader(served.header(served.store().revision()))
            .setLacksQuorum(
                !Quorum.ofElectedTerms(served.group().replica().era())
                    .suffices(voter -> node.isReachable(voter.node())))
            .addAllEvents(history.latest(node.now(), group -> groups.containsKey((long) group)));
    for (var each : node.members().nodes().values()) {
      var progress = byNode.get(each.id());
      var overview =
          NodeOverview.newBuilder()
              .setId(each.id())
              .setName(each.label())
              .setIsConnected(node.isReachable(each.id()))
              .setHasReported(progress != null);
      if (progress != null) {
        var applied = progress.applied();
        groups.forEach((number, name) -> {
          long lag = furthest.getOrDefault(number, 0L) - applied.getOrDefault(number, 0L);
          if (lag > 0
              && (applied.containsKey(number) || shouldHave(each.id(), number.intValue()))) {
            overview.addLags(ReplicaLag.newBuilder().setGroup(name).setEntries(lag));
          }
        });
      }
      response.addNodes(overview);
    }
    return response;
  }

  private boolean shouldHave(long node, int group) {
    var plan = served.store().plan();
    return !plan.topology().isInUse() || plan.placement(group).contains(node);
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

package io.quorate.services.directory;

import io.quorate.api.AlarmMember;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.GroupSettings;
import io.quorate.api.quorate.GroupStatus;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.api.quorate.ListGroupsRequest;
import io.quorate.api.quorate.ListGroupsResponse;
import io.quorate.api.quorate.TreeFigures;
import io.quorate.consensus.Era;
import io.quorate.node.Node;
import io.quorate.node.requests.Countdown;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.peers.NodeApi;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.services.rpc.Scope;
import io.quorate.store.cluster.directory.GroupLimits;
import io.quorate.store.cluster.directory.Placement;
import io.quorate.store.etcd.command.GroupKind;
import java.util.ArrayList;
import java.util.function.Consumer;

/// Lists the groups that a caller may use, with the state of their replicas on this node. For a
/// placed group without a replica here, a voter reports the state.
public final class GroupListService {
  public static final MethodTable<GroupListService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  GroupsGrpc.getListMethod(),
                  Scope.CLUSTER,
                  Effect.INSPECTS_CLUSTER,
                  Right.OWN_GROUPS)
              .unary(GroupListService::list));

  private final ServedGroup served;
  private final Forwarder forwarder;
  private final GroupRegistry groups;
  private final GroupLimits ofNode;

  /// Creates the service that lists groups.
  ///
  /// @param served the group `default`
  /// @param ofNode the limits of groups that have none of their own
  public GroupListService(
      ServedGroup served, GroupRegistry groups, Forwarder forwarder, GroupLimits ofNode) {
    this.forwarder = forwarder;
    this.served = served;
    this.groups = groups;
    this.ofNode = ofNode;
  }

  private void list(Rpc.Metadata metadata, ListGroupsRequest request, Rpc.Reply reply) {
    Runnable answer = () -> list(metadata.caller(), list -> reply.complete(list.toBuilder()));
    if (request.getSerializable()) {
      answer.run();
    } else {
      served.afterBarrier(reply, () -> groups.whenCurrent(answer));
    }
  }

  /// Lists the groups that a caller may use, as this node knows them.
  public void list(Caller caller, Consumer<ListGroupsResponse> then) {
    var store = served.store();
    var rights = caller.permit().rights();
    var owners = store.policy().owners();
    var response = ListGroupsResponse.newBuilder().setHeader(served.header(store.revision()));
    if (rights.mayUse(Node.DEFAULT_GROUP)) {
      response.addGroups(
          withNodes(status(groups.ofDefault()), served.group().replica().era())
              .setSettings(settings(Node.DEFAULT_GROUP, "", false)));
    }
    for (var entry : store.groups().groups()) {
      int number = entry.number();
      if (rights.mayUse(number)) {
        var here = groups.numbered(number);
        var era = store.plan().confirmed(entry);
        var status = withNodes(here == null ? statusOf(entry.name(), era) : status(here), era);
        response.addGroups(
            status.setSettings(
                settings(number, owners.getOrDefault(number, ""), status.hasTree())));
      }
    }
    var elsewhere = new ArrayList<>(response.getGroupsBuilderList());
    elsewhere.removeIf(
        each -> !store.plan().topology().isInUse() || groups.named(each.getName()) != null);
    Countdown.forAll(elsewhere, this::askVoter, () -> then.accept(response.build()));
  }

  /// Asks a voter for the status of a group. If none answers, the group is shown without a leader.
  private void askVoter(GroupStatus.Builder status, Runnable done) {
    var number = groups.numberOf(status.getName());
    if (number.isEmpty()) {
      done.run();
      return;
    }
    NodeApi.GROUP_STATUS.call(
        forwarder,
        number.getAsInt(),
        status.getName(),
        _ -> done.run(),
        answer -> {
          status.mergeFrom(answer).clearApplied();
          status.setSettings(
              settings(number.getAsInt(), status.getSettings().getOwner(), status.hasTree()));
          done.run();
        });
  }

  /// Registers the method with which other nodes ask this node for the status of a group.
  public void addTo(RpcMethods forNodes) {
    NodeApi.GROUP_STATUS.offer(
        forNodes,
        (name, reply, then) -> {
          var here = groups.named(name);
          if (here == null) {
            reply.fail(Failure.NO_REPLICA);
          } else {
            then.accept(status(here).build());
          }
        });
  }

  private GroupSettings.Builder settings(int group, String owner, boolean isTree) {
    var own = served.store().groups().limitsOf(group);
    return GroupSettingsMessages.messageOf(owner, own.effective(isTree, ofNode));
  }

  private GroupStatus.Builder status(ServedGroup here) {
    var replica = here.group().replica();
    var store = here.store();
    var leader = here.group().leadership().leader();
    var status =
        statusOf(here.name(), replica.era())
            .setLeaderNodeId(leader == null ? 0 : leader.node())
            .setRevision(store.revision())
            .setSizeOnDisk(store.disk().bytesOnDisk())
            .setSizeInUse(store.disk().bytesInUse())
            .setApplied(replica.applied())
            .setSuggestedLocalReadsMillis(SuggestedDelay.millisFor(here))
            .setCallsPerSecond((int) Math.ceil(here.load().callsPerSecond(served.node().now())));
    here.checkProgress()
        .endedAt()
        .ifPresent(at -> status.setMillisSinceCheck((served.node().now() - at) / 1_000_000));
    here.following().figures().ifPresent(status::setFollowing);
    if (store.kind() == GroupKind.TREE) {
      var counts = here.treeCounts();
      status.setTree(
          TreeFigures.newBuilder()
              .setSessions(store.leases().ttls().size())
              .setZnodes(counts.znodes())
              .setConnections(counts.connections())
              .setWatches(counts.watches()));
    }
    for (var alarm : store.alarms().raised()) {
      status.addAlarms(
          AlarmMember.newBuilder()
              .setMemberID(alarm.node())
              // The type is set as a plain number, because clients may have raised an alarm with
              // any number.
              .setAlarmValue((int) alarm.type()));
    }
    return status;
  }

  private static GroupStatus.Builder withNodes(GroupStatus.Builder status, Era era) {
    var nodes = Placement.of(era);
    return status.addAllVoters(nodes.voters()).addAllLearners(nodes.learners());
  }

  private static GroupStatus.Builder statusOf(String name, Era era) {
    return GroupStatus.newBuilder()
        .setName(name)
        .setProtocol(era.protocol())
        .setEra(era.number())
        .setLocalReadsMillis(era.options().localReadsMillis())
        .setOptions(era.options().describe());
  }
}

package io.quorate.services.groups;

import com.google.protobuf.MessageLite;
import io.quorate.api.AlarmMember;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.CreateGroupResponse;
import io.quorate.api.quorate.DeleteGroupRequest;
import io.quorate.api.quorate.DeleteGroupResponse;
import io.quorate.api.quorate.GroupStatus;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.api.quorate.ListGroupsRequest;
import io.quorate.api.quorate.ListGroupsResponse;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.consensus.Era;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.Group;
import io.quorate.node.Protocols;
import io.quorate.services.etcd.GroupServices;
import io.quorate.services.etcd.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import io.quorate.store.KvStore;
import io.quorate.store.command.Command;
import io.quorate.store.command.GroupDeletion;
import io.quorate.store.command.GroupEntry;
import io.quorate.store.directory.Target;
import io.quorate.store.request.Code;
import io.quorate.store.request.Failure;
import io.quorate.store.request.Outcome;
import java.util.List;
import java.util.function.LongFunction;

/// Creates, deletes and lists groups. Only the group `default` has this service, because it holds
/// the directory of groups.
final class GroupService {
  static final MethodTable<GroupService> METHODS =
      MethodTable.of(
          ApiMethod.of(GroupsGrpc.getCreateMethod(), Scope.CLUSTER, Right.ROOT)
              .auditGroups((request, _) -> List.of(request.getName()))
              .unary(GroupService::create),
          ApiMethod.of(GroupsGrpc.getDeleteMethod(), Scope.CLUSTER, Right.ROOT)
              .auditGroups((request, _) -> List.of(request.getName()))
              .unary(GroupService::delete),
          ApiMethod.of(GroupsGrpc.getListMethod(), Scope.CLUSTER, Right.OWN_GROUPS)
              .unary(GroupService::list));

  private static final long CLOSE_RETRY_NANOS = 200_000_000;

  private final ServedGroup served;
  private final GroupKeeper groups;

  GroupService(ServedGroup served, GroupKeeper groups) {
    this.served = served;
    this.groups = groups;
  }

  private void create(Rpc.Metadata metadata, CreateGroupRequest request, Rpc.Reply reply) {
    var own = served.group().replica().era();
    var voters = staying(own.voters());
    // The removal of another node would wait forever for a group without a quorum.
    if (served.store().plan().hasBegun()
        && voters.stream().filter(voter -> served.node().isReachable(voter.node())).count()
            <= voters.size() / 2) {
      reply.fail(Failure.MEMBERS_CHANGED);
      return;
    }
    Era era;
    try {
      era = firstEra(request.getProtocol(), own, voters);
    } catch (IllegalArgumentException e) {
      reply.fail(Code.INVALID_ARGUMENT.number(), "quorate: " + e.getMessage());
      return;
    }
    propose(
        metadata.caller(),
        Command.Type.CREATE_GROUP,
        GroupEntry.CODEC.encode(new GroupEntry(0, request.getName(), era)),
        revision -> CreateGroupResponse.newBuilder().setHeader(served.header(revision)).build(),
        reply);
  }

  /// The members are those of the group `default`. The named voter leads without an election.
  ///
  /// @param protocol empty for that of the group `default`, with the same options
  private Era firstEra(String protocol, Era own, List<ReplicaId> voters) {
    boolean isSame = protocol.isEmpty() || protocol.equals(own.protocol());
    var era =
        new Era(
            1,
            isSame ? own.protocol() : Protocols.named(protocol).name(),
            0,
            voters,
            staying(own.learners()),
            firstLeader(voters),
            1,
            0,
            isSame ? Target.of(own).optionsFor(voters.size()) : Era.Options.DEFAULT);
    Protocols.named(era.protocol()).requireMayBegin(era);
    return era;
  }

  /// New groups name the voters in turn, beginning after the leader of `default`. So no node leads
  /// two groups more than another, which would cause a hand-over a few seconds later.
  private ReplicaId firstLeader(List<ReplicaId> voters) {
    var leader = served.group().leadership().leader();
    int place = leader == null ? 0 : voters.indexOf(new ReplicaId(leader.node(), 1));
    return voters.get(Math.floorMod(place + served.store().groups().lastNumber(), voters.size()));
  }

  /// The first replicas of a new group on those nodes that are not leaving.
  private List<ReplicaId> staying(List<ReplicaId> ofDefault) {
    var plan = served.store().plan();
    return ofDefault.stream()
        .filter(each -> !plan.hasBegun() || plan.isMember(each.node()))
        .map(each -> new ReplicaId(each.node(), 1))
        .toList();
  }

  private void delete(Rpc.Metadata metadata, DeleteGroupRequest request, Rpc.Reply reply) {
    if (request.getName().equals(GroupEntry.DEFAULT)) {
      reply.fail(
          Code.INVALID_ARGUMENT.number(),
          "quorate: the group %s cannot be deleted".formatted(GroupEntry.DEFAULT));
      return;
    }
    if (request.getForce()) {
      served.afterBarrier(reply, () -> deleteByForce(metadata.caller(), request.getName(), reply));
      return;
    }
    groups.find(
        request.getName(),
        why -> reply.fail(why),
        services -> {
          if (services == null) {
            reply.fail(Failure.GROUP_NOT_FOUND);
          } else {
            endTransactions(
                metadata.caller(),
                services,
                served.node().now(),
                reply,
                // The closed group is as good as deleted, whatever becomes of the caller's rights.
                () -> delete(Caller.NODE, services.name(), services.number(), reply));
          }
        });
  }

  /// Waits until no transaction across groups needs the group, and closes it for further ones.
  private void endTransactions(
      Caller caller, GroupServices deleted, long since, Rpc.Reply reply, Runnable then) {
    var close = Command.of(Command.Type.TXN_CLOSE, Bytes.EMPTY);
    var call =
        ServedGroup.replyTo(
            reply,
            outcome -> {
              long now = served.node().now();
              if (outcome instanceof Outcome.Done) {
                then.run();
              } else if (!outcome.equals(new Outcome.Failed(Failure.POLICY_CHANGED))
                  && now - since < served.group().timeoutNanos()) {
                served
                    .node()
                    .after(
                        CLOSE_RETRY_NANOS,
                        () -> endTransactions(caller, deleted, since, reply, then));
              } else {
                served.answer(outcome, reply);
              }
            });
    deleted
        .served()
        .whenSupported(
            FeatureLevel.TRANSACTIONS,
            Failure.NO_TRANSACTIONS_YET,
            call,
            () ->
                deleted
                    .served()
                    .authorize(
                        caller, close, call, encoded -> deleted.group().propose(encoded, call)));
  }

  private void deleteByForce(Caller caller, String name, Rpc.Reply reply) {
    var entry = served.store().groups().named(name);
    if (entry == null) {
      reply.fail(Failure.GROUP_NOT_FOUND);
    } else {
      delete(caller, name, entry.number(), reply);
    }
  }

  private void delete(Caller caller, String name, int group, Rpc.Reply reply) {
    long number =
        FeatureLevel.NUMBERED_DELETIONS.isReachedAt(served.store().featureLevel())
            ? group
            : GroupDeletion.ANY;
    propose(
        caller,
        Command.Type.DELETE_GROUP,
        GroupDeletion.CODEC.encode(new GroupDeletion(name, number)),
        revision -> DeleteGroupResponse.newBuilder().setHeader(served.header(revision)).build(),
        reply);
  }

  private void propose(
      Caller caller,
      Command.Type type,
      Bytes request,
      LongFunction<MessageLite> response,
      Rpc.Reply reply) {
    var call =
        ServedGroup.replyTo(
            reply,
            outcome -> {
              if (outcome instanceof Outcome.Done(long revision, _)) {
                reply.complete(Bytes.of(response.apply(revision).toByteArray()));
              } else {
                served.answer(outcome, reply);
              }
            });
    served.whenSupported(
        FeatureLevel.GROUPS,
        Failure.NO_GROUPS_YET,
        call,
        () -> served.propose(caller, Command.of(type, request), call));
  }

  private void list(Rpc.Metadata metadata, ListGroupsRequest request, Rpc.Reply reply) {
    if (request.getSerializable()) {
      list(metadata.caller(), reply);
    } else {
      served.afterBarrier(reply, () -> groups.whenCurrent(() -> list(metadata.caller(), reply)));
    }
  }

  /// Lists the groups that the caller may use.
  private void list(Caller caller, Rpc.Reply reply) {
    var response =
        ListGroupsResponse.newBuilder().setHeader(served.header(served.store().revision()));
    response.addGroups(status(GroupEntry.DEFAULT, served.group(), served.store()));
    for (var entry : served.store().groups().groups()) {
      if (!caller.permit().rights().mayUse(entry.number())) {
        continue;
      }
      var here = groups.numbered(entry.number());
      response.addGroups(
          here == null
              ? statusOf(entry.name(), served.store().plan().confirmed(entry)).build()
              : status(entry.name(), here.group(), here.store()));
    }
    reply.complete(response);
  }

  private static GroupStatus status(String name, Group<Outcome> group, KvStore store) {
    var leader = group.leadership().leader();
    var status =
        statusOf(name, group.replica().era())
            .setLeaderNodeId(leader == null ? 0 : leader.node())
            .setRevision(store.revision())
            .setSizeOnDisk(store.bytesOnDisk())
            .setApplied(group.replica().applied());
    for (var alarm : store.alarms()) {
      status.addAlarms(
          AlarmMember.newBuilder()
              .setMemberID(alarm.node())
              .setAlarmValue((int) alarm.type())); // clients may have used any number
    }
    return status.build();
  }

  private static GroupStatus.Builder statusOf(String name, Era era) {
    return GroupStatus.newBuilder()
        .setName(name)
        .setProtocol(era.protocol())
        .setEra(era.number())
        .setOptions(era.options().describe());
  }
}

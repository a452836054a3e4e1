package io.quorate.services.directory;

import io.quorate.api.ResponseHeader;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.ConfigureGroupRequest;
import io.quorate.api.quorate.ConfigureGroupResponse;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.CreateGroupResponse;
import io.quorate.api.quorate.DeleteGroupRequest;
import io.quorate.api.quorate.DeleteGroupResponse;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.base.Bytes;
import io.quorate.services.auth.MinPolicyVersions;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import io.quorate.store.cluster.directory.GroupChanges;
import io.quorate.store.cluster.directory.GroupDeletion;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.directory.GroupSetup;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.TransactionCommands;
import io.quorate.store.etcd.request.Outcome;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;

/// Creates, configures and deletes groups. Only the group `default` has this service, because it
/// holds the directory of groups.
public final class GroupService {
  public static final MethodTable<GroupService> METHODS =
      MethodTable.of(
          ApiMethod.of(GroupsGrpc.getCreateMethod(), Scope.CLUSTER, Right.ROOT)
              .auditGroups((request, _) -> List.of(request.getName()))
              .auditTarget((request, _) -> request.getSettings().getOwner())
              .unary(GroupService::create),
          ApiMethod.of(GroupsGrpc.getDeleteMethod(), Scope.CLUSTER, Right.ROOT)
              .auditGroups((request, _) -> List.of(request.getName()))
              .needsReplica((request, numberOf) ->
                  request.getForce() ? OptionalInt.empty() : numberOf.apply(request.getName()))
              .unary(GroupService::delete),
          ApiMethod.of(GroupsGrpc.getConfigureMethod(), Scope.CLUSTER, Right.ROOT)
              .auditGroups((request, _) -> List.of(request.getName()))
              .auditTarget((request, _) -> request.getSettings().getOwner())
              .unary(GroupService::configure));

  private static final long CLOSE_RETRY_NANOS = 200_000_000;

  private static final long ZONE_WAIT_NANOS = 1_000_000_000;

  private final ServedGroup served;
  private final GroupRegistry groups;

  private final MinPolicyVersions minVersions;

  public GroupService(ServedGroup served, GroupRegistry groups, MinPolicyVersions minVersions) {
    this.minVersions = minVersions;
    this.served = served;
    this.groups = groups;
  }

  private void create(Rpc.Metadata metadata, CreateGroupRequest request, Rpc.Reply reply) {
    var plan = served.store().plan();
    boolean knowsZones =
        plan.topology().zones().keySet().containsAll(served.node().members().nodes().keySet());
    if (knowsZones || request.getSettings().getZones().getNamesCount() == 0) {
      createNow(metadata, request, reply);
    } else {
      // The creation waits a moment, because the request names zones, and nodes that have just
      // started may not have reported theirs yet.
      served.node().after(ZONE_WAIT_NANOS, () -> createNow(metadata, request, reply));
    }
  }

  private void createNow(Rpc.Metadata metadata, CreateGroupRequest request, Rpc.Reply reply) {
    var creation = new NewGroups(served).of(request, reply);
    if (creation == null) {
      return;
    }
    propose(
        metadata.caller(),
        Command.of(GroupChanges.CREATE, GroupChanges.CreateGroup.CODEC.encode(creation)),
        header ->
            reply.complete(
                CreateGroupResponse.newBuilder()
                    .setHeader(header)
                    .setHasSettings(request.hasSettings())
                    .setLocalReadsMillis(request.getLocalReadsMillis())
                    .setHasRates(creation.setup().changesRates())
                    .setHasZones(creation.setup().changesZoning())),
        reply);
  }

  /// Changes the settings of a group. If the owner changes, the call is answered only when the
  /// former owner has lost its rights everywhere.
  private void configure(Rpc.Metadata metadata, ConfigureGroupRequest request, Rpc.Reply reply) {
    GroupSetup setup;
    try {
      setup = GroupSettingsMessages.setupOf(request.getSettings(), served.store().featureLevel());
      var directory = served.store().groups();
      var present = directory.zoningOf(directory.numberOf(request.getName()).orElse(0));
      if (setup.changesZoning()) {
        GroupSettingsMessages.check(setup.zoning().appliedTo(present), request.getName());
      }
    } catch (IllegalArgumentException e) {
      reply.fail(Failure.INVALID_REQUEST, "quorate: " + e.getMessage());
      return;
    }
    var change =
        GroupChanges.SetUpGroup.CODEC.encode(new GroupChanges.SetUpGroup(request.getName(), setup));
    propose(
        metadata.caller(),
        Command.of(GroupChanges.SET_UP, change),
        header -> {
          Runnable answer =
              () ->
                  reply.complete(
                      ConfigureGroupResponse.newBuilder()
                          .setHeader(header)
                          .setHasRates(setup.changesRates())
                          .setHasZones(setup.changesZoning()));
          if (setup.owner() == null) {
            groups.whenCurrent(answer);
          } else {
            minVersions.whenRaised(answer, reply::fail);
          }
        },
        reply);
  }

  private void delete(Rpc.Metadata metadata, DeleteGroupRequest request, Rpc.Reply reply) {
    if (request.getName().equals(GroupEntry.DEFAULT)) {
      reply.fail(
          Failure.INVALID_REQUEST,
          "quorate: the group %s cannot be deleted".formatted(GroupEntry.DEFAULT));
      return;
    }
    if (request.getForce()) {
      served.afterBarrier(reply, () -> deleteByForce(metadata.caller(), request.getName(), reply));
      return;
    }
    groups.find(
        request.getName(),
        reply::fail,
        services -> {
          if (services == null) {
            reply.fail(Failure.GROUP_NOT_FOUND);
          } else {
            endTransactions(
                metadata.caller(),
                services,
                served.node().now(),
                reply,
                // The node finishes the deletion on its own authority. The closed group is as good
                // as deleted, even if the caller loses its rights meanwhile.
                () -> delete(Caller.NODE, services.name(), services.number(), reply));
          }
        });
  }

  /// Waits until no transaction across groups needs the group, and closes it for further ones.
  private void endTransactions(
      Caller caller, ServedGroup deleted, long since, Rpc.Reply reply, Runnable then) {
    var close = Command.of(TransactionCommands.CLOSE, Bytes.EMPTY);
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
    deleted.authorize(caller, close, call, encoded -> deleted.group().propose(encoded, call));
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
    propose(
        caller,
        Command.of(GroupChanges.DELETE, GroupDeletion.CODEC.encode(new GroupDeletion(name, group))),
        header -> reply.complete(DeleteGroupResponse.newBuilder().setHeader(header)),
        reply);
  }

  private void propose(
      Caller caller, Command command, Consumer<ResponseHeader> done, Rpc.Reply reply) {
    var call =
        ServedGroup.replyTo(
            reply,
            outcome -> {
              if (outcome instanceof Outcome.Done(long revision, _, _)) {
                done.accept(served.header(revision));
              } else {
                served.answer(outcome, reply);
              }
            });
    served.propose(caller, command, call);
  }
}

package io.quorate.services.directory;

import io.quorate.api.ResponseHeader;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.ConfigureGroupRequest;
import io.quorate.api.quorate.ConfigureGroupResponse;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.CreateGroupResponse;
import io.quorate.api.quorate.DeleteGroupRequest;
import io.quorate.api.quorate.DeleteGroupResponse;
import io.quorate.api.quorate.GroupSettings;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.node.requests.Callback;
import io.quorate.services.auth.MinPolicyVersions;
import io.quorate.services.commit.Participants;
import io.quorate.services.commit.Suspension;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.groups.NumberedChange;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.Effect;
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
import io.quorate.store.etcd.request.TransactionId;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;

/// Creates, configures and deletes groups. Only the group `default` has this service, because it
/// holds the directory of groups.
public final class GroupService {
  public static final MethodTable<GroupService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  GroupsGrpc.getCreateMethod(), Scope.CLUSTER, Effect.CONTROLS_CLUSTER, Right.ROOT)
              .auditGroups((request, _) -> List.of(request.getName()))
              .auditTarget((request, _) -> request.getSettings().getOwner())
              .unary(GroupService::create),
          ApiMethod.of(
                  GroupsGrpc.getDeleteMethod(), Scope.CLUSTER, Effect.CONTROLS_DATA, Right.ROOT)
              .auditGroups((request, _) -> List.of(request.getName()))
              .needsReplica((request, numberOf) ->
                  request.getForce() ? OptionalInt.empty() : numberOf.apply(request.getName()))
              .unary(GroupService::delete),
          ApiMethod.of(
                  GroupsGrpc.getConfigureMethod(), Scope.CLUSTER, Effect.CONTROLS_DATA, Right.ROOT)
              .auditGroups((request, _) -> List.of(request.getName()))
              .auditTarget((request, _) -> request.getSettings().getOwner())
              .unary(GroupService::configure));

  private static final long CLOSE_RETRY_NANOS = 200_000_000;

  private static final long ZONE_WAIT_NANOS = 1_000_000_000;

  private final ServedGroup served;
  private final GroupRegistry groups;

  private final MinPolicyVersions minVersions;
  private final Participants participants;

  public GroupService(
      ServedGroup served,
      GroupRegistry groups,
      MinPolicyVersions minVersions,
      Participants participants) {
    this.participants = participants;
    this.minVersions = minVersions;
    this.served = served;
    this.groups = groups;
  }

  private void create(Rpc.Metadata metadata, CreateGroupRequest request, Rpc.Reply reply) {
    var change = NumberedChange.of(metadata);
    var settings = request.getSettings();
    var call =
        whenDone(
            reply,
            header ->
                reply.complete(
                    CreateGroupResponse.newBuilder()
                        .setHeader(header)
                        .setHasRates(hasRates(settings))));
    Runnable create =
        () -> {
          var creation = new NewGroups(served).of(request, reply);
          if (creation != null) {
            propose(
                change,
                Command.of(GroupChanges.CREATE, GroupChanges.CreateGroup.CODEC.encode(creation)),
                call);
          }
        };
    change.begin(served, call, () -> whenZonesAreKnown(settings, create));
  }

  private static boolean hasRates(GroupSettings settings) {
    return settings.hasMaxCalls() || settings.hasMaxWriteBytes();
  }

  private void whenZonesAreKnown(GroupSettings settings, Runnable then) {
    var plan = served.store().plan();
    boolean knowsZones =
        plan.topology().zones().keySet().containsAll(served.node().members().nodes().keySet());
    if (knowsZones || settings.getZones().getNamesCount() == 0) {
      then.run();
    } else {
      // The creation waits a moment, because the request names zones, and nodes that have just
      // started may not have reported theirs yet.
      served.node().after(ZONE_WAIT_NANOS, then);
    }
  }

  /// Changes the settings of a group. If the owner changes, the call is answered only when the
  /// former owner has lost its rights everywhere.
  private void configure(Rpc.Metadata metadata, ConfigureGroupRequest request, Rpc.Reply reply) {
    var settings = request.getSettings();
    var call =
        whenDone(
            reply,
            header -> {
              Runnable answer =
                  () ->
                      reply.complete(
                          ConfigureGroupResponse.newBuilder()
                              .setHeader(header)
                              .setHasRates(hasRates(settings)));
              if (settings.hasOwner()) {
                minVersions.whenRaised(answer, reply::fail);
              } else {
                groups.whenCurrent(answer);
              }
            });
    var change = NumberedChange.of(metadata);
    change.begin(served, call, () -> configure(change, request, reply, call));
  }

  private void configure(
      NumberedChange change,
      ConfigureGroupRequest request,
      Rpc.Reply reply,
      Callback<Outcome> call) {
    GroupSetup setup;
    try {
      var directory = served.store().groups();
      int number = directory.numberOf(request.getName()).orElse(0);
      setup =
          GroupSettingsMessages.setupOf(
              request.getSettings(),
              directory.limitsOf(number).retention(),
              served.store().featureLevel());
      var present = directory.zoningOf(number);
      if (setup.changesZoning()) {
        GroupSettingsMessages.check(setup.zoning().appliedTo(present), request.getName());
      }
    } catch (IllegalArgumentException e) {
      reply.fail(Failure.INVALID_REQUEST, "quorate: " + e.getMessage());
      return;
    }
    var asked = new GroupChanges.SetUpGroup(request.getName(), setup);
    propose(
        change, Command.of(GroupChanges.SET_UP, GroupChanges.SetUpGroup.CODEC.encode(asked)), call);
  }

  private void delete(Rpc.Metadata metadata, DeleteGroupRequest request, Rpc.Reply reply) {
    if (request.getName().equals(GroupEntry.DEFAULT)) {
      reply.fail(
          Failure.INVALID_REQUEST,
          "quorate: the group %s cannot be deleted".formatted(GroupEntry.DEFAULT));
      return;
    }
    var change = NumberedChange.of(metadata);
    Runnable delete =
        request.getForce()
            ? () ->
                served.afterBarrier(reply, () -> deleteByForce(change, request.getName(), reply))
            : () -> deleteIfIdle(change, request.getName(), reply);
    change.begin(served, whenDeleted(List.of(), reply), delete);
  }

  private void deleteIfIdle(NumberedChange change, String name, Rpc.Reply reply) {
    // A plain deletion takes effect when the group closes. The node finishes it on its own
    // authority, even if the caller loses its rights meanwhile.
    boolean isPlain = change.sequence() == null;
    var suspend = suspension(change, false);
    var close = isPlain ? Command.of(TransactionCommands.CLOSE, Bytes.EMPTY) : suspend;
    groups.find(
        name,
        reply::fail,
        services -> {
          if (services == null) {
            reply.fail(Failure.GROUP_NOT_FOUND);
            return;
          }
          long since = served.node().now();
          Runnable remove =
              () ->
                  remove(
                      isPlain ? NumberedChange.OF_NODE : change,
                      name,
                      services.number(),
                      List.of(),
                      reply);
          Runnable closing =
              () -> endTransactions(change.caller(), services, close, since, reply, remove);
          if (isPlain && FeatureLevel.VOTES.isReachedAt(services.store().featureLevel())) {
            // A group that keeps voting may never be idle, so it is suspended first.
            endTransactions(change.caller(), services, suspend, since, reply, closing);
          } else {
            closing.run();
          }
        });
  }

  private static Command suspension(NumberedChange change, boolean isForced) {
    var deletion = new TransactionCommands.Deletion(change.id(), isForced);
    return Command.of(
        TransactionCommands.SUSPEND_FOR_DELETION,
        TransactionCommands.Deletion.CODEC.encode(deletion));
  }

  /// Waits until no transaction across groups needs the group, and closes it for further ones. The
  /// wait ends if the client has gone, because a late suspension would block its next deletion.
  private void endTransactions(
      Caller caller,
      ServedGroup deleted,
      Command close,
      long since,
      Rpc.Reply reply,
      Runnable then) {
    var call =
        ServedGroup.replyTo(
            reply,
            outcome -> {
              long now = served.node().now();
              if (outcome instanceof Outcome.Done) {
                then.run();
              } else if (!outcome.equals(new Outcome.Failed(Failure.POLICY_CHANGED))
                  && !reply.isCancelled()
                  && now - since < served.group().timeoutNanos()) {
                served
                    .node()
                    .after(
                        CLOSE_RETRY_NANOS,
                        () -> endTransactions(caller, deleted, close, since, reply, then));
              } else {
                served.answer(outcome, reply);
              }
            });
    deleted.authorize(caller, close, call, encoded -> deleted.group().propose(encoded, call));
  }

  private void deleteByForce(NumberedChange change, String name, Rpc.Reply reply) {
    var entry = served.store().groups().named(name);
    if (entry == null) {
      reply.fail(Failure.GROUP_NOT_FOUND);
      return;
    }
    // Nodes of 0.9.0 know only the suspension for a restore, which ends by itself within seconds.
    var command =
        FeatureLevel.NUMBERED_CHANGES.isReachedAt(served.store().featureLevel())
            ? suspension(change, true)
            : Command.ofNumber(TransactionCommands.SUSPEND, entry.number());
    new Suspension(
            served.node(),
            participants,
            entry.number(),
            command,
            reply,
            dropped -> remove(change, name, entry.number(), dropped, reply))
        .begin();
  }

  private void remove(
      NumberedChange change, String name, int group, List<TransactionId> dropped, Rpc.Reply reply) {
    propose(
        change,
        Command.of(GroupChanges.DELETE, GroupDeletion.CODEC.encode(new GroupDeletion(name, group))),
        whenDeleted(dropped, reply));
  }

  private Callback<Outcome> whenDeleted(List<TransactionId> dropped, Rpc.Reply reply) {
    var response = DeleteGroupResponse.newBuilder();
    dropped.forEach(id -> response.addDroppedTransactions(id.toString()));
    return whenDone(reply, header -> reply.complete(response.setHeader(header)));
  }

  private void propose(NumberedChange change, Command command, Callback<Outcome> call) {
    served.propose(change.caller(), change.number(command), NumberedChange.unwrapping(call));
  }

  private Callback<Outcome> whenDone(Rpc.Reply reply, Consumer<ResponseHeader> done) {
    return ServedGroup.replyTo(
        reply,
        outcome -> {
          if (outcome instanceof Outcome.Done(long revision, _, _)) {
            done.accept(served.header(revision));
          } else {
            served.answer(outcome, reply);
          }
        });
  }
}

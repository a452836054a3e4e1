package io.quorate.services.backup;

import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.BeginRestoreRequest;
import io.quorate.api.quorate.BeginRestoreResponse;
import io.quorate.api.quorate.ContinueRestoreRequest;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.EndRestoreRequest;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.api.quorate.RestoreResponse;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.node.requests.CallFailure;
import io.quorate.node.requests.Callback;
import io.quorate.services.commit.Participants;
import io.quorate.services.commit.Suspension;
import io.quorate.services.directory.GroupSettingsMessages;
import io.quorate.services.directory.NewGroups;
import io.quorate.services.groups.GroupLocation;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.groups.LoadingReplica;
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
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.RestoreStep;
import io.quorate.store.cluster.restore.GroupLoader;
import io.quorate.store.cluster.restore.LoadPart;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.TransactionCommands;
import io.quorate.store.etcd.request.Outcome;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;

/// Restores a group from a snapshot while the cluster runs. The snapshot passes through the log of
/// a group without a name, so a restore depends on no single node. See
/// `docs/decisions/0011-a-restore-goes-through-the-log.md`.
public final class RestoreService {
  public static final MethodTable<RestoreService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  GroupsGrpc.getBeginRestoreMethod(),
                  Scope.CLUSTER,
                  Effect.CONTROLS_DATA,
                  TenantRestores.TO_BEGIN)
              .auditGroups((request, _) -> List.of(request.getGroup().getName()))
              .auditTarget((request, _) -> request.getGroup().getSettings().getOwner())
              .unary(RestoreService::begin),
          ApiMethod.of(
                  GroupsGrpc.getContinueRestoreMethod(),
                  Scope.CLUSTER,
                  Effect.CONTROLS_DATA,
                  Right.ADMINISTRATOR)
              .auditGroups((request, directory) -> nameOf(request.getId(), directory))
              .needsReplica((request, _) -> OptionalInt.of(request.getId()))
              .unary(RestoreService::load),
          ApiMethod.of(
                  GroupsGrpc.getFinishRestoreMethod(),
                  Scope.CLUSTER,
                  Effect.CONTROLS_DATA,
                  Right.ADMINISTRATOR)
              .auditGroups((request, directory) -> nameOf(request.getId(), directory))
              .needsReplica((request, _) -> OptionalInt.of(request.getId()))
              .unary(RestoreService::finish),
          ApiMethod.of(
                  GroupsGrpc.getCancelRestoreMethod(),
                  Scope.CLUSTER,
                  Effect.CONTROLS_DATA,
                  Right.ADMINISTRATOR)
              .auditGroups((request, directory) -> nameOf(request.getId(), directory))
              .unary(RestoreService::cancel));

  private final ServedGroup served;
  private final GroupRegistry groups;
  private final Participants participants;
  private final TenantRestores tenants;

  /// Creates the service on top of `served`, which is the group `default`.
  public RestoreService(
      ServedGroup served, GroupRegistry groups, Participants participants, TenantRestores tenants) {
    this.tenants = tenants;
    this.participants = participants;
    this.served = served;
    this.groups = groups;
  }

  private static List<String> nameOf(int number, GroupDirectory directory) {
    var entry = directory.withReplicas(number);
    return entry == null ? List.of() : List.of(entry.name());
  }

  private void begin(Rpc.Metadata metadata, BeginRestoreRequest request, Rpc.Reply reply) {
    var change = NumberedChange.of(metadata);
    change.begin(served, whenBegun(reply), () -> begin(change, request, reply));
  }

  private void begin(NumberedChange change, BeginRestoreRequest request, Rpc.Reply reply) {
    served.afterBarrier(
        reply,
        () -> {
          var caller = change.caller();
          if (TenantRestores.isOfTenant(caller) && !tenants.admitsBegin(request, reply)) {
            return;
          }
          var creation =
              new NewGroups(served, zonesOfRecovered(request)).of(inheriting(request), reply);
          if (creation != null) {
            var step =
                new RestoreStep.Begin(
                    creation.group(),
                    creation.setup(),
                    request.getReplace(),
                    request.getRecoveredGroup(),
                    TenantRestores.isOfTenant(caller) ? caller.home() : 0);
            propose(change, step, whenBegun(reply));
          }
        });
  }

  /// The zones in which a recovered group has its replicas. If its configured zones are lost, it
  /// continues in the zones of its other replicas, which have its data already.
  private List<String> zonesOfRecovered(BeginRestoreRequest request) {
    var plan = served.store().plan();
    var recovered = served.store().groups().numbered(request.getRecoveredGroup());
    return recovered == null
        ? List.of()
        : plan.confirmed(recovered).members().stream()
            .map(each -> plan.topology().zoneOf(each.node()))
            .toList();
  }

  private Callback<Outcome> whenBegun(Rpc.Reply reply) {
    return whenDone(
        reply,
        done ->
            reply.complete(
                BeginRestoreResponse.newBuilder()
                    .setHeader(served.header(done.revision()))
                    .setId((int) done.position())
                    .setFeatureLevel((int) served.store().featureLevel())
                    .setWallMillis(served.node().wallMillis())));
  }

  /// Completes the settings of a group that is to be restored. By default, it inherits the
  /// protocol, the option for local reads, the number of replicas and the zones of the group that
  /// it replaces.
  private CreateGroupRequest inheriting(BeginRestoreRequest restore) {
    var request = restore.getGroup();
    var directory = served.store().groups();
    var replaced = directory.named(request.getName());
    var complete = request.toBuilder();
    if (replaced != null && request.getProtocol().isEmpty()) {
      complete.setProtocol(served.store().plan().confirmed(replaced).protocol());
    }
    // A recovered group gets its options only after its data are copied, through the cluster's
    // plan. The option for local reads delays each write, and so would slow the copy down.
    boolean getsOptionsLater = restore.getRecoveredGroup() != 0 && served.store().plan().hasBegun();
    if (replaced != null && !request.hasLocalReadsMillis() && !getsOptionsLater) {
      complete.setLocalReadsMillis(
          served.store().plan().confirmed(replaced).options().localReadsMillis());
    }
    int replicas = replaced == null ? 0 : directory.limitsOf(replaced.number()).replicas();
    if (replicas > 0 && !request.getSettings().hasReplicas()) {
      complete.getSettingsBuilder().setReplicas(replicas);
    }
    if (replaced != null) {
      GroupSettingsMessages.inherit(directory.zoningOf(replaced.number()), complete);
    }
    return complete.build();
  }

  private void load(Rpc.Metadata metadata, ContinueRestoreRequest request, Rpc.Reply reply) {
    var part = Bytes.of(request.getPart().toByteArray());
    var command = Command.of(GroupLoader.LOAD_PART, part).encode();
    findReplica(
        metadata.caller(),
        request.getId(),
        reply,
        replica -> {
          if (!served.node().fullDisks().allowGrowth(replica.group())) {
            reply.fail(Failure.NO_SPACE);
          } else if (needsUpgrade(part)) {
            reply.fail(
                Failure.WRONG_STATE,
                "quorate: a revision above %s can be restored only when all nodes are upgraded"
                    .formatted(LoadPart.MAX_REVISION));
          } else {
            var call = whenDone(reply, _ -> answer(reply));
            Runnable propose = () -> replica.group().propose(command, call);
            if (TenantRestores.isOfTenant(metadata.caller())) {
              tenants.admitPart(metadata.caller().home(), replica, part, reply, propose);
            } else {
              replica.parts().add(LoadPart.indexOf(part), propose);
            }
          }
        });
  }

  /// Whether a part has a revision that some node would refuse as malformed.
  private boolean needsUpgrade(Bytes part) {
    try {
      return !FeatureLevel.NUMBERED_CHANGES.isReachedAt(served.store().featureLevel())
          && LoadPart.CODEC.decode(part).highestRevision() > LoadPart.MAX_REVISION;
    } catch (MalformedException e) {
      return false; // all nodes refuse this part
    }
  }

  /// Finishes a restore if this node's replica has applied all parts. A replica applies only
  /// decided entries, so a quorum then has all parts on disk.
  private void finish(Rpc.Metadata metadata, EndRestoreRequest request, Rpc.Reply reply) {
    var change = NumberedChange.of(metadata);
    int id = request.getId();
    findReplica(
        change.caller(),
        id,
        reply,
        replica ->
            change.begin(served, whenEnded(reply), () -> finish(change, id, replica, reply)));
  }

  private void finish(NumberedChange change, int id, LoadingReplica replica, Rpc.Reply reply) {
    Runnable replace = () -> propose(change, new RestoreStep.Finish(id), whenEnded(reply));
    replica
        .group()
        .barrier(
            Callback.of(
                _ -> {
                  if (replica.isComplete()) {
                    whenReplaceable(id, reply, replace);
                  } else {
                    reply.fail(Failure.PARTS_MISSING);
                  }
                },
                reply::fail));
  }

  /// Runs `then` when the group that a restore replaces has settled its transactions. A recovery
  /// need not wait, because it has settled the transactions of its old group itself.
  private void whenReplaceable(int restored, Rpc.Reply reply, Runnable then) {
    var directory = served.store().groups();
    var begun = directory.restores().pending().get(restored);
    var replaced =
        begun == null || !begun.replaces() || begun.recovered() != 0
            ? null
            : directory.named(begun.group().name());
    if (replaced == null) {
      then.run();
    } else {
      var suspend = Command.ofNumber(TransactionCommands.SUSPEND, restored);
      new Suspension(
              served.node(), participants, replaced.number(), suspend, reply, _ -> then.run())
          .begin();
    }
  }

  private void cancel(Rpc.Metadata metadata, EndRestoreRequest request, Rpc.Reply reply) {
    var caller = metadata.caller();
    Runnable cancel =
        () ->
            propose(
                new NumberedChange(caller, null),
                new RestoreStep.Cancel(request.getId()),
                whenEnded(reply));
    if (tenants.mayUse(caller, request.getId())) {
      cancel.run();
    } else {
      served.afterBarrier(reply, () -> whenOwn(caller, request.getId(), reply, cancel));
    }
  }

  private void whenOwn(Caller caller, int number, Rpc.Reply reply, Runnable then) {
    if (tenants.mayUse(caller, number)) {
      then.run();
    } else {
      reply.fail(tenants.denial(number));
    }
  }

  private Callback<Outcome> whenEnded(Rpc.Reply reply) {
    return whenDone(reply, _ -> groups.whenCurrent(() -> answer(reply)));
  }

  /// Finds the local replica of a group that is being restored, even if this node has not heard of
  /// the restore yet. If the restore is already finished, the call is a retry, and succeeds.
  private void findReplica(
      Caller caller, int number, Rpc.Reply reply, Consumer<LoadingReplica> then) {
    if (tenants.mayUse(caller, number)
        && groups.locate(number) instanceof GroupLocation.Loading(var known)) {
      then.accept(known);
      return;
    }
    served.afterBarrier(
        reply,
        () ->
            groups.whenCurrent(() -> {
              var restores = served.store().groups().restores();
              if (!tenants.mayUse(caller, number)) {
                reply.fail(tenants.denial(number));
              } else if (groups.locate(number) instanceof GroupLocation.Loading(var found)) {
                then.accept(found);
              } else if (restores.finished().contains(number)) {
                answer(reply);
              } else if (restores.contains(number)) {
                reply.fail(CallFailure.NO_REPLICA);
              } else {
                reply.fail(Failure.RESTORE_NOT_FOUND);
              }
            }));
  }

  private void propose(NumberedChange change, RestoreStep step, Callback<Outcome> call) {
    served.propose(
        change.caller(),
        change.number(GroupChanges.command(step)),
        NumberedChange.unwrapping(call));
  }

  private Callback<Outcome> whenDone(Rpc.Reply reply, Consumer<Outcome.Done> then) {
    return ServedGroup.replyTo(
        reply,
        outcome -> {
          if (outcome instanceof Outcome.Done done) {
            then.accept(done);
          } else {
            served.answer(outcome, reply);
          }
        });
  }

  private void answer(Rpc.Reply reply) {
    reply.complete(
        RestoreResponse.newBuilder().setHeader(served.header(served.store().revision())));
  }
}

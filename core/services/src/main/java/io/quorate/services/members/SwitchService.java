package io.quorate.services.members;

import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.api.quorate.SwitchGroupRequest;
import io.quorate.api.quorate.SwitchGroupResponse;
import io.quorate.consensus.Era;
import io.quorate.consensus.Quorum;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.Node;
import io.quorate.node.settings.Protocols;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.directory.PlanChange;
import io.quorate.store.cluster.directory.Target;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// Changes the protocol and the options of a group.
final class SwitchService {
  static final MethodTable<SwitchService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  GroupsGrpc.getSwitchMethod(), Scope.CLUSTER, Effect.CONTROLS_CLUSTER, Right.ROOT)
              .auditGroups((request, _) -> List.of(request.getName()))
              .unary(SwitchService::call));

  /// The clock drift, in parts per million, that leader leases allow for if the request names none.
  /// The command-line flag has the same default.
  private static final int DEFAULT_DRIFT_PPM = 10_000;

  private final ServedGroup served;
  private final Planner planner;

  /// Creates the service that switches protocols and options.
  ///
  /// @param served the group `default`
  SwitchService(ServedGroup served, Planner planner) {
    this.served = served;
    this.planner = planner;
  }

  private void call(Rpc.Metadata metadata, SwitchGroupRequest request, Rpc.Reply reply) {
    planner.consider(
        replyTo(metadata, true, reply), check -> decide(metadata, request, check, reply));
  }

  private Planner.Result replyTo(Rpc.Metadata metadata, boolean isChange, Rpc.Reply reply) {
    return planner.replyTo(
        metadata,
        reply,
        Objection::sendTo,
        PlanChange.Retarget.class,
        change -> await(change.group(), change.target(), isChange, reply));
  }

  private void decide(
      Rpc.Metadata metadata, SwitchGroupRequest request, QuorumCheck check, Rpc.Reply reply) {
    var entry = check.groups().named(request.getName());
    if (entry == null
        && !request.getName().isEmpty()
        && !request.getName().equals(GroupEntry.DEFAULT)) {
      reply.fail(Failure.GROUP_NOT_FOUND);
      return;
    }
    int number = entry == null ? Node.DEFAULT_GROUP : entry.number();
    if (entry == null && request.getLocalReadsMillis() != 0) {
      reply.fail(
          Failure.INVALID_REQUEST,
          "quorate: the group default cannot have local reads, because the whole cluster would wait"
              + " for its writes: create another group for these keys");
      return;
    }
    var present = check.plan().of(number);
    var voters = check.plan().placement(number).voters();
    Era wanted;
    try {
      wanted = eraFor(request, present.target(), voters);
    } catch (IllegalArgumentException e) {
      reply.fail(Failure.INVALID_REQUEST, "quorate: " + e.getMessage());
      return;
    }
    var target = Target.of(wanted);
    var result = replyTo(metadata, !target.isMetBy(present.confirmed()), reply);
    var objection = check.ofGroup(number);
    if (present.target().isMetBy(wanted)) {
      planner.skip(new PlanChange.Retarget(number, present.target()), result);
    } else if (objection != null) {
      result.onRefused(objection);
    } else if (!Quorum.ofElectedTerms(wanted).suffices(voter -> check.isUp(voter.node()))) {
      result.onRefused(
          new Objection(
              Failure.UNHEALTHY,
              "with these options, the group would have no quorum without %s: start what is down, or choose smaller quorums"
                  .formatted(check.down(voters))));
    } else {
      planner.propose(new PlanChange.Retarget(number, target), result);
    }
  }

  /// Builds an era with the given voters, and with the protocol and the options that a switch
  /// request asks for.
  ///
  /// @throws IllegalArgumentException with a sentence that says why the switch is not possible
  private static Era eraFor(SwitchGroupRequest request, Target present, Set<Long> voters) {
    var protocol =
        Protocols.named(
            request.getProtocol().isEmpty() ? present.protocol() : request.getProtocol());
    var old = present.optionsFor(voters.size());
    int lease = request.hasLeaderLeaseMillis() ? request.getLeaderLeaseMillis() : old.leaseMillis();
    int oldDrift = old.leaseMillis() == 0 ? DEFAULT_DRIFT_PPM : old.leaseDriftPpm();
    int drift = request.hasClockDriftPpm() ? request.getClockDriftPpm() : oldDrift;
    if (lease == 0 && request.getClockDriftPpm() != 0) {
      throw new IllegalArgumentException(
          "a clock drift applies only to leader leases: add --leader-lease");
    }
    var options =
        new Era.Options(
            request.hasElectingQuorum() ? request.getElectingQuorum() : old.electing(),
            request.hasDecidingQuorum() ? request.getDecidingQuorum() : old.deciding(),
            lease,
            lease == 0 ? 0 : drift,
            request.hasLeaderlessReads() ? request.getLeaderlessReads() : old.leaderlessReads(),
            request.hasLocalReadsMillis() ? request.getLocalReadsMillis() : old.localReadsMillis());
    var era =
        Era.first(
            protocol.name(),
            voters.stream().map(node -> new ReplicaId(node, 1)).toList(),
            List.of(),
            options);
    try {
      if (options.leaderlessReads() && !protocol.supportsLeaderlessReads()) {
        throw new IllegalArgumentException("only Multi-Paxos supports leaderless reads");
      }
      protocol.requireMayBegin(era);
    } catch (IllegalArgumentException e) {
      throw old.withLocalReads(0).equals(Era.Options.DEFAULT)
          ? e
          : new IllegalArgumentException(
              "%s; the group has options that stay unless the same command changes them: %s (0 or false turns an option off, as in --leader-lease 0)"
                  .formatted(e.getMessage(), old.describe()),
              e);
    }
    return era;
  }

  private void await(int number, Target target, boolean isChange, Rpc.Reply reply) {
    BooleanSupplier isOver =
        () -> {
          var groupPlan = planner.plan().groups().get(number);
          return groupPlan == null
              || !groupPlan.target().equals(target)
              || target.isMetBy(groupPlan.confirmed());
        };
    planner.await(isOver, "the switch", reply, () -> answer(number, target, isChange, reply));
  }

  private void answer(int number, Target target, boolean isChange, Rpc.Reply reply) {
    var groupPlan = planner.plan().groups().get(number);
    if (groupPlan == null) {
      reply.fail(Failure.GROUP_NOT_FOUND);
    } else if (!target.isMetBy(groupPlan.confirmed())) {
      reply.fail(
          Failure.OVERTAKEN, "quorate: a later switch has replaced this one: see quorate status");
    } else {
      var era = groupPlan.confirmed();
      reply.complete(
          SwitchGroupResponse.newBuilder()
              .setHeader(served.header(0))
              .setEra(era.number())
              .setProtocol(era.protocol())
              .setOptions(era.options().describe())
              .setLocalReadsMillis(era.options().localReadsMillis())
              .setChanged(isChange));
    }
  }
}

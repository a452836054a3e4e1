package io.quorate.services.members;

import static java.util.Objects.requireNonNull;

import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.ChangesRequest;
import io.quorate.api.quorate.ChangesResponse;
import io.quorate.api.quorate.DrainMemberRequest;
import io.quorate.api.quorate.DrainMemberResponse;
import io.quorate.api.quorate.GroupChange;
import io.quorate.api.quorate.MembersGrpc;
import io.quorate.api.quorate.NodeState;
import io.quorate.api.quorate.ReplaceMemberRequest;
import io.quorate.api.quorate.ReplaceMemberResponse;
import io.quorate.consensus.Era;
import io.quorate.node.Node;
import io.quorate.node.messages.NodeReport;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.placement.PlacerTask;
import io.quorate.services.placement.Reason;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.directory.NodeEntry;
import io.quorate.store.cluster.directory.Placement;
import io.quorate.store.cluster.directory.PlanChange;
import io.quorate.store.cluster.directory.Roles;
import io.quorate.store.cluster.directory.Seat;
import io.quorate.store.cluster.directory.Topology;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Quorate's `Members`: replaces a member whose data are lost, drains one, and lists the changes
/// under way.
final class MembersService {
  static final MethodTable<MembersService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  MembersGrpc.getReplaceMethod(), Scope.CLUSTER, Effect.CONTROLS_DATA, Right.ROOT)
              .unary(MembersService::replace),
          ApiMethod.of(
                  MembersGrpc.getChangesMethod(),
                  Scope.CLUSTER,
                  Effect.INSPECTS_CLUSTER,
                  Right.ROOT)
              .unary(MembersService::changes),
          ApiMethod.of(
                  MembersGrpc.getDrainMethod(), Scope.CLUSTER, Effect.CONTROLS_CLUSTER, Right.ROOT)
              .unary(MembersService::drain));

  private static final long NANOS_PER_MILLI = 1_000_000;

  /// The reason that is shown for a group that waits because its zone settings cannot be met.
  private static final String ZONES_UNMET = "zones_unmet";

  private final ServedGroup served;
  private final Planner planner;
  private final JoinService joins;
  private final PlacerTask placer;

  /// Creates the `Members` service.
  ///
  /// @param served the group `default`
  MembersService(ServedGroup served, Planner planner, JoinService joins, PlacerTask placer) {
    this.placer = placer;
    this.served = served;
    this.planner = planner;
    this.joins = joins;
  }

  private void replace(Rpc.Metadata metadata, ReplaceMemberRequest request, Rpc.Reply reply) {
    var invalid =
        request.getPeerUrlsCount() == 0 ? null : PeerUrls.check(request.getPeerUrlsList());
    if (invalid != null) {
      reply.fail(Failure.INVALID_REQUEST, "quorate: " + invalid.reason());
      return;
    }
    var result =
        planner.replyTo(
            metadata,
            reply,
            Objection::sendTo,
            PlanChange.Replace.class,
            change -> answer(change, reply));
    planner.consider(result, check -> replace(request, check, result, reply));
  }

  private void replace(
      ReplaceMemberRequest request, QuorumCheck check, Planner.Result result, Rpc.Reply reply) {
    var named = named(request.getMember());
    var old = onlyStaying(named, check, reply);
    if (old == null) {
      return;
    }
    var urls =
        request.getPeerUrlsCount() == 0
            ? old.peerUrls()
            : PeerUrls.sorted(request.getPeerUrlsList());
    if (urls.equals(old.peerUrls()) && isUnderWay(old, request.getMember(), check)) {
      long predecessor =
          named.stream().mapToLong(NodeEntry::id).filter(id -> id != old.id()).findAny().orElse(0);
      planner.skip(new PlanChange.Replace(predecessor, old.id(), urls), result);
      return;
    }
    long successor = planner.newId();

    var taken = planner.checkUrls(urls, old.id());
    if (taken == null) {
      replace(planner, new PlanChange.Replace(old.id(), successor, urls), check, result);
    } else {
      result.onRefused(taken);
    }
  }

  private List<NodeEntry> named(String text) {
    return planner.nodes().stream()
        .filter(entry -> isNamed(entry.id(), planner.nameOf(entry), text))
        .toList();
  }

  /// Returns the only one of the named members that is not leaving. Returns null and fails the call
  /// if there is none, or more than one.
  private static @Nullable NodeEntry onlyStaying(
      List<NodeEntry> named, QuorumCheck check, Rpc.Reply reply) {
    var staying = named.stream().filter(entry -> !seatOf(entry, check).isLeaving()).toList();
    if (staying.size() == 1) {
      return staying.getFirst();
    }
    reply.fail(
        staying.isEmpty() ? Failure.MEMBER_NOT_FOUND : Failure.WRONG_STATE,
        staying.isEmpty()
            ? "quorate: no member has this name or id: see quorate member list"
            : "quorate: several members have this name: use an id from quorate member list");
    return null;
  }

  private void drain(Rpc.Metadata metadata, DrainMemberRequest request, Rpc.Reply reply) {
    var result =
        planner.replyTo(
            metadata,
            reply,
            Objection::sendTo,
            PlanChange.Drain.class,
            change ->
                reply.complete(
                    DrainMemberResponse.newBuilder()
                        .setHeader(served.header(0))
                        .setId(change.node())));
    planner.consider(result, check -> drain(request, check, result, reply));
  }

  private void drain(
      DrainMemberRequest request, QuorumCheck check, Planner.Result result, Rpc.Reply reply) {
    var entry = onlyStaying(named(request.getMember()), check, reply);
    if (entry == null) {
      return;
    }

    var objection = request.getUndo() ? null : check.ofDrain(entry.id());
    if (objection == null) {
      planner.propose(new PlanChange.Drain(entry.id(), !request.getUndo()), result);
    } else {
      result.onRefused(objection);
    }
  }

  /// Whether a node is the new member in an unfinished replacement. Such a node does not answer
  /// while it restarts with its new id. So while it is silent, it counts as lost only if the
  /// request names that id, or if another data directory has asked for its place.
  private boolean isUnderWay(NodeEntry entry, String named, QuorumCheck check) {
    var seat = seatOf(entry, check);
    if (seat.formerName().isEmpty() || !seat.hasJoined()) {
      return !seat.formerName().isEmpty();
    }
    boolean mayBeStarting = planner.nameOf(entry).equals(named) && !joins.hasOtherDisk(entry.id());
    return stageOf(entry, check, new Roles(check.plan())) == NodeState.Stage.CATCHING_UP
        && (check.isUp(entry.id()) || mayBeStarting);
  }

  /// Replaces a node, unless that node is up or the other nodes cannot go on without it.
  static void replace(
      Planner planner, PlanChange.Replace change, QuorumCheck check, Planner.Result result) {
    long old = change.node();
    if (check.isUp(old)) {
      result.onRefused(
          new Objection(
              Failure.UNHEALTHY,
              "%s is running with its data: to replace it all the same, stop it and empty its data directory first"
                  .formatted(check.members().label(old))));
    } else {
      planner.proposeWithout(old, check, change, result);
    }
  }

  /// Whether a text is the name of a node, or its id in hexadecimal.
  static boolean isNamed(long id, String name, String text) {
    var digits = text.replaceFirst("^(0[xX])?0*", "");
    return (!text.isEmpty() && name.equals(text)) || Long.toHexString(id).equalsIgnoreCase(digits);
  }

  private static Seat seatOf(NodeEntry entry, QuorumCheck check) {
    return requireNonNull(check.plan().seats().get(entry.id()));
  }

  private void answer(PlanChange.Replace change, Rpc.Reply reply) {
    reply.complete(
        ReplaceMemberResponse.newBuilder()
            .setHeader(served.header(0))
            .setOldId(change.node())
            .setNewId(change.successor()));
  }

  // The methods below list the changes that are under way.

  private void changes(Rpc.Metadata metadata, ChangesRequest request, Rpc.Reply reply) {
    var name = request.getGroup().isEmpty() ? GroupEntry.DEFAULT : request.getGroup();
    planner.survey(check -> reply.complete(changes(check, name)));
  }

  /// Describes the nodes and groups.
  ///
  /// @param name the group whose writes the distances describe
  ChangesResponse.Builder changes(QuorumCheck check, String name) {
    var group = served.node().table().get(check.groups().numberOf(name).orElse(0));
    return changes(check)
        .addAllZoneDistances(ZoneReport.distances(served.node(), check.plan(), group));
  }

  private ChangesResponse.Builder changes(QuorumCheck check) {
    var plan = check.plan();
    var response =
        ChangesResponse.newBuilder()
            .setHeader(served.header(0))
            .setGroupCount(plan.groups().size());
    var roles = new Roles(plan);
    for (var entry : planner.nodes()) {
      if (plan.seats().containsKey(entry.id())) {
        response.addNodes(stateOf(entry, check, roles));
      }
    }
    var reasons = placer.explain(check.up());
    addChange(Node.DEFAULT_GROUP, GroupEntry.DEFAULT, check, reasons, response);
    var vacancies = new Vacancies(plan, check.groups());
    var ofDefault = served.group().replica().era();
    addIfWeakened(Node.DEFAULT_GROUP, GroupEntry.DEFAULT, ofDefault, check, vacancies, response);
    for (var entry : check.groups().groups()) {
      addChange(entry.number(), entry.name(), check, reasons, response);
      addIfWeakened(
          entry.number(), entry.name(), plan.confirmed(entry), check, vacancies, response);
    }
    if (!plan.topology().equals(Topology.NONE)) {
      response.addAllPlacements(PlacementMessages.of(plan, check.groups()));
    }
    return response;
  }

  private NodeState.Builder stateOf(NodeEntry entry, QuorumCheck check, Roles roles) {
    var report = check.up().getOrDefault(entry.id(), NodeReport.NONE);
    var space = report.space();
    var state = NodeState.newBuilder();
    if (!check.isUp(entry.id())) {
      state.setDownMillis(served.node().health().downNanos(entry.id()) / NANOS_PER_MILLI);
      if (roles.votesOn(entry.id()) > 0) {
        placer.deadInNanos(entry.id()).ifPresent(left -> addFate(entry.id(), left, check, state));
      }
    }
    return state
        .setId(entry.id())
        .setName(planner.nameOf(entry))
        .setVersion(entry.version())
        .setIsLearner(seatOf(entry, check).isLearner())
        .setStage(stageOf(entry, check, roles))
        .setIsUp(check.isUp(entry.id()))
        .addAllPeerUrls(entry.peerUrls())
        .addAllClientUrls(entry.ordinaryUrls())
        .setVotingGroups(roles.votesOn(entry.id()))
        .setCurrentGroups((int) report.currentGroups())
        .setReceivedBytes(report.receivedBytes())
        .setStoredBytes(report.storedBytes())
        .setDiskBytes(space == null ? 0 : space.total())
        .setFreeBytes(space == null ? 0 : space.free())
        .setZone(check.plan().topology().zoneOf(entry.id()))
        .setIsDrained(check.plan().topology().drained().contains(entry.id()))
        .setPlannedGroups(roles.plannedReplicasOn(entry.id()));
  }

  /// Says when the replicas of a node that is down will move, and which of them cannot.
  private void addFate(long node, long deadInNanos, QuorumCheck check, NodeState.Builder state) {
    var reasons = placer.explainOnceDead(check.up());
    for (int group : check.plan().topology().voters().keySet()) {
      var reason = reasons.get(group);
      var name = check.groups().nameOf(group);
      if (name == null || !check.plan().of(group).confirmed().hasVoterOn(node)) {
        continue;
      }
      if (reason != null && reason.kind().moves()) {
        state.setDeadInMillis(deadInNanos / NANOS_PER_MILLI);
      } else {
        state.addUnmovableGroups(name);
      }
    }
  }

  private static NodeState.Stage stageOf(NodeEntry entry, QuorumCheck check, Roles roles) {
    var seat = seatOf(entry, check);
    if (seat.isLeaving()) {
      return NodeState.Stage.LEAVING;
    } else if (!seat.hasJoined()) {
      return NodeState.Stage.ADDED;
    }
    // Only a learner can lag here, because a voter gets its vote only after it has caught up.
    // Whether a learner has caught up is known only from the learner's own report.
    var report = check.up().get(entry.id());
    boolean lags =
        seat.isLearner()
            && report != null
            && report.currentGroups() < roles.plannedReplicasOn(entry.id());
    return lags || !roles.hasItsRole(entry.id())
        ? NodeState.Stage.CATCHING_UP
        : NodeState.Stage.MEMBER;
  }

  private void addIfWeakened(
      int number,
      String name,
      Era era,
      QuorumCheck check,
      Vacancies vacancies,
      ChangesResponse.Builder response) {
    if (!check.hasQuorum(era)) {
      response.addGroupsWithoutQuorum(name);
      return;
    }
    var disks = served.node().fullDisks();
    var voters = Placement.of(era).voters();
    boolean missesVoter = !voters.stream().allMatch(check::isUp);
    if (missesVoter
        || voters.stream().anyMatch(voter -> disks.hasStopped(number, voter))
        || vacancies.awaitsReplacement(number, era)) {
      response.addGroupsLackingReplica(name);
    }
    if ((missesVoter || vacancies.awaitsVoter(number, era)) && !check.hasSpareVoter(era)) {
      response.addGroupsAtRisk(name);
    }
  }

  private static void addChange(
      int number,
      String name,
      QuorumCheck check,
      Map<Integer, Reason> reasons,
      ChangesResponse.Builder response) {
    var reason = reasons.get(number);
    boolean isReached = check.plan().isReached(number);
    if (isReached && reason == null) {
      ZoneReport.unmet(
              check.plan(),
              number,
              check.groups().zoningOf(number),
              check.groups().replicasOf(number))
          .map(why ->
              GroupChange.newBuilder().setGroup(name).setReason(ZONES_UNMET).setDescription(why))
          .ifPresent(response::addWaiting);
      return;
    }
    var groupPlan = check.plan().of(number);
    var change = GroupChange.newBuilder().setGroup(name).setEra(groupPlan.confirmed().number());
    var because = reason == null ? "" : reason.describe(check.members());
    if (reason != null) {
      change.setReason(reason.kind().label());
    }
    if (isReached) {
      response.addWaiting(change.setDescription(because));
    } else {
      var steps = EraFormatter.steps(groupPlan, check.plan().placement(number), check.members());
      response.addGroups(
          change.setDescription(reason == null ? steps : "%s (%s)".formatted(steps, because)));
    }
  }
}

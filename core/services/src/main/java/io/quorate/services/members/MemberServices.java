package io.quorate.services.members;

import io.quorate.api.quorate.ChangesResponse;
import io.quorate.consensus.Era;
import io.quorate.consensus.Quorum;
import io.quorate.consensus.ReplicaId;
import io.quorate.journal.DiskId;
import io.quorate.node.Group;
import io.quorate.node.Node;
import io.quorate.node.peers.Members;
import io.quorate.node.peers.Roster;
import io.quorate.services.etcd.EtcdServices;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.placement.PlacerTask;
import io.quorate.services.rpc.MethodTable;
import io.quorate.store.ClusterView;
import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.directory.NodeEntry;
import io.quorate.store.cluster.directory.Roles;
import io.quorate.store.cluster.directory.Seat;
import io.quorate.store.etcd.request.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Assembles the parts of a node that change members and protocols, and passes each change of the
/// directory on to them.
public final class MemberServices {
  public static final List<MethodTable<?>> TABLES =
      List.of(
          ClusterService.METHODS,
          MembersService.METHODS,
          RetireService.METHODS,
          SwitchService.METHODS);

  private final Node<Outcome> node;
  private final ServedGroup ofDefault;
  private final ClusterView store;
  private final EtcdServices.Settings settings;
  private final Consumer<String> info;
  private final Planner planner;
  private final Steering steering;
  private final PlacerTask placer;
  private final Redundancy redundancy;
  private final MembersService service;

  private ClusterPlan plan = ClusterPlan.NONE;
  private List<NodeEntry> nodes = List.of();
  private boolean isRemoved;
  private boolean hadItsRole;

  /// Creates the parts of a node that change members and protocols.
  ///
  /// @param ofDefault the group `default`
  /// @param groups gives the groups that the node serves
  /// @param info takes log lines about normal operation
  public MemberServices(
      ServedGroup ofDefault,
      Supplier<Collection<ServedGroup>> groups,
      EtcdServices.Settings settings,
      PlacerTask.Settings placement,
      Consumer<String> info) {
    this.node = ofDefault.node();
    this.ofDefault = ofDefault;
    this.store = ofDefault.store();
    this.settings = settings;
    this.info = info;
    var reports = new Reports(node, groups);
    this.planner = new Planner(ofDefault, reports, settings.peers().needTls());
    this.steering = new Steering(ofDefault, placement.deadAfterNanos());
    this.placer = new PlacerTask(ofDefault, placement, reports::collect, info);
    this.redundancy = new Redundancy(node, store, this::confirmedEras, reports, info);
    new PlacementRequests(node, store, planner, placement.zone(), info).begin();
    var joins = new JoinService(ofDefault, planner, settings.peers());
    this.service = new MembersService(ofDefault, planner, joins, placer);
    ofDefault.offer(MembersService.METHODS, service);
    ofDefault.offer(RetireService.METHODS, new RetireService(ofDefault));
    ofDefault.offer(SwitchService.METHODS, new SwitchService(ofDefault, planner));
    node.handleJoins(joins);
    node.leaderChoice().preferBy(this::isInLeaderZone);
    node.onEnd(why -> {
      isRemoved = why == Node.End.REMOVED;
      planner.onChange();
    });
    node.group().onProgress(this::follow);
    follow();
  }

  /// Adds etcd's `Cluster` service to the methods of a group, and lets [Steering] move the group
  /// toward its plan whenever this node leads it.
  public void serve(ServedGroup services) {
    services.offer(
        ClusterService.METHODS,
        new ClusterService(services, ofDefault, planner, settings.maxLearners(), () -> isRemoved));
    services
        .group()
        .onEra(era ->
            info.accept(
                GroupEntry.logLine(services.name(), EraFormatter.beginning(era, node.members()))));
    steer(services.group());
  }

  /// Lets [Steering] move a group toward its planned members and protocol whenever this node leads
  /// the group.
  public void steer(Group<?> group) {
    group.onLeadership(_ -> steering.onChange());
    group.onRejoinRequest(member -> {
      planner.beginIfNeeded();
      steering.onRejoinRequest(group.number(), member);
    });
    steering.onChange();
  }

  private boolean isInLeaderZone(int group, long other) {
    return store.groups().zoningOf(group).wantsLeaderIn(store.plan().topology().zoneOf(other));
  }

  /// Describes the nodes and groups, as `Members/Changes` does.
  ///
  /// @param asksNodes whether to ask all nodes for their reports, or to go by this node's links
  public void changes(boolean asksNodes, Consumer<ChangesResponse> then) {
    Consumer<QuorumCheck> describe =
        check -> then.accept(service.changes(check, GroupEntry.DEFAULT).build());
    if (asksNodes) {
      planner.survey(describe);
    } else {
      describe.accept(planner.estimate());
    }
  }

  public PlacerTask placer() {
    return placer;
  }

  public Redundancy redundancy() {
    return redundancy;
  }

  /// The number of groups in the cluster in which the voters that this node reaches do not form a
  /// quorum.
  public long groupsWithoutQuorum() {
    return confirmedEras().values().stream().filter(era -> !hasQuorum(era)).count();
  }

  /// The number of groups in the cluster with a voter that this node does not reach, that has
  /// stopped following, or whose replacement does not vote yet.
  public long groupsLackingVoter() {
    var vacancies = new Vacancies(store.plan(), store.groups());
    return confirmedEras().entrySet().stream()
        .filter(group ->
            lacksVoter(group.getKey(), group.getValue())
                || vacancies.awaitsReplacement(group.getKey(), group.getValue()))
        .count();
  }

  private boolean lacksVoter(int group, Era era) {
    return era.voters().stream()
        .map(ReplicaId::node)
        .anyMatch(voter -> !node.isReachable(voter) || node.fullDisks().hasStopped(group, voter));
  }

  /// The confirmed era of each group, by the group's number.
  private SortedMap<Integer, Era> confirmedEras() {
    var eras = new TreeMap<Integer, Era>();
    eras.put(Node.DEFAULT_GROUP, node.group().replica().era());
    store.groups().groups().forEach(each -> eras.put(each.number(), store.plan().confirmed(each)));
    return eras;
  }

  private boolean hasQuorum(Era era) {
    return Quorum.ofElectedTerms(era).suffices(voter -> node.isReachable(voter.node()));
  }

  /// Whether this node has its planned role (voter or learner) in all groups, or has had it at some
  /// time since its start. A placed group without a quorum is ignored.
  public boolean hasItsRole() {
    hadItsRole =
        hadItsRole
            || (plan.hasBegun()
                ? new Roles(plan, era -> !plan.topology().isInUse() || hasQuorum(era))
                    .hasItsRole(node.id())
                : node.group().replica().id().era() == 1);
    return hadItsRole;
  }

  private void follow() {
    if (!store.plan().hasBegun()
        || (store.plan().equals(plan) && store.directory().equals(nodes))) {
      return;
    }
    plan = store.plan();
    nodes = store.directory();
    node.follow(roster());
    if (!plan.topology().zones().isEmpty()) {
      node.watchLeaders();
    }
    steering.onChange();
    placer.onChange();
    planner.onChange();
  }

  private Roster roster() {
    var listed = new ArrayList<Members.Member>();
    var disks = new TreeMap<Long, DiskId>();
    for (var entry : nodes) {
      listed.add(new Members.Member(entry.id(), planner.nameOf(entry), entry.peerUrls()));
      if (entry.hasDisk()) {
        disks.put(entry.id(), DiskId.of(entry.disk()));
      }
    }
    return new Roster(
        listed,
        disks,
        plan.nodes(Seat::isLearner),
        plan.nodes(Seat::isLeaving),
        plan.removed(),
        plan.topology().isInUse());
  }
}

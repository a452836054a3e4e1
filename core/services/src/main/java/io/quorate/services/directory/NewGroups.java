package io.quorate.services.directory;

import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.consensus.Era;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.settings.Protocols;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.placement.NodeLoads;
import io.quorate.services.rpc.Rpc;
import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.GroupChanges;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.directory.GroupLimits;
import io.quorate.store.cluster.directory.GroupSetup;
import io.quorate.store.cluster.directory.Retention;
import io.quorate.store.cluster.directory.Target;
import io.quorate.store.cluster.directory.Zoning;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks a request for a new group, and chooses the group's first era.
public final class NewGroups {
  private final ServedGroup served;
  private final List<String> refuges;

  /// Creates an instance that has no fallback zones for new groups.
  ///
  /// @param served the group `default`
  public NewGroups(ServedGroup served) {
    this(served, List.of());
  }

  /// Creates an instance with fallback zones for new groups.
  ///
  /// @param refuges the zones in which the group may begin if no node in its own zones is up
  public NewGroups(ServedGroup served, List<String> refuges) {
    this.refuges = refuges;
    this.served = served;
  }

  /// Builds the command that creates the group. Returns null and fails the call if the request is
  /// refused.
  public GroupChanges.@Nullable CreateGroup of(CreateGroupRequest request, Rpc.Reply reply) {
    var own = served.group().replica().era();
    var voters = staying(own.voters());
    // A group must not begin without a quorum, because the removal of another node would wait for
    // that group forever.
    if (served.store().plan().hasBegun() && !reachesMajority(voters)) {
      reply.fail(reachesMajority(own.voters()) ? Failure.MEMBERS_CHANGED : Failure.NO_LEADER);
      return null;
    }
    try {
      var setup = setupOf(request);
      var limits = setup.appliedTo(GroupLimits.OF_NODE);
      var zoning = limits.zoning();
      GroupSettingsMessages.check(zoning, request.getName());
      var era =
          limits.voters() == 0
              ? firstEra(request, own, voters, learners(own), zoning)
              : firstEra(request, own, placed(limits, own, voters), List.of(), zoning);
      return new GroupChanges.CreateGroup(new GroupEntry(0, request.getName(), era), setup);
    } catch (IllegalArgumentException e) {
      reply.fail(Failure.INVALID_REQUEST, "quorate: " + e.getMessage());
      return null;
    }
  }

  /// Returns the settings of the new group. If it replaces a group and sets no retention, it
  /// inherits that group's retention when the restore is finished.
  private GroupSetup setupOf(CreateGroupRequest request) {
    long level = served.store().featureLevel();
    var directory = served.store().groups();
    var replaced = directory.named(request.getName());
    var present =
        replaced == null
            ? Retention.ofNewGroup(level)
            : directory.limitsOf(replaced.number()).retention();
    var setup = GroupSettingsMessages.setupOf(request.getSettings(), present, level);
    return replaced == null && setup.retention() == null ? setup.with(present) : setup;
  }

  private boolean reachesMajority(List<ReplicaId> voters) {
    return voters.stream().filter(voter -> served.node().isReachable(voter.node())).count()
        > voters.size() / 2;
  }

  /// Chooses the voters of a placed group. If all nodes that are up are drained or full, the group
  /// begins on the voters of `default`.
  private List<ReplicaId> placed(GroupLimits limits, Era own, List<ReplicaId> ofDefault) {
    var store = served.store();
    var plan = store.plan().hasBegun() ? store.plan() : ClusterPlan.first(own, store.groups());
    var loads =
        new NodeLoads(
            plan,
            node -> served.node().isReachable(node) && !served.node().diskStates().isFull(node));
    var chosen = loads.choose(limits.voters(), limits.zoning());
    if (chosen.isEmpty() && !refuges.isEmpty()) {
      chosen = loads.choose(limits.voters(), new Zoning(refuges, List.of(), ""));
    }
    if (chosen.isEmpty() && !limits.zoning().admitsVoterIn(Zoning.ANY)) {
      throw new IllegalArgumentException(
          "no node in the zones %s is up and has room: start one with that --zone, or add * to --zones to allow other zones"
              .formatted(String.join(", ", limits.zoning().voters())));
    }
    return chosen.isEmpty()
        ? ofDefault
        : chosen.stream().map(node -> new ReplicaId(node, 1)).sorted().toList();
  }

  /// The learners of a new group. With placement, `default` has a learner on each node without a
  /// voter, but other groups have learners only on nodes with the role of a learner.
  private List<ReplicaId> learners(Era own) {
    boolean isPlacing = served.store().plan().topology().isInUse();
    return staying(own.learners()).stream()
        .filter(each -> !isPlacing || served.node().isLearner(each.node()))
        .toList();
  }

  /// Builds the group's first era. The era names a voter that leads without an election. A group
  /// with the protocol of `default` also gets the options of `default`.
  private Era firstEra(
      CreateGroupRequest request,
      Era own,
      List<ReplicaId> voters,
      List<ReplicaId> learners,
      Zoning zoning) {
    var protocol = request.getProtocol();
    boolean isSame = protocol.isEmpty() || protocol.equals(own.protocol());
    var inherited = isSame ? Target.of(own).optionsFor(voters.size()) : Era.Options.DEFAULT;
    var options = inherited.withLocalReads(request.getLocalReadsMillis());
    var era =
        new Era(
            1,
            isSame ? own.protocol() : Protocols.named(protocol).name(),
            0,
            voters,
            learners,
            firstLeader(suitedToLead(voters, zoning)),
            1,
            options.neededLevel(),
            options);
    Protocols.named(era.protocol()).requireMayBegin(era);
    return era;
  }

  /// Returns the voters that are suited to lead a new group: those in the group's leader zone or,
  /// if there are none, those with a short round trip to a quorum.
  private List<ReplicaId> suitedToLead(List<ReplicaId> voters, Zoning zoning) {
    var topology = served.store().plan().topology();
    var inZone =
        voters.stream().filter(each -> zoning.wantsLeaderIn(topology.zoneOf(each.node()))).toList();
    var era = Era.first("", voters);
    var near =
        voters.stream()
            .filter(each -> !served.node().distances().isRemote(each.node(), era))
            .toList();
    return inZone.isEmpty() ? near : inZone;
  }

  /// Chooses the first leader of a new group. The choice rotates through the voters from one new
  /// group to the next, beginning after the leader of `default`. So the numbers of groups that the
  /// nodes lead differ by at most one. A difference of two would cause a hand-over a few seconds
  /// later.
  private ReplicaId firstLeader(List<ReplicaId> voters) {
    var leader = served.group().leadership().leader();
    int place = leader == null ? 0 : voters.indexOf(new ReplicaId(leader.node(), 1));
    return voters.get(Math.floorMod(place + served.store().groups().lastNumber(), voters.size()));
  }

  /// Returns the first replicas of a new group. Each node that has one of the given replicas of
  /// `default` gets one, unless the node is leaving the cluster.
  private List<ReplicaId> staying(List<ReplicaId> ofDefault) {
    var plan = served.store().plan();
    return ofDefault.stream()
        .filter(each -> !plan.hasBegun() || plan.isMember(each.node()))
        .map(each -> new ReplicaId(each.node(), 1))
        .toList();
  }
}

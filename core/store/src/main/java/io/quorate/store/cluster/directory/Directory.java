package io.quorate.store.cluster.directory;

import static io.quorate.base.InvariantException.require;
import static java.util.Objects.requireNonNull;

import io.quorate.api.errors.Failure;
import io.quorate.api.errors.WriteLimits;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.WireWriter;
import io.quorate.consensus.Era;
import io.quorate.store.cluster.users.CommandAuthorizer;
import io.quorate.store.cluster.users.Permission;
import io.quorate.store.etcd.alarm.Alarms;
import io.quorate.store.etcd.command.ApplyContext;
import io.quorate.store.etcd.command.Subject;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.memtable.Memtable;
import io.quorate.store.storage.memtable.RecordType;
import io.quorate.store.storage.mvcc.MetaKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The nodes, groups, plan and feature level of a cluster, and the commands that change them. A
/// method that can fail returns the failure, or null if its command took effect. Alarms and the
/// quota do not block these commands, because a change of members may be needed to resolve them.
///
/// The node that receives a request checks it against its own view of the cluster, which may be
/// outdated. So this class makes the checks that safety depends on, when the command is applied.
public final class Directory implements Subject.Digested {
  public static final RecordType<GroupDirectory> GROUPS =
      RecordType.of(MetaKey.GROUPS, GroupDirectory.CODEC);
  public static final RecordType<ClusterPlan> PLAN = RecordType.of(MetaKey.PLAN, ClusterPlan.CODEC);
  private static final RecordType<NodeEntry> NODES = RecordType.of(MetaKey.NODE, NodeEntry.CODEC);

  private final ApplyContext context;
  private final TreeMap<Long, NodeEntry> nodes = new TreeMap<>(Long::compareUnsigned);
  private List<NodeEntry> nodeList;
  private GroupDirectory groups;
  private ClusterPlan plan;

  Directory(ApplyContext context) {
    var stored = context.stored();
    this.context = context;
    context.provide(Alarms.Nodes.class, this::contains);
    context.provide(CommandAuthorizer.GroupSource.class, this::groups);
    storedNodes(stored).forEach(node -> nodes.put(node.id(), node));
    this.nodeList = List.copyOf(nodes.values());
    this.groups = Directory.GROUPS.get(stored, GroupDirectory.EMPTY);
    this.plan = Directory.PLAN.get(stored, ClusterPlan.NONE);
  }

  /// The nodes, ordered by id. Each change replaces this list, [#groups] or [#plan] instead of
  /// modifying it.
  public List<NodeEntry> nodes() {
    return nodeList;
  }

  public boolean contains(long node) {
    return nodes.containsKey(node);
  }

  public GroupDirectory groups() {
    return groups;
  }

  public ClusterPlan plan() {
    return plan;
  }

  // The methods below apply the commands about nodes.

  /// Records the founders, which are the initial nodes of the cluster. Only the first call takes
  /// effect.
  @Nullable Failure create(List<NodeEntry> founders) {
    if (nodes.isEmpty()) {
      founders.forEach(this::put);
    }
    return null;
  }

  @Nullable Failure publish(Publication publication) {
    var present = nodes.get(publication.node());
    if (present == null) {
      return Failure.MEMBER_NOT_FOUND;
    }
    put(publication.over(present));
    return null;
  }

  /// Whether all nodes have published that they support a feature level.
  public boolean allSupport(long level) {
    return !nodes.isEmpty()
        && nodes.values().stream().allMatch(node -> node.understands() >= level);
  }

  private void put(NodeEntry node) {
    nodes.put(node.id(), node);
    nodeList = List.copyOf(nodes.values());
    put(context.memtable(), node.id(), node);
  }

  // The methods below apply the commands about groups.

  /// Why a group cannot be created; null if it can.
  ///
  /// @param replaces whether it may take the name of another group
  @Nullable Failure refusalToCreate(GroupEntry proposed, boolean replaces) {
    var name = proposed.name();
    var era = proposed.firstEra();
    if (!GroupEntry.isName(name)) {
      return Failure.INVALID_GROUP_NAME;
    } else if (name.equals(GroupEntry.DEFAULT) || (groups.named(name) != null && !replaces)) {
      return Failure.GROUP_EXISTS;
    } else if (groups.withReplicas().size() >= WriteLimits.MAX_GROUPS) {
      return Failure.TOO_MANY_GROUPS;
    } else if (plan.hasBegun()
        && !era.members().stream().allMatch(each -> plan.isMember(each.node()))) {
      return Failure.MEMBERS_CHANGED;
    }
    return null;
  }

  /// Adds a group to the directory, and also to the cluster's plan if a plan has been created.
  ///
  /// @param proposed a group that has passed [#refusalToCreate]
  void createGroup(GroupEntry proposed) {
    put(groups.with(proposed));
    planLastGroup(proposed.firstEra());
  }

  /// Adds a group that is being restored, and that does not have its name yet.
  ///
  /// @param asked a request whose group has passed [#refusalToCreate]
  void beginRestore(RestoreStep.Begin asked) {
    put(groups.withPending(asked));
    planLastGroup(asked.group().firstEra());
  }

  private void planLastGroup(Era first) {
    if (plan.hasBegun()) {
      put(plan.withGroups(all -> all.put(groups.lastNumber(), GroupPlan.of(first))));
    }
  }

  /// Finishes the restore of a group by giving the group its name.
  ///
  /// @param pending a group that is being restored, and whose name is free
  void finishRestore(GroupEntry pending, int erasBefore) {
    put(groups.withRestored(pending, erasBefore));
  }

  /// Gives a group the target (protocol and options) of another group.
  void copyTarget(int from, int to) {
    if (plan.hasBegun()) {
      retarget(to, plan.of(from).target());
    }
  }

  /// Changes the limits of a group that exists.
  void limit(int group, GroupSetup setup) {
    var limits = setup.appliedTo(groups.limitsOf(group));
    if (!limits.equals(groups.limitsOf(group))) {
      put(groups.withLimits(group, limits));
      if (plan.hasBegun()) {
        put(plan);
      }
    }
  }

  @Nullable Failure deleteGroup(GroupDeletion deletion) {
    var entry = groups.named(deletion.name());
    if (deletion.number() != GroupDeletion.ANY
        && (entry == null || entry.number() != deletion.number())) {
      return null; // another node has already deleted the group
    } else if (entry == null) {
      return Failure.GROUP_NOT_FOUND;
    }
    delete(entry);
    return null;
  }

  /// Deletes a group that exists, or is being restored.
  void delete(GroupEntry entry) {
    put(groups.without(entry));
    if (plan.hasBegun()) {
      put(plan.withGroups(all -> all.remove(entry.number())));
    }
  }

  private void put(GroupDirectory now) {
    groups = now;
    GROUPS.set(context.memtable(), now);
  }

  // The methods below apply the changes of the cluster's plan.

  /// Changes the plan. In a session, the answer is the change itself, because another attempt of
  /// the same call may have chosen other ids.
  Outcome answer(PlanChange change) {
    var failure = change(change);
    return failure == null && context.command().session() != 0
        ? new Outcome.Done(context.revision(), context.command().request())
        : context.doneUnless(failure);
  }

  private @Nullable Failure change(PlanChange change) {
    long level = context.storage().featureLevel();
    boolean needsPlan =
        !(change instanceof PlanChange.Begin || change instanceof PlanChange.PublishDisk);
    if (!FeatureLevel.CHANGES.isReachedAt(level)
        || nodes.isEmpty()
        || (needsPlan && !plan.hasBegun())) {
      return Failure.NO_CHANGES_YET;
    } else if (change instanceof PlanChange.OfTopology
        && !FeatureLevel.PLACEMENT.isReachedAt(level)) {
      return Failure.NO_PLACEMENT_YET;
    }
    return switch (change) {
      case PlanChange.Begin begin -> begin(begin);
      case PlanChange.Add add -> add(add, level);
      case PlanChange.Bind(long node, var disk) -> bind(node, disk);
      case PlanChange.PublishDisk(long node, var disk) -> publishDisk(node, disk);
      case PlanChange.Promote(long node) -> promote(node);
      case PlanChange.Update update -> update(update);
      case PlanChange.Remove(long node) -> remove(node);
      case PlanChange.Replace replace -> replace(replace, level);
      case PlanChange.Retarget(int group, var target) -> retarget(group, target);
      case PlanChange.Confirm(var eras) -> confirm(eras);
      case PlanChange.Locate(long node, var zone) ->
          change(node, plan.topology().withZone(node, zone));
      case PlanChange.Drain(long node, boolean isDrained) -> drain(node, isDrained);
      case PlanChange.Place(var moves) -> place(moves);
    };
  }

  private @Nullable Failure begin(PlanChange.Begin begin) {
    if (!plan.hasBegun()) {
      put(ClusterPlan.first(begin.ofDefault(), groups));
      for (var each : begin.addresses()) {
        var entry = nodes.get(each.node());
        if (entry != null) {
          put(entry.withPeerUrls(each.peerUrls()));
        }
      }
    }
    return null;
  }

  private @Nullable Failure add(PlanChange.Add add, long level) {
    var failure = checkNew(add.node(), add.peerUrls(), 0);
    if (failure != null) {
      return failure;
    } else if (add.isLearner()
        && plan.nodes(seat -> seat.isLearner() && !seat.isLeaving()).size() >= add.maxLearners()) {
      return Failure.TOO_MANY_LEARNERS;
    } else if (nodes.size() >= WriteLimits.MAX_NODES) {
      return Failure.TOO_MANY_NODES;
    }
    seat(add.node(), add.peerUrls(), new Seat(add.isLearner(), false, false, ""), level);
    return null;
  }

  /// Why a node cannot be added; null if it can. No node is added before the directory has the disk
  /// ids of the founders. A new node has never met the founders, so it can learn only from the
  /// directory that a founder's disk was wiped.
  ///
  /// @param replaced the node that leaves at the same time; 0 if there is none
  private @Nullable Failure checkNew(long node, List<String> peerUrls, long replaced) {
    if (nodes.containsKey(node) || plan.removed().contains(node)) {
      return Failure.MEMBER_EXISTS;
    } else if (isTaken(peerUrls, replaced)) {
      return Failure.PEER_URL_EXISTS;
    }
    boolean areKnown =
        nodeList.stream()
            .allMatch(each -> each.hasDisk() || each.id() == replaced || !plan.isMember(each.id()));
    return areKnown ? null : Failure.FOUNDER_NEVER_STARTED;
  }

  /// Whether another node uses one of these peer URLs. The URLs of a leaving node count as free.
  private boolean isTaken(List<String> peerUrls, long except) {
    var staying = plan.nodes(seat -> !seat.isLeaving());
    return nodeList.stream()
        .anyMatch(each ->
            each.id() != except
                && staying.contains(each.id())
                && !Collections.disjoint(each.peerUrls(), peerUrls));
  }

  /// Adds a node to the directory and to the plan. Its entry gets the cluster's feature level,
  /// because no node that supports only a lower level can join under the new id.
  private void seat(long node, List<String> peerUrls, Seat seat, long level) {
    put(new NodeEntry(node, NodeEntry.NO_DISK, "", peerUrls, List.of(), "", level));
    put(plan.with(node, seat));
  }

  /// Returns the [Seat] of a node, which is its role in the plan, or null if the node is unknown or
  /// leaving.
  private @Nullable Seat staying(long node) {
    var seat = plan.seats().get(node);
    return seat == null || seat.isLeaving() ? null : seat;
  }

  private NodeEntry entry(long node) {
    return requireNonNull(nodes.get(node));
  }

  private @Nullable Failure bind(long node, Bytes disk) {
    var seat = staying(node);
    if (seat == null) {
      return Failure.MEMBER_NOT_FOUND;
    } else if (seat.hasJoined()
        || nodeList.stream()
            .anyMatch(each -> each.disk().equals(disk) && plan.isMember(each.id()))) {
      return Failure.MEMBER_EXISTS;
    }
    put(entry(node).withDisk(disk));
    put(plan.with(node, seat.joined()));
    return null;
  }

  private @Nullable Failure publishDisk(long node, Bytes disk) {
    var entry = nodes.get(node);
    if (entry == null) {
      return Failure.MEMBER_NOT_FOUND;
    } else if (!entry.hasDisk()) {
      put(entry.withDisk(disk));
    }
    return null;
  }

  private @Nullable Failure promote(long node) {
    var seat = staying(node);
    if (seat == null) {
      return Failure.MEMBER_NOT_FOUND;
    } else if (!seat.isLearner()) {
      return Failure.NOT_A_LEARNER;
    }
    put(plan.with(node, seat.promoted()));
    return null;
  }

  private @Nullable Failure update(PlanChange.Update update) {
    if (staying(update.node()) == null) {
      return Failure.MEMBER_NOT_FOUND;
    } else if (isTaken(update.peerUrls(), update.node())) {
      return Failure.PEER_URL_EXISTS;
    }
    put(entry(update.node()).withPeerUrls(update.peerUrls()));
    return null;
  }

  private @Nullable Failure remove(long node) {
    var seat = plan.seats().get(node);
    if (seat == null) {
      return Failure.MEMBER_NOT_FOUND;
    }
    var without = plan.with(node, seat.leaving());
    if (without.nodes(Seat::isVoter).isEmpty()) {
      return Failure.NOT_ENOUGH_STARTED;
    }
    put(without);
    return null;
  }

  private @Nullable Failure replace(PlanChange.Replace replace, long level) {
    var seat = staying(replace.node());
    if (seat == null) {
      return Failure.MEMBER_NOT_FOUND;
    }
    var name = entry(replace.node()).name();
    var failure = checkNew(replace.successor(), replace.peerUrls(), replace.node());
    if (failure == null) {
      failure = remove(replace.node());
    }
    if (failure == null) {
      var successorSeat =
          new Seat(seat.isLearner(), false, false, name.isEmpty() ? seat.formerName() : name);
      seat(replace.successor(), replace.peerUrls(), successorSeat, level);
    }
    return failure;
  }

  private @Nullable Failure retarget(int group, Target target) {
    var groupPlan = plan.groups().get(group);
    if (groupPlan == null) {
      return Failure.GROUP_NOT_FOUND;
    }
    put(plan.withGroups(all -> all.put(group, new GroupPlan(target, groupPlan.confirmed()))));
    return null;
  }

  private @Nullable Failure confirm(SortedMap<Integer, Era> eras) {
    put(
        plan.withGroups(all ->
            eras.forEach((group, era) -> {
              var groupPlan = all.get(group);
              if (groupPlan != null && era.number() > groupPlan.confirmed().number()) {
                all.put(group, new GroupPlan(groupPlan.target(), era));
              }
            })));
    return null;
  }

  private @Nullable Failure change(long node, Topology changed) {
    if (staying(node) == null) {
      return Failure.MEMBER_NOT_FOUND;
    }
    put(plan.with(changed));
    return null;
  }

  private @Nullable Failure drain(long node, boolean isDrained) {
    return isDrained && !plan.shortWithout(node, groups).isEmpty()
        ? Failure.TOO_FEW_NODES
        : change(node, plan.topology().withDrained(node, isDrained));
  }

  private @Nullable Failure place(List<PlanChange.Move> moves) {
    var topology =
        plan.topology()
            .withVoters(all -> {
              for (var move : moves) {
                if (move.replaced().equals(all.get(move.group())) && !move.next().isEmpty()) {
                  all.put(move.group(), move.next());
                }
              }
            });
    put(plan.with(topology));
    return null;
  }

  /// Stores the plan, without the nodes that have finished leaving.
  private void put(ClusterPlan now) {
    plan = now.placing(groups);
    for (long node : now.finishedLeaving()) {
      plan = plan.withRemoved(node);
      nodes.remove(node);
      nodeList = List.copyOf(nodes.values());
      put(context.memtable(), node, null);
    }
    if (plan.hasBegun()) {
      PLAN.set(context.memtable(), plan);
    }
  }

  /// Raises the feature level if all nodes support it. That is checked again here, because a node
  /// may have been downgraded since the command was proposed.
  void raiseLevel(long level) {
    if (level > context.storage().featureLevel() && allSupport(level)) {
      require(
          level <= FeatureLevel.UNDERSTOOD,
          "the cluster has feature level %s, but this version supports only up to %s: install a"
              + " newer version",
          level,
          FeatureLevel.UNDERSTOOD);
      context.storage().setFeatureLevel(level);
      context.updateKind();
    }
  }

  /// Raises the feature level like [#raiseLevel]. If that makes [Retention#FITTING] available,
  /// `default` gets it, unless it has a retention of its own.
  void raiseNewCluster(long level) {
    boolean wasBelow = !context.hasLevel(FeatureLevel.FITTING_HISTORY);
    raiseLevel(level);
    if (wasBelow
        && groups.limitsOf(Permission.DEFAULT_GROUP).retention() instanceof Retention.LeftToNode) {
      var retention = Retention.ofNewGroup(context.storage().featureLevel());
      limit(Permission.DEFAULT_GROUP, GroupSetup.NOTHING.with(retention));
    }
  }

  public static List<NodeEntry> storedNodes(EngineView view) {
    var all = new ArrayList<NodeEntry>();
    NODES.forEach(view, (_, node) -> all.add(node));
    return all;
  }

  /// Writes a node's directory entry to the memtable.
  ///
  /// @param node the entry; null if the node was removed
  public static void put(Memtable memtable, long id, @Nullable NodeEntry node) {
    NODES.put(memtable, MetaKey.NODE.with(id), node, 0);
  }

  @Override
  public void write(WireWriter out) {
    NodeEntry.LIST_CODEC.write(nodes(), out);
    GroupDirectory.CODEC.write(groups, out);
    ClusterPlan.CODEC.write(plan, out);
  }
}

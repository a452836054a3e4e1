package io.quorate.simulation.runs;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.api.quorate.ChangesResponse;
import io.quorate.api.quorate.GroupSettings;
import io.quorate.api.quorate.NodeState;
import io.quorate.api.quorate.SwitchGroupRequest;
import io.quorate.api.quorate.ZoneNames;
import io.quorate.node.Node;
import io.quorate.node.settings.Protocols;
import io.quorate.simulation.faults.Profile;
import io.quorate.simulation.world.AdminCall;
import io.quorate.simulation.world.AdminCalls;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.GroupUpload;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.Site;
import io.quorate.simulation.world.Site.Use;
import io.quorate.simulation.world.World;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Changes the members, protocols and options of a cluster at random, without waiting for earlier
/// changes. It loses and replaces disks, and starts the nodes that the cluster waits for.
///
/// The operator repeats no command except `Replace` and `MemberUpdate`, so every other change must
/// finish by itself.
final class Operator {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;
  private static final String TEMPORARY = "temporary";
  private static final String RESTORED = "restored";

  /// The time without faults within which all of the operator's changes must finish.
  private static final long REPAIR = 60 * SECOND;

  /// In a run with placement, the operator removes a member only if the cluster has more nodes than
  /// this, so that replicas still have somewhere to move.
  private static final int FEWEST_FOR_PLACEMENT = 4;

  /// What the operator of one run may do.
  ///
  /// @param autoJoin whether empty nodes join without a command
  /// @param leases whether the operator sets leader leases; if so, no clock may jump
  /// @param localReads whether the operator changes the delay of local reads; if so, no clock may
  ///   jump
  /// @param quorums whether the operator sets quorum sizes; if so, it destroys no disk
  /// @param placing how the operator places groups, or null if it leaves each group on all nodes
  record Habits(
      boolean autoJoin,
      boolean leases,
      boolean localReads,
      boolean quorums,
      @Nullable Placing placing) {
    boolean losesDisks() {
      return !quorums && (placing == null || placing.isRedundant());
    }
  }

  private final SimulatedCluster cluster;
  private final World world;
  private final AdminCalls calls;
  private final Draw draw;
  private final Habits habits;
  private final DiskLosses losses;

  /// The commands of this run. Each is listed as many times as its weight, for the random choice.
  private final List<Runnable> commands = new ArrayList<>();

  /// The lost nodes that the cluster has not agreed to replace yet.
  private final Set<Long> unreplaced = new TreeSet<>();

  /// The groups that may have zones. Their zones are cleared in the end, because the checks of a
  /// cluster at rest expect evenly spread replicas, and leaders that do not move.
  private final Set<String> zoned = new TreeSet<>();

  /// The host whose new address the cluster has not confirmed yet.
  private @Nullable Site moving;

  private boolean hasMoved;

  /// The latest list of members and changes that any node has returned. It may be stale.
  private ChangesResponse seen = ChangesResponse.getDefaultInstance();

  /// The host whose empty node was started with the flags of a founding member, and therefore knows
  /// only the other founding members; null if there is none.
  private @Nullable Site asFounder;

  private boolean areFoundersUntouched = true;
  private int openCalls;
  private @Nullable GroupUpload upload;

  /// Whether all of the operator's changes have been seen to finish. From then on, removed nodes
  /// stay switched off.
  private boolean isOver;

  Operator(SimulatedCluster cluster, Draw draw, Habits habits) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.calls = cluster.calls;
    this.draw = draw;
    this.habits = habits;
    this.losses = new DiskLosses(cluster.checker);
    if (habits.autoJoin) {
      cluster.machines.allowAutoJoin();
    }
    offer(0.9, this::add);
    offer(0.8, this::remove);
    offer(0.8, this::switchGroup);
    offer(0.6, this::promote);
    offer(0.3, this::move);
    offer(0.3, this::createGroup);
    offer(0.2, this::deleteGroup);
    offer(0.2, this::restoreGroup);
    offer(habits.losesDisks() ? 0.7 : 0, this::loseDisk);
    var placing = habits.placing;
    if (placing != null) {
      offer(0.9, () -> setReplicas(placing.someReplicas(draw)));
      offer(0.9, this::drain);
      offer(0.6, this::setZones);
    }
    commands.add(this::switchGroup);
  }

  private void offer(double probability, Runnable command) {
    if (draw.chance(probability)) {
      commands.addAll(Collections.nCopies(1 + draw.below(4), command));
    }
  }

  /// Starts the operator. It gives random commands up to the time `until`, and switches hosts on
  /// and off as needed until the run ends.
  void begin(long until) {
    long gap = (long) (draw.magnitude(100, 1_000) * MILLISECOND);
    var timeline = world.timeline();
    timeline.repeat(timeline.now(), until, () -> draw.delay(gap), this::giveCommand);
    timeline.repeat(timeline.now(), Long.MAX_VALUE, () -> draw.delay(SECOND / 3), this::attend);
  }

  /// Waits until all changes have finished and every member reports that, as invariant N5 requires.
  void awaitChanges() {
    long end = world.timeline().now() + REPAIR;
    var unfinished = "";
    do {
      check(
          world.timeline().now() < end, "N5", "a change does not finish: %s; %s", unfinished, this);
      if (openCalls == 0) {
        List.copyOf(zoned).forEach(this::clearZones);
      }
      world.run(SECOND / 2);
      unfinished = isIdle() ? cluster.unfinished() : "the operator is busy";
      // The zones are checked again, because the last command may have set some while the members
      // were asked.
    } while (!unfinished.isEmpty() || !zoned.isEmpty());
    isOver = true;
    cluster.sites(Use.RETIRED).forEach(site -> site.host.switchOff());
  }

  /// Gives a random command, unless the operator's changes have already finished. That can happen
  /// because the last command may be due up to one command interval after the end of the fault
  /// phase.
  private void giveCommand() {
    if (!isOver) {
      draw.pick(commands).run();
    }
  }

  /// Returns whether the operator has no open call and no work left to do on any host.
  private boolean isIdle() {
    return openCalls == 0
        && unreplaced.isEmpty()
        && zoned.isEmpty()
        && moving == null
        && (upload == null || (upload.isOver() && !isRestorePending()))
        && cluster.sites(Use.BROKEN).isEmpty();
  }

  @Override
  public String toString() {
    return "%s open calls, unreplaced %s, moving %s, %s"
        .formatted(
            openCalls,
            unreplaced.stream().map(Long::toHexString).toList(),
            moving,
            cluster.sites());
  }

  private Site anyMember() {
    return draw.pick(cluster.sites(Use.MEMBER));
  }

  /// Schedules `action` for when a call has ended, and records the call in the coverage if it has
  /// succeeded. The action runs after the current event of the node that answered.
  private void whenOver(String what, AdminCall<?> call, Runnable action) {
    openCalls++;
    call.whenOver(() ->
        later(
            0,
            () -> {
              openCalls--;
              if (call.isDone()) {
                world.coverage().record(what);
              }
              action.run();
            }));
  }

  private void later(long typical, Runnable action) {
    world.timeline().in(draw.delay(typical), action);
  }

  // The commands below change the members of the cluster.

  private void add() {
    var spares = cluster.sites(Use.SPARE);
    if (spares.isEmpty()) {
      return;
    }
    var site = draw.pick(spares);
    boolean isLearner = draw.chance(0.3);
    if (habits.autoJoin && !isLearner && draw.chance(0.7)) {
      world.coverage().record("empty node started without a command");
      cluster.startEmpty(site);
      return;
    }
    var call = calls.add(anyMember(), site, isLearner);
    whenOver(
        isLearner ? "learner added" : "voter added",
        call,
        () -> {
          if (call.isDone() && draw.chance(0.8)) {
            later(20 * MILLISECOND, () -> startIfSpare(site));
          }
        });
  }

  private void startIfSpare(Site site) {
    if (site.use == Use.SPARE) {
      cluster.startEmpty(site);
    }
  }

  private void promote() {
    for (var node : seen.getNodesList()) {
      if (node.getIsLearner()) {
        whenOver("learner promoted", calls.promote(anyMember(), node.getId()), () -> {});
      }
    }
  }

  private void remove() {
    var leader = world.leader();
    boolean isLeader = leader != null && draw.chance(0.3);
    long node =
        leader != null && isLeader
            ? leader.nodeId()
            : seen.getNodesCount() > 0 && draw.chance(0.3)
                ? draw.pick(seen.getNodesList()).getId()
                : anyMember().host.nodeId();
    boolean isSmall = habits.placing != null && cluster.members().size() <= FEWEST_FOR_PLACEMENT;
    if (isSmall || isFounderWaiting() || !losses.mayRemove(node)) {
      return;
    }
    areFoundersUntouched = false;
    losses.onRemovalAsked(node);
    cluster.checker.allowRemoval(node);
    var call = calls.remove(anyMember(), node);
    whenOver(
        isLeader ? "leader removed" : "member removed",
        call,
        () -> {
          if (call.isDone()) {
            cluster.onRemoved(node);
          }
        });
  }

  private boolean isFounderWaiting() {
    return asFounder != null && cluster.sites(Use.JOINING).contains(asFounder);
  }

  /// Moves a host to a new address, at most once in a run. If two hosts moved, each might know only
  /// the other's former address.
  private void move() {
    var site = anyMember();
    if (!hasMoved && !isFounderWaiting()) {
      hasMoved = true;
      moving = site;
      areFoundersUntouched = false;
      cluster.beginMove(site);
      update(site, site.host.nodeId());
    }
  }

  private void update(Site site, long node) {
    var call = calls.update(anyMember(), node, site.nextUrl());
    whenOver(
        "address changed",
        call,
        () -> {
          if (call.isUnavailable()) {
            later(SECOND / 5, () -> update(site, node));
            return;
          }
          moving = null;
          if (call.isDone() && site.equals(cluster.siteOf(node))) {
            cluster.advertiseNextUrl(site);
            cluster.endMove(site);
          }
        });
  }

  // The commands below destroy and replace disks.

  private void loseDisk() {
    var site = anyMember();
    long node = site.host.nodeId();
    // A node that has joined and is starting still has the id from its flags, until it has read its
    // real id from the disk. Such a node is skipped.
    if (node == site.idByFlags || site.equals(moving) || !losses.mayLose(node)) {
      return;
    }
    if (draw.chance(0.3) && cluster.damageDisk(site)) {
      world.coverage().record("disk damaged");
    } else {
      world.coverage().record("disk lost");
      cluster.loseDisk(site);
    }
    losses.onLost(node);
    later(SECOND / 2, () -> replaceDisk(site));
    if (!habits.autoJoin || draw.chance(0.3)) {
      unreplaced.add(node);
      later(SECOND / 2, () -> replace(node));
    }
  }

  /// Starts a node with an empty disk in place of a lost one. At most one such node keeps the flags
  /// of a founder, because several empty founders would found a second cluster.
  private void replaceDisk(Site site) {
    var founders = world.founders();
    if (areFoundersUntouched
        && founders.nodes().size() > 1
        && founders.contains(site.host.nodeId())
        && draw.chance(0.7)) {
      world.coverage().record("empty node with the flags of a founder");
      asFounder = site;
      cluster.startEmptyAsFounder(site);
    } else {
      cluster.startEmpty(site);
    }
    areFoundersUntouched = false;
  }

  private void replace(long node) {
    var call = calls.replace(anyMember(), node);
    whenOver(
        "member replaced",
        call,
        () -> {
          if (call.isDone() || !isStaying(node)) {
            unreplaced.remove(node);
          } else {
            later(SECOND / 3, () -> replace(node));
          }
        });
  }

  /// Whether a node is a member of `default`, and the latest list does not show it as leaving.
  private boolean isStaying(long id) {
    return cluster.checker.era(Node.DEFAULT_GROUP).members().stream()
            .anyMatch(each -> each.node() == id)
        && seen.getNodesList().stream()
            .noneMatch(node -> node.getId() == id && node.getStage() == NodeState.Stage.LEAVING);
  }

  // The commands below change groups.

  private void switchGroup() {
    var group = draw.pick(cluster.groups());
    var protocol = draw.pick(Protocols.names());
    boolean hasLeases = habits.leases && protocol.equals("raft") && draw.chance(0.6);
    int voters = cluster.checker.era(cluster.numberOf(group)).voters().size();
    int deciding = habits.quorums && draw.chance(0.6) ? 1 + draw.below(voters) : 0;
    int least = protocol.equals("paxos") ? 1 : voters / 2 + 1;
    var request =
        SwitchGroupRequest.newBuilder()
            .setName(group)
            .setProtocol(protocol)
            .setLeaderLeaseMillis(hasLeases ? (int) draw.between(200, 1_000) : 0)
            .setClockDriftPpm(hasLeases ? Profile.MAX_DRIFT_PPM : 0)
            .setLeaderlessReads(protocol.equals("paxos") && draw.chance(0.3))
            .setDecidingQuorum(deciding)
            .setElectingQuorum(deciding == 0 ? 0 : Math.max(least, voters - deciding + 1));
    if (habits.localReads && cluster.numberOf(group) != Node.DEFAULT_GROUP) {
      request.setLocalReadsMillis(draw.chance(0.25) ? 0 : LocalReading.delayMillis(draw));
    }
    whenOver("group switched", calls.switchGroup(anyMember(), request), () -> {});
  }

  private void createGroup() {
    var protocol = draw.pick(Protocols.names());
    int replicas = habits.placing == null ? 0 : habits.placing.someReplicas(draw);
    whenOver("group created", calls.create(anyMember(), TEMPORARY, protocol, replicas), () -> {});
  }

  private void deleteGroup() {
    cluster.checker.allowDeletions(Node.DEFAULT_GROUP + cluster.groups().size());
    whenOver("group deleted", calls.delete(anyMember(), TEMPORARY, draw.chance(0.3)), () -> {});
  }

  /// Reads the group [#RESTORED] to check that an earlier restore has left it complete, and
  /// restores that group again unless a restore is under way. Some restores are killed before they
  /// finish.
  private void restoreGroup() {
    boolean mustExist = upload != null && upload.isRestored();
    var read = calls.readAll(anyMember(), RESTORED);
    whenOver(
        "restored group read",
        read,
        () ->
            check(
                read.isDone()
                    ? GroupUpload.isComplete(read.response())
                    : !mustExist || !read.error().contains("there is no group"),
                "N6",
                "a restored group is incomplete or missing: %s",
                read));
    if (upload == null || upload.isOver()) {
      cluster.checker.allowDeletions(Node.DEFAULT_GROUP + cluster.groups().size());
      int steps = draw.chance(0.8) ? GroupUpload.STEPS : 1 + draw.below(GroupUpload.STEPS - 1);
      upload = new GroupUpload(cluster, RESTORED, this::anyMember, steps);
      upload.begin(draw.pick(Protocols.names()));
    }
  }

  private boolean isRestorePending() {
    return cluster.stores(GroupEntry.DEFAULT).stream()
        .anyMatch(store -> !store.groups().restores().pending().isEmpty());
  }

  // The commands below change the placement of replicas.

  private void setReplicas(int replicas) {
    var group = draw.pick(cluster.groups());
    whenOver("replicas changed", calls.setReplicas(anyMember(), group, replicas), () -> {});
  }

  private void setZones() {
    var group = draw.pick(cluster.groups());
    var all = world.hosts().stream().map(cluster::zoneOf).distinct().toList();
    var ofVoters = all.stream().filter(_ -> draw.chance(0.5)).toList();
    var ofLearners = all.stream().filter(zone -> !ofVoters.contains(zone) && draw.chance(0.5));
    var settings =
        GroupSettings.newBuilder()
            .setLeaderZone(draw.chance(0.5) ? "" : draw.pick(ofVoters.isEmpty() ? all : ofVoters));
    if (!group.equals(GroupEntry.DEFAULT)) {
      settings
          .setZones(ZoneNames.newBuilder().addAllNames(ofVoters))
          .setLearnerZones(ZoneNames.newBuilder().addAllNames(ofLearners.toList()));
    }
    zoned.add(group);
    whenOver("zones changed", calls.configure(anyMember(), group, settings), () -> {});
  }

  private void clearZones(String group) {
    var none = ZoneNames.getDefaultInstance();
    var settings = GroupSettings.newBuilder().setLeaderZone("");
    if (!group.equals(GroupEntry.DEFAULT)) {
      settings.setZones(none).setLearnerZones(none);
    }
    var call = calls.configure(anyMember(), group, settings);
    zoned.remove(group);
    whenOver(
        "zones cleared",
        call,
        () -> {
          if (!call.isDone()) {
            zoned.add(group);
          }
        });
  }

  private void drain() {
    var drained = seen.getNodesList().stream().filter(NodeState::getIsDrained).toList();
    if (!drained.isEmpty() && draw.chance(0.5)) {
      whenOver("drain undone", calls.undrain(anyMember(), draw.pick(drained).getId()), () -> {});
    } else {
      whenOver("node drained", calls.drain(anyMember(), anyMember().host.nodeId()), () -> {});
    }
  }

  // The methods below switch hosts on and off.

  /// Asks a random member for the list of members and changes, and starts the nodes that the
  /// cluster is waiting for.
  private void attend() {
    for (var site : cluster.sites(Use.RETIRED)) {
      if (!isOver && draw.chance(0.1)) {
        world.coverage().record("removed node started again");
        site.host.switchOn();
      } else if (draw.chance(0.4)) {
        site.host.switchOff();
        site.use = Use.SPARE;
      }
    }
    var call = calls.changes(anyMember());
    call.whenOver(() -> {
      if (call.isDone()) {
        later(0, () -> onList(call.response()));
      }
    });
  }

  private void onList(ChangesResponse list) {
    seen = list;
    for (var node : list.getNodesList()) {
      if (node.getStage() == NodeState.Stage.ADDED) {
        startIfSpare(cluster.siteAt(node.getPeerUrls(0)));
      }
    }
  }
}

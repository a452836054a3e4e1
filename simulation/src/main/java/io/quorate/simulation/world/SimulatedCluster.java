package io.quorate.simulation.world;

import static io.quorate.simulation.checks.ViolationException.check;
import static java.util.Objects.requireNonNull;

import io.quorate.api.RangeResponse;
import io.quorate.api.quorate.ChangesResponse;
import io.quorate.api.quorate.NodeState;
import io.quorate.base.FeatureLevel;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.Fitness;
import io.quorate.node.Group;
import io.quorate.node.Node;
import io.quorate.node.peers.Members;
import io.quorate.services.placement.PlacerTask;
import io.quorate.simulation.checks.ViolationException;
import io.quorate.simulation.era.ClusterChecker;
import io.quorate.store.KvStore;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A simulated cluster of complete nodes: its founders, spare hosts and groups, and what an
/// operator can do to the hosts. The invariants are checked for all groups in all eras.
public final class SimulatedCluster {
  /// The groups with which a cluster starts if its run has transactions, users or changes of
  /// members.
  public static final List<String> GROUPS = List.of(GroupEntry.DEFAULT, "a", "b");

  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;

  private static final int ZONES = 3;

  public final SimulatedStores machines;
  public final ClusterChecker checker = new ClusterChecker();
  public final World world;

  /// A caller without credentials.
  public final Caller caller;

  /// A caller with the certificate of `root`, whose calls also work when authentication is on.
  public final Caller root;

  public final AdminCalls calls;
  private final List<Site> sites = new ArrayList<>();
  private final List<String> groups = new ArrayList<>(List.of(GroupEntry.DEFAULT));
  private boolean isPlacing;

  /// Creates a cluster without starting its nodes.
  ///
  /// @param spares the number of spare hosts, in addition to the founders
  public SimulatedCluster(
      long seed, World.Settings settings, SimulatedStores machines, int spares, Trace trace) {
    this.machines = machines;
    world = new World(seed, settings, machines, checker, trace);
    caller = new Caller(machines);
    root = caller.asRoot();
    calls = new AdminCalls(world, root);
    for (int number = 1; number <= settings.nodes(); number++) {
      long id = world.founders().named("n" + number).id();
      var host = world.hosts().stream().filter(each -> each.id() == id).findFirst().orElseThrow();
      sites.add(new Site(host, number, Site.Use.MEMBER));
    }
    for (int number = settings.nodes() + 1; number <= settings.nodes() + spares; number++) {
      var site = new Site(world.addHost(number), number, Site.Use.SPARE);
      world.network().listen(site.url(), site.host);
      sites.add(site);
    }
    world.whenRemoved(host -> onRemoved(host.nodeId()));
    checker.expectRejoinsOnlyOf(node ->
        world.hosts().stream().anyMatch(host -> host.nodeId() == node && host.disk().wasCrowded()));
  }

  /// Puts the hosts into three zones, for a cluster that uses placement. Its checks then expect
  /// each group only on the nodes that the rules of placement give it.
  ///
  /// @param deadAfter nanoseconds after which the replicas of a node that is down are replaced
  public void useZones(long deadAfter) {
    isPlacing = true;
    checker.expectDeadNodesOnlyIf(() -> world.timeline().now() > deadAfter / 2);
    machines.placeWith(host -> new PlacerTask.Settings(zoneOf(host), deadAfter));
  }

  public String zoneOf(SimulatedHost host) {
    return "zone" + world.hosts().indexOf(host) % ZONES;
  }

  /// The numbers of the hosts in each zone, as [World#host] takes them.
  public List<List<Integer>> hostsByZone() {
    var zones = new TreeMap<String, List<Integer>>();
    for (int number = 0; number < world.hosts().size(); number++) {
      zones.computeIfAbsent(zoneOf(world.host(number)), _ -> new ArrayList<>()).add(number);
    }
    return List.copyOf(zones.values());
  }

  /// Starts the founders, and creates the groups other than `default`.
  ///
  /// @param protocols the protocol of each group, by the group's name
  public void found(SequencedMap<String, String> protocols) {
    found(protocols, new TreeMap<>());
  }

  /// Starts the founders, and creates the groups other than `default`, some of them with placement.
  ///
  /// @param replicas the number of replicas of each placed group, by the group's name
  public void found(SequencedMap<String, String> protocols, Map<String, Integer> replicas) {
    world.startAll();
    if (protocols.size() > 1) {
      check(
          world.runUntil(this::takesWrites, SECOND / 10, 10 * SECOND),
          "C16",
          "a new cluster does not raise its feature level");
      createGroups(protocols, replicas);
    }
  }

  private boolean takesWrites() {
    return world.leader() != null
        && stores(GroupEntry.DEFAULT).stream()
            .allMatch(store -> store.featureLevel() >= FeatureLevel.UNDERSTOOD);
  }

  public void createGroups(SequencedMap<String, String> protocols) {
    createGroups(protocols, new TreeMap<>());
  }

  private void createGroups(SequencedMap<String, String> protocols, Map<String, Integer> replicas) {
    protocols.forEach((name, protocol) -> {
      if (!groups.contains(name)) {
        calls.await(calls.create(sites.getFirst(), name, protocol, replicas.getOrDefault(name, 0)));
        groups.add(name);
      }
    });
    world.run(SECOND);
  }

  /// The permanent groups, in the order of their numbers.
  public List<String> groups() {
    return List.copyOf(groups);
  }

  public int numberOf(String group) {
    return Node.DEFAULT_GROUP + groups.indexOf(group);
  }

  /// The hosts of the members, without those whose data are lost.
  public List<SimulatedHost> members() {
    return sites(Site.Use.MEMBER).stream()
        .map(site -> site.host)
        .filter(host -> !host.isLost())
        .toList();
  }

  /// Returns all sites: first those of the founders, then those of the spare hosts.
  public List<Site> sites() {
    for (var site : sites) {
      // A joining site counts as a member as soon as its node has got an id from the cluster.
      // Waiting for the node to report that it has joined would not work, because it may crash
      // before that.
      var node = site.host.node();
      if (site.use == Site.Use.JOINING && node != null && node.id() != site.idByFlags) {
        site.use = Site.Use.MEMBER;
      }
    }
    return sites;
  }

  public List<Site> sites(Site.Use use) {
    return sites().stream().filter(site -> site.use == use).toList();
  }

  /// The site of a member; null if no node runs with this id.
  public @Nullable Site siteOf(long node) {
    return sites(Site.Use.MEMBER).stream()
        .filter(site -> site.host.nodeId() == node)
        .findFirst()
        .orElse(null);
  }

  public Site siteAt(String url) {
    return sites().stream().filter(site -> site.owns(url)).findFirst().orElseThrow();
  }

  // The methods below are what an operator can do to the hosts.

  /// Starts an empty node with `--initial-cluster-state existing`. Its flags name all hosts.
  public void startEmpty(Site site) {
    var urls = new TreeMap<String, List<String>>();
    for (var each : sites) {
      urls.put(each.name, each == site ? List.of(site.url()) : List.of(each.url(), each.nextUrl()));
    }
    var members = Members.of(World.TOKEN, urls);
    startEmpty(site, new World.Flags(members.named(site.name).id(), members, true));
  }

  /// Starts an empty node with the same flags that the founder on this site had.
  public void startEmptyAsFounder(Site site) {
    startEmpty(site, new World.Flags(site.host.id(), world.founders(), false));
  }

  public void startEmpty(Site site, World.Flags flags) {
    world.trace().line(() -> "the operator starts an empty node on " + site);
    site.host.switchOff();
    site.host.renew();
    site.use = Site.Use.JOINING;
    site.idByFlags = flags.self();
    world.setFlags(site.host, flags);
    site.host.switchOn();
  }

  /// Destroys the disk of a member, and leaves its host switched off.
  public void loseDisk(Site site) {
    world.trace().line(() -> "the disk of %s is lost".formatted(site));
    site.host.switchOff();
    site.host.wipe();
    site.use = Site.Use.BROKEN;
  }

  /// Damages the journal of a member, and restarts its node.
  ///
  /// @return false if the journal has no frame that can be damaged
  public boolean damageDisk(Site site) {
    if (!site.host.rot()) {
      return false;
    }
    world.trace().line(() -> "the disk of %s is damaged".formatted(site));
    site.use = Site.Use.BROKEN;
    site.host.crash(SimulatedDisk.Loss.NOTHING);
    site.host.start();
    return true;
  }

  /// Handles the cluster's confirmation that a node is removed, by switching its host off at once.
  public void onRemoved(long node) {
    checker.onRemoved(node);
    for (var site : sites()) {
      if (site.host.nodeId() == node && node != site.idByFlags && isInUse(site)) {
        site.host.switchOff();
        site.use = Site.Use.RETIRED;
      }
    }
  }

  private static boolean isInUse(Site site) {
    return site.use == Site.Use.MEMBER || site.use == Site.Use.JOINING;
  }

  /// Begins to move a host to a new address: the host now listens at its next address too.
  public void beginMove(Site site) {
    world.network().listen(site.nextUrl(), site.host);
  }

  /// Changes the flags of a host so that it advertises its next address from its next start on. The
  /// node and cluster ids stay the same, because a real server keeps them in its data directory.
  public void advertiseNextUrl(Site site) {
    var flags = world.flagsOf(site.host);
    var nodes = new TreeMap<Long, Members.Member>(Long::compareUnsigned);
    nodes.putAll(flags.members().nodes());
    nodes.put(flags.self(), new Members.Member(flags.self(), site.name, List.of(site.nextUrl())));
    var members = new Members(flags.members().cluster(), nodes);
    world.setFlags(site.host, new World.Flags(flags.self(), members, flags.start()));
  }

  /// Finishes the move of a host to a new address: releases the old address, and restarts the node.
  public void endMove(Site site) {
    world.trace().line(() -> "%s moves to %s".formatted(site, site.nextUrl()));
    world.network().stopListening(site.url());
    site.move();
    site.host.crash(SimulatedDisk.Loss.NOTHING);
    site.host.start();
  }

  // The methods below inspect and check the cluster at the end of a run.

  /// Asks each member for the changes under way, and compares the members that it lists with those
  /// of the groups' newest eras. If no change is left, it switches off the nodes that are removed
  /// but have not heard of it.
  ///
  /// @return what is unfinished; empty if nothing is
  public String unfinished() {
    var members = nodesOf(checker.era(Node.DEFAULT_GROUP).members());
    for (long member : members) {
      var site = siteOf(member);
      if (site == null) {
        return "no node runs as %x".formatted(member);
      }
      var call = calls.changes(site);
      world.runUntil(call::isOver, MILLISECOND, 2 * SECOND);
      if (!call.isDone() || !isSettled(call.response(), members)) {
        return "%s answers %s".formatted(site, call.isDone() ? call.response() : call);
      }
      var flaw = isPlacing ? new PlacementRules(this, call.response()).firstFlaw() : "";
      if (!flaw.isEmpty()) {
        return "%s, as %s answers %s".formatted(flaw, site, call.response());
      }
    }
    for (var site : sites()) {
      long node = site.host.nodeId();
      if (site.use == Site.Use.MEMBER && !members.contains(node)) {
        if (!checker.isReleased(node)) {
          return "%s has joined as %x, which is no member".formatted(site, node);
        }
        world.coverage().record("removed node has not heard of it");
        onRemoved(node);
      }
    }
    return "";
  }

  /// Whether the cluster's list of members shows no change under way, and each node has its listed
  /// role (voter or learner) in every group. With placement, [PlacementRules] checks the roles
  /// instead.
  private boolean isSettled(ChangesResponse changes, Set<Long> members) {
    var listed = new TreeSet<Long>();
    var voters = new TreeSet<Long>();
    for (var node : changes.getNodesList()) {
      if (node.getStage() != NodeState.Stage.MEMBER) {
        return false;
      }
      listed.add(node.getId());
      if (!node.getIsLearner()) {
        voters.add(node.getId());
      }
    }
    return changes.getGroupsCount() == 0
        && listed.equals(members)
        && (isPlacing
            || groups.stream()
                .map(group -> checker.era(numberOf(group)))
                .allMatch(era ->
                    nodesOf(era.voters()).equals(voters) && nodesOf(era.members()).equals(listed)));
  }

  static Set<Long> nodesOf(List<ReplicaId> ids) {
    return ids.stream().map(ReplicaId::node).collect(Collectors.toCollection(TreeSet::new));
  }

  public boolean hasBegunEverywhere() {
    return groups.stream()
        .map(this::numberOf)
        .allMatch(group -> holders(group).stream().allMatch(host -> World.hasBegun(host, group)));
  }

  /// The members that should have a replica of a group.
  private List<SimulatedHost> holders(int group) {
    boolean isEverywhere = !isPlacing || group == Node.DEFAULT_GROUP;
    return members().stream()
        .filter(host -> isEverywhere || checker.isMember(group, host.nodeId()))
        .toList();
  }

  /// The numbers of the groups that any running member has.
  private Set<Integer> openGroups() {
    return members().stream()
        .flatMap(host -> Stream.ofNullable(host.node()))
        .flatMap(node -> node.groups().stream())
        .map(Group::number)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Whether each member has replicas of exactly the groups that it should have, and all replicas
  /// of each group have applied the same entries.
  public boolean isCaughtUp() {
    if (!isPlacing) {
      return world.areCaughtUp(members());
    }
    return members().stream().allMatch(host -> host.isUp() && !machines.hasPendingDeletes(host))
        && openGroups().stream().allMatch(this::isCaughtUp);
  }

  private boolean isCaughtUp(int group) {
    var having = members().stream().filter(host -> World.progressOf(host).containsKey(group));
    var holders = holders(group);
    return having.toList().equals(holders)
        && holders.stream().map(host -> World.progressOf(host).get(group)).distinct().count() == 1;
  }

  /// Returns whether no member refuses calls. A member that was cut off may have all entries, and
  /// still refuse calls because it has no leader yet.
  public boolean isFit() {
    return members().stream()
        .map(SimulatedHost::node)
        .allMatch(node ->
            node != null
                && node.groups().stream().allMatch(group -> group.fitness() == Fitness.FIT));
  }

  /// Returns whether each group would still have a quorum if any one member failed.
  public boolean hasSpareNode() {
    var intact = members().stream().map(SimulatedHost::nodeId).toList();
    return (isPlacing ? members() : List.of(serving().host))
        .stream()
            .flatMap(host -> requireNonNull(host.node()).groups().stream())
            .map(group -> group.replica().era())
            .allMatch(era -> {
              int majority = era.voters().size() / 2 + 1;
              int chosen = Math.max(era.options().electing(), era.options().deciding());
              return nodesOf(era.voters()).stream().filter(intact::contains).count()
                  > Math.max(majority, chosen);
            });
  }

  /// Checks that all members are running, and reach the same state in each group (C16).
  public void checkEqual() {
    for (var host : members()) {
      check(host.isUp(), "C16", "node %s is down at the end: %s", host, host.failure());
    }
    check(
        world.runUntil(this::isCaughtUp, 10 * MILLISECOND, 10 * SECOND),
        "C16",
        "the members do not reach the same entries");
    for (int group : openGroups()) {
      var digests = holders(group).stream().map(host -> machines.of(host, group).digest());
      check(digests.distinct().count() == 1, "C16", "the final states of group %d differ", group);
    }
  }

  /// Runs the world for the given time, and checks that no group begins a further era (N8).
  public void checkAtRest(long nanos) {
    var before = openGroups().stream().map(checker::era).toList();
    world.run(nanos);
    var after = openGroups().stream().map(checker::era).toList();
    check(
        before.equals(after), "N8", "replicas move without a cause, from %s to %s", before, after);
  }

  /// The stores of a group on all members that have opened it.
  public List<KvStore> stores(String group) {
    return holders(numberOf(group)).stream()
        .flatMap(host -> Stream.ofNullable(machines.all(host).get(numberOf(group))))
        .toList();
  }

  /// All keys of these groups, by their names.
  public Map<String, RangeResponse> content(List<String> names) {
    var content = new TreeMap<String, RangeResponse>();
    names.forEach(group -> content.put(group, calls.await(calls.readAll(serving(), group))));
    return content;
  }

  /// Returns a member that serves clients. A member that has just joined may not serve them yet.
  public Site serving() {
    return sites(Site.Use.MEMBER).stream()
        .filter(site -> !site.host.isLost() && isServing(site.host.node()))
        .findFirst()
        .orElseThrow(() -> new ViolationException("C16", "no member serves clients"));
  }

  private static boolean isServing(@Nullable Node<?> node) {
    return node != null && node.outOfService() == null;
  }
}

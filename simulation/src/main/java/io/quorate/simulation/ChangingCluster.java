package io.quorate.simulation;

import static io.quorate.simulation.watch.ViolationException.check;
import static java.util.Objects.requireNonNull;

import io.quorate.api.RangeResponse;
import io.quorate.api.quorate.ChangesResponse;
import io.quorate.api.quorate.NodeState;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.Node;
import io.quorate.node.Protocols;
import io.quorate.node.peers.Members;
import io.quorate.simulation.era.ClusterWatch;
import io.quorate.store.KvStore;
import io.quorate.store.command.GroupEntry;
import io.quorate.store.request.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A cluster whose members can change: its founders, spare hosts, and what an operator can do to
/// the machines. All groups are checked in all eras.
final class ChangingCluster {
  /// The groups that every such cluster has, in the order of their numbers.
  static final List<String> GROUPS = List.of(GroupEntry.DEFAULT, "a", "b");

  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;

  final KvMachines machines = new KvMachines();
  final ClusterWatch watch = new ClusterWatch(era -> Watches.of(Protocols.named(era.protocol())));
  final World<Outcome> world;

  /// Calls any group.
  final Caller caller = new Caller((host, node) -> machines.started(host));

  final AdminCalls calls;
  private final List<Site> sites = new ArrayList<>();

  /// @param spares the number of hosts beside the founders
  /// @param autoJoin the value of `--auto-join` on all nodes
  ChangingCluster(long seed, World.Settings settings, int spares, boolean autoJoin, Trace trace) {
    machines.serveFromStart(autoJoin);
    world = new World<>(seed, settings, machines, watch, trace);
    calls = new AdminCalls(world, caller);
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
  }

  /// Starts the founders, and creates the groups beside `default`.
  ///
  /// @param protocols those of the other groups
  void found(List<String> protocols) {
    world.startAll();
    world.run(3 * SECOND / 2);
    createGroups(protocols);
  }

  void createGroups(List<String> protocols) {
    for (int i = 1; i < GROUPS.size(); i++) {
      calls.await(calls.create(sites.getFirst(), GROUPS.get(i), protocols.get(i - 1)));
    }
    world.run(SECOND);
  }

  /// The founders, then the spare hosts.
  List<Site> sites() {
    for (var site : sites) {
      // A node that has joined may have crashed before it could report it.
      var node = site.host.node();
      if (site.use == Site.Use.JOINING && node != null && node.id() != site.idByFlags) {
        site.use = Site.Use.MEMBER;
      }
    }
    return sites;
  }

  List<Site> sites(Site.Use use) {
    return sites().stream().filter(site -> site.use == use).toList();
  }

  /// The site of a member; null if no node runs with this id.
  @Nullable Site siteOf(long node) {
    return sites(Site.Use.MEMBER).stream()
        .filter(site -> site.host.nodeId() == node)
        .findFirst()
        .orElse(null);
  }

  Site siteAt(String url) {
    return sites().stream().filter(site -> site.owns(url)).findFirst().orElseThrow();
  }

  // The machines

  /// Starts an empty node with `--initial-cluster-state existing`. Its flags name all hosts.
  void startEmpty(Site site) {
    var urls = new TreeMap<String, List<String>>();
    for (var each : sites) {
      urls.put(each.name, each == site ? List.of(site.url()) : List.of(each.url(), each.nextUrl()));
    }
    var members = Members.of(World.TOKEN, urls);
    startEmpty(site, new World.Flags(members.named(site.name).id(), members, true));
  }

  /// Starts an empty node with the flags of its founder.
  void startEmptyAsFounder(Site site) {
    startEmpty(site, new World.Flags(site.host.id(), world.founders(), false));
  }

  void startEmpty(Site site, World.Flags flags) {
    world.trace().line(() -> "the operator starts an empty node on " + site);
    site.host.switchOff();
    site.host.renew();
    site.use = Site.Use.JOINING;
    site.idByFlags = flags.self();
    world.setFlags(site.host, flags);
    site.host.switchOn();
  }

  /// The disk of a member is lost, and its host stays off.
  void loseDisk(Site site) {
    world.trace().line(() -> "the disk of %s is lost".formatted(site));
    site.host.switchOff();
    site.host.wipe();
    site.use = Site.Use.BROKEN;
  }

  /// The journal of a member is damaged, and its node starts again.
  ///
  /// @return false if it has no frame that can be damaged
  boolean damageDisk(Site site) {
    if (!site.host.rot()) {
      return false;
    }
    world.trace().line(() -> "the disk of %s is damaged".formatted(site));
    site.use = Site.Use.BROKEN;
    site.host.crash(SimulatedDisk.Loss.NOTHING);
    site.host.start();
    return true;
  }

  /// The cluster says that a node is removed. Its host is switched off at once.
  void onRemoved(long node) {
    watch.onRemoved(node);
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

  /// A host also listens at its next address.
  void beginMove(Site site) {
    world.network().listen(site.nextUrl(), site.host);
  }

  /// The flags of a host name its next address from its next start on. The ids stay, as the data
  /// directory of a server keeps them.
  void advertiseNextUrl(Site site) {
    var flags = world.flagsOf(site.host);
    var nodes = new TreeMap<Long, Members.Member>(Long::compareUnsigned);
    nodes.putAll(flags.members().nodes());
    nodes.put(flags.self(), new Members.Member(flags.self(), site.name, List.of(site.nextUrl())));
    var members = new Members(flags.members().cluster(), nodes);
    world.setFlags(site.host, new World.Flags(flags.self(), members, flags.start()));
  }

  /// A host releases its address, and restarts its node.
  void endMove(Site site) {
    world.trace().line(() -> "%s moves to %s".formatted(site, site.nextUrl()));
    world.network().stopListening(site.url());
    site.move();
    site.host.crash(SimulatedDisk.Loss.NOTHING);
    site.host.start();
  }

  // The end

  /// Asks each member for the changes under way, and compares the answers with the eras. If there
  /// is none, it switches off the nodes that are removed and have not heard of it.
  ///
  /// @return what is unfinished; empty if nothing is
  String unfinished() {
    var members = nodesOf(watch.era(Node.DEFAULT_GROUP).members());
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
    }
    for (var site : sites()) {
      long node = site.host.nodeId();
      if (site.use == Site.Use.MEMBER && !members.contains(node)) {
        if (!watch.isReleased(node)) {
          return "%s has joined as %x, which is no member".formatted(site, node);
        }
        world.coverage().record("removed node has not heard of it");
        onRemoved(node);
      }
    }
    return "";
  }

  /// Whether a list shows no change, and each group has given each node its listed role.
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
        && IntStream.rangeClosed(Node.DEFAULT_GROUP, GROUPS.size())
            .mapToObj(watch::era)
            .allMatch(era ->
                nodesOf(era.voters()).equals(voters) && nodesOf(era.members()).equals(listed));
  }

  private static Set<Long> nodesOf(List<ReplicaId> ids) {
    return ids.stream().map(ReplicaId::node).collect(Collectors.toCollection(TreeSet::new));
  }

  /// Whether all members have the same groups, and have applied the same entries of each.
  boolean isCaughtUp() {
    var members = sites(Site.Use.MEMBER);
    return members.stream().map(ChangingCluster::progressOf).distinct().count() == 1
        && members.stream().noneMatch(site -> machines.hasPendingDeletes(site.host));
  }

  private static Map<Integer, Long> progressOf(Site site) {
    var applied = new TreeMap<Integer, Long>();
    var node = site.host.node();
    if (node != null) {
      node.groups().forEach(group -> applied.put(group.number(), group.replica().applied()));
    }
    return applied;
  }

  /// C16: all members reach the same state in each group.
  void checkEqual() {
    check(
        world.runUntil(this::isCaughtUp, 10 * MILLISECOND, 10 * SECOND),
        "C16",
        "the members do not reach the same entries");
    for (var site : sites(Site.Use.MEMBER)) {
      for (var group : progressOf(site).entrySet()) {
        var store = requireNonNull(machines.all(site.host).get(group.getKey()));
        watch
            .ofGroup(group.getKey())
            .onApplied(site.host.nodeId(), group.getValue(), store.digest());
      }
    }
  }

  /// The stores of the groups that last, on all members.
  List<KvStore> stores() {
    var stores = new ArrayList<KvStore>();
    for (var site : sites(Site.Use.MEMBER)) {
      machines
          .all(site.host)
          .forEach((number, store) -> {
            if (number <= GROUPS.size()) {
              stores.add(store);
            }
          });
    }
    return stores;
  }

  /// All keys of a group. A node that has just joined does not serve yet, so another one is asked.
  RangeResponse content(String group) {
    var serving = sites(Site.Use.MEMBER).stream().filter(ChangingCluster::isServing).toList();
    check(!serving.isEmpty(), "C16", "no member serves clients");
    return calls.await(calls.readAll(serving.getFirst(), group));
  }

  private static boolean isServing(Site site) {
    var node = site.host.node();
    return node != null && node.outOfService() == null;
  }
}

package io.quorate.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.MemberRemoveResponse;
import io.quorate.api.quorate.SwitchGroupRequest;
import io.quorate.base.Bytes;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.raft.Raft;
import io.quorate.node.CallFailure;
import io.quorate.node.Callback;
import io.quorate.node.Group;
import io.quorate.node.Node;
import io.quorate.node.Protocols;
import io.quorate.simulation.world.AdminCall;
import io.quorate.simulation.world.AdminCalls;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedStores;
import io.quorate.simulation.world.Site;
import io.quorate.simulation.world.Trace;
import io.quorate.simulation.world.World;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.directory.PlanChange;
import io.quorate.store.etcd.request.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A cluster with three groups and all checks, whose changes a test controls.
final class ChangeScenario {
  static final long MILLISECOND = 1_000_000;
  static final long SECOND = 1_000 * MILLISECOND;

  // The numbers of the groups beside `default`.
  static final int GROUP_A = 2;
  static final int GROUP_B = 3;

  final SimulatedCluster cluster;
  final World world;
  final AdminCalls calls;

  /// The acknowledged keys of each group.
  private final Map<String, List<String>> written = new TreeMap<>();

  private int writes;

  /// A cluster whose nodes have not started. It has two spare hosts.
  ChangeScenario(int nodes, Protocol protocol) {
    cluster =
        new SimulatedCluster(
            1, World.Settings.of(nodes, protocol), new SimulatedStores(), 2, Trace.NONE);
    world = cluster.world;
    calls = cluster.calls;
    SimulatedCluster.GROUPS.forEach(group -> written.put(group, new ArrayList<>()));
  }

  /// A running cluster with a key in each group. The groups have different protocols.
  static ChangeScenario of(int nodes, Protocol protocol) {
    var scenario = new ChangeScenario(nodes, protocol);
    scenario.cluster.found(groups(protocol));
    scenario.write(scenario.site(1));
    scenario.world.run(5 * SECOND); // until the cluster counts as healthy
    return scenario;
  }

  /// A cluster at rest whose groups `a` and `b` are placed, in three zones.
  static ChangeScenario placed(int nodes, int replicas, long deadAfter) {
    var scenario = new ChangeScenario(nodes, Raft.PROTOCOL);
    scenario.cluster.useZones(deadAfter);
    scenario.cluster.found(groups(Raft.PROTOCOL), Map.of("a", replicas, "b", replicas));
    scenario.write(scenario.site(1));
    scenario.world.run(5 * SECOND); // until the cluster counts as healthy
    scenario.settle();
    return scenario;
  }

  /// The groups of a cluster whose `default` has this protocol, each with another one.
  static SequencedMap<String, String> groups(Protocol protocol) {
    var others = Protocols.names().stream().filter(name -> !name.equals(protocol.name())).toList();
    var groups = new LinkedHashMap<String, String>();
    groups.put(GroupEntry.DEFAULT, protocol.name());
    groups.put("a", others.getFirst());
    groups.put("b", others.getLast());
    return groups;
  }

  /// @param number from 1
  Site site(int number) {
    return cluster.sites().get(number - 1);
  }

  long id(int number) {
    return site(number).host.nodeId();
  }

  /// The replica of a group at a site; null if the node has none.
  @Nullable Group<Outcome> find(Site site, int number) {
    var groups = Scenario.nodeOf(site.host).groups();
    return groups.stream().filter(each -> each.number() == number).findFirst().orElse(null);
  }

  Group<Outcome> group(Site site, int number) {
    return requireNonNull(find(site, number));
  }

  /// The nodes that vote in the newest era of a group.
  List<Long> voters(int group) {
    return cluster.checker.era(group).voters().stream().map(ReplicaId::node).toList();
  }

  /// The sites of those nodes.
  List<Site> with(int group) {
    return voters(group).stream().map(node -> requireNonNull(cluster.siteOf(node))).toList();
  }

  /// The members without a vote in a group.
  List<Site> without(int group) {
    return cluster.sites(Site.Use.MEMBER).stream()
        .filter(site -> !with(group).contains(site))
        .toList();
  }

  /// A voter that leads neither its group nor `default`.
  Site followerOf(int group) {
    return with(group).stream()
        .filter(
            site -> !site.host.equals(world.leaderOf(group)) && !site.host.equals(world.leader()))
        .findFirst()
        .orElseThrow();
  }

  /// Puts values of 20 kB.
  void fill(Site at, String group, int values) {
    for (int i = 0; i < values; i++) {
      calls.await(calls.put(at, group, "large" + writes++, "x".repeat(20_000)));
    }
  }

  /// Runs the world until a call has ended.
  ///
  /// @return its error; empty if it has succeeded
  String errorOf(AdminCall<?> call) {
    until("the call ends", call::isOver);
    return call.error();
  }

  /// Runs the world up to the event after which a condition holds.
  void until(String what, BooleanSupplier isSo) {
    long end = world.timeline().now() + 40 * SECOND;
    while (!isSo.getAsBoolean() && world.timeline().step(end)) {
      // Each event runs its own checks.
    }
    assertThat(isSo.getAsBoolean()).as(() -> what + world.describe()).isTrue();
  }

  /// A withheld replica takes no part in its group until its node restarts. The node stays
  /// connected.
  void withhold(Site site, int number) {
    site.host.onLoop(() -> group(site, number).replica().withhold(true));
  }

  void restart(Site site) {
    site.host.crash(SimulatedDisk.Loss.NOTHING);
    site.host.start();
  }

  /// Makes a site the leader of a group, and keeps the leaders of all groups where they are.
  void lead(Site site, int number) {
    site.host.onLoop(() -> Scenario.nodeOf(site.host).keepLeaders(600 * SECOND));
    for (int attempt = 0; attempt < 10 && !group(site, number).isLeader(); attempt++) {
      for (var each : cluster.sites(Site.Use.MEMBER)) {
        if (each.host.isUp()) {
          each.host.onLoop(
              () -> group(each, number).transferTo(group(site, number).replica().id()));
        }
      }
      world.run(SECOND / 2);
    }
    assertThat(group(site, number).isLeader()).as("%s leads group %s", site, number).isTrue();
  }

  /// Cuts the link from one site to another.
  ///
  /// @return mends it
  Runnable cut(Site from, Site to) {
    return world.network().cut(from.host.id(), to.host.id());
  }

  /// Starts an empty node for an added member, and waits until it has its id.
  void join(Site site) {
    cluster.startEmpty(site);
    until(site + " joins", () -> cluster.sites(Site.Use.MEMBER).contains(site));
  }

  /// Removes a member, and switches its host off.
  void remove(Site at, Site removed) {
    long node = removed.host.nodeId();
    calls.await(beginRemoval(at, removed));
    cluster.onRemoved(node);
  }

  AdminCall<MemberRemoveResponse> beginRemoval(Site at, Site removed) {
    cluster.checker.allowRemoval(removed.host.nodeId());
    return calls.remove(at, removed.host.nodeId());
  }

  /// Marks a member as leaving, without the checks of the call.
  void planRemoval(Site at, Site removed) {
    cluster.checker.allowRemoval(removed.host.nodeId());
    var removal = new PlanChange.Remove(removed.host.nodeId()).command();
    assertThat(propose(at, Node.DEFAULT_GROUP, removal)).isInstanceOf(Outcome.Done.class);
  }

  /// Proposes a command as a node does whose checks saw an earlier state.
  Outcome propose(Site at, int group, Bytes command) {
    var outcomes = new ArrayList<Outcome>();
    var callback =
        new Callback<Outcome>() {
          @Override
          public void onResult(Outcome outcome) {
            outcomes.add(outcome);
          }

          @Override
          public void onFailure(CallFailure why) {}
        };
    at.host.onLoop(() -> group(at, group).propose(command, callback));
    until("the command is applied", () -> !outcomes.isEmpty());
    return outcomes.getFirst();
  }

  static SwitchGroupRequest.Builder switching(String group, String protocol) {
    return SwitchGroupRequest.newBuilder().setName(group).setProtocol(protocol);
  }

  /// Puts a new key without waiting for the answer.
  AdminCall<?> put(Site at, String group) {
    var key = "key" + writes++;
    var call = calls.put(at, group, key, "");
    call.whenOver(() -> {
      if (call.isDone()) {
        requireNonNull(written.get(group)).add(key);
      }
    });
    return call;
  }

  /// Puts a new key in each group, which must succeed.
  void write(Site at) {
    SimulatedCluster.GROUPS.forEach(group -> calls.await(put(at, group)));
  }

  List<String> keys(Site at, String group) {
    var found = calls.await(calls.readAll(at, group)).getKvsList();
    return found.stream().map(kv -> kv.getKey().toStringUtf8()).toList();
  }

  /// Waits until all changes have finished.
  void settle() {
    world.runUntil(() -> cluster.unfinished().isEmpty(), SECOND / 2, 40 * SECOND);
    assertThat(cluster.unfinished()).as(world::describe).isEmpty();
  }

  /// All changes finish, every member has every acknowledged key, and the states are equal.
  void verify() {
    settle();
    for (var site : cluster.sites(Site.Use.MEMBER)) {
      written.forEach((group, keys) -> assertThat(keys(site, group)).containsAll(keys));
    }
    cluster.checkEqual();
  }
}

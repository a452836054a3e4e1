package io.quorate.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import io.quorate.base.Bytes;
import io.quorate.consensus.Protocol;
import io.quorate.node.CallFailure;
import io.quorate.node.Callback;
import io.quorate.node.Node;
import io.quorate.node.Protocols;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.simulation.checks.Checker;
import io.quorate.simulation.era.ClusterChecker;
import io.quorate.simulation.workloads.SimulatedClient;
import io.quorate.simulation.world.Caller;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.SimulatedStores;
import io.quorate.simulation.world.Trace;
import io.quorate.simulation.world.World;
import io.quorate.store.KvStore;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.storage.engine.Engines;
import java.util.List;
import java.util.function.BooleanSupplier;

/// A key-value cluster with all invariant checks, controlled by a test. The checks are disabled for
/// mutants, because the test's own assertions must fail there.
final class Scenario {
  /// The property that disables the invariant checks.
  static final String UNWATCHED = "scenarios.unwatched";

  static final long MILLISECOND = 1_000_000;
  static final long SECOND = 1_000 * MILLISECOND;

  /// The number of the first group that is created.
  static final int FIRST_GROUP = Node.DEFAULT_GROUP + 1;

  static final Callback<Outcome> NOBODY_WAITS =
      new Callback<>() {
        @Override
        public void onResult(Outcome result) {}

        @Override
        public void onFailure(CallFailure why) {}
      };

  final World world;
  private final SimulatedStores machines;

  Scenario(long seed, World.Settings settings, Checker watch) {
    this(seed, settings, new SimulatedStores(), watch);
  }

  Scenario(long seed, World.Settings settings, SimulatedStores machines, Checker watch) {
    this.machines = machines;
    machines.serveOnDemand();
    world = new World(seed, settings, machines, watch, Trace.NONE);
  }

  Scenario(long seed, World.Settings settings) {
    this(seed, settings, Boolean.getBoolean(UNWATCHED) ? Checker.NONE : allowingDeletions());
  }

  private static Checker allowingDeletions() {
    var watch = new ClusterChecker();
    watch.allowDeletions(FIRST_GROUP);
    return watch;
  }

  static Scenario ofThree(Protocol protocol) {
    return new Scenario(1, World.Settings.of(3, protocol));
  }

  /// All protocols, for parameterized tests.
  static List<Protocol> protocols() {
    return Protocols.names().stream().map(Protocols::named).toList();
  }

  /// Sets the quota of nodes that start from now on.
  void quota(long bytes) {
    machines.quota(bytes);
  }

  /// Sets the interval of the corruption check for nodes that serve from now on.
  void checkCorruption(long interval) {
    machines.checkCorruption(interval);
  }

  KvStore store(SimulatedHost host) {
    return machines.of(host, Node.DEFAULT_GROUP);
  }

  KvStore store(SimulatedHost host, int group) {
    return requireNonNull(machines.all(host).get(group));
  }

  /// What a host has stored of a group.
  Engines storage(SimulatedHost host, int group) {
    return machines.storage(host, group);
  }

  /// Whether a running node stores data of a group beside `default`.
  boolean hasData(SimulatedHost host, int group) {
    return machines.hasData(host, group);
  }

  /// Starts all nodes and waits for a leader.
  void begin() {
    world.startAll();
    world.run(2 * SECOND);
  }

  SimulatedHost leader() {
    return requireNonNull(world.leader());
  }

  SimulatedHost follower() {
    return followers().getFirst();
  }

  List<SimulatedHost> followers() {
    var leader = leader();
    return world.hosts().stream().filter(host -> host != leader).toList();
  }

  /// Whether a node considers itself the leader. Several nodes may.
  static boolean leads(SimulatedHost host) {
    var group = nodeOf(host).group();
    return group.leadership().isLedBy(group.replica().id());
  }

  /// Runs the world until a condition holds, up to a time limit.
  void until(BooleanSupplier isSo, long atMost) {
    long end = world.timeline().now() + atMost;
    while (!isSo.getAsBoolean() && world.timeline().now() < end) {
      world.run(MILLISECOND / 100);
    }
  }

  /// Isolates a node.
  void cutOff(SimulatedHost host) {
    for (var other : world.hosts()) {
      world.network().cut(host.id(), other.id());
      world.network().cut(other.id(), host.id());
    }
  }

  /// Makes a node the leader of a group, and keeps nodes from spreading the leaders afterwards.
  void lead(SimulatedHost host, int number) {
    world.keepLeaders();
    // A node that knows no leader has nobody to ask.
    until(() -> knowsLeader(host, number), 5 * SECOND);
    if (!host.equals(world.leaderOf(number))) {
      var group = requireNonNull(nodeOf(host).table().get(number));
      host.onLoop(() -> group.askForTransfer(host.nodeId()));
      until(() -> host.equals(world.leaderOf(number)), 5 * SECOND);
    }
    assertThat(world.leaderOf(number)).as("the leader of group %s", number).isSameAs(host);
  }

  private static boolean knowsLeader(SimulatedHost host, int number) {
    var group = nodeOf(host).table().get(number);
    return group != null && group.leadership().leader() != null;
  }

  void reconnect(SimulatedHost host) {
    for (var other : world.hosts()) {
      world.network().mend(host.id(), other.id());
      world.network().mend(other.id(), host.id());
    }
  }

  static Node<Outcome> nodeOf(SimulatedHost host) {
    return requireNonNull(host.node());
  }

  /// Proposes a command and ignores its result.
  static void write(SimulatedHost host) {
    host.onLoop(() -> nodeOf(host).group().propose(Bytes.of(new byte[8]), NOBODY_WAITS));
  }

  KvStore storeOf(SimulatedHost host) {
    return machines.of(host, Node.DEFAULT_GROUP);
  }

  /// Starts the background tasks of a serving node on all running nodes.
  void serve() {
    for (var host : world.hosts()) {
      if (host.isUp()) {
        services(host);
      }
    }
  }

  /// A real Java client with these endpoints.
  SimulatedClient client(List<SimulatedHost> endpoints) {
    return new SimulatedClient(world, new Caller(machines), new Draw(endpoints.size()), endpoints);
  }

  RpcMethods services(SimulatedHost host) {
    return machines.services(host);
  }

  /// @param method the full name, such as `etcdserverpb.KV/Put`
  void call(SimulatedHost host, String method, MessageLite request, Rpc.Reply reply) {
    call(host, method, Rpc.Metadata.NONE, request, reply);
  }

  void call(
      SimulatedHost host,
      String method,
      Rpc.Metadata metadata,
      MessageLite request,
      Rpc.Reply reply) {
    var rpc = requireNonNull(services(host).unary().get(method));
    host.onLoop(() -> rpc.call(metadata, Bytes.of(request.toByteArray()), reply));
  }

  /// Opens a stream that requires a leader, and sends one request.
  void stream(
      SimulatedHost host, String method, MessageLite request, StreamRpc.Responses responses) {
    host.onLoop(() ->
        open(host, method, new Rpc.Metadata(true, null), responses)
            .onRequest(Bytes.of(request.toByteArray())));
  }

  /// Opens a stream. Must be called on the host's loop.
  StreamRpc.Requests open(
      SimulatedHost host, String method, Rpc.Metadata metadata, StreamRpc.Responses responses) {
    return requireNonNull(services(host).streams().get(method)).open(metadata, responses);
  }
}

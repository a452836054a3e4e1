package io.quorate.simulation.world;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.consensus.Era;
import io.quorate.consensus.Input;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Point;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.Self;
import io.quorate.consensus.Status;
import io.quorate.journal.Journal;
import io.quorate.node.Group;
import io.quorate.node.Node;
import io.quorate.node.peers.Members;
import io.quorate.node.settings.FirstEra;
import io.quorate.node.settings.LogBudgets;
import io.quorate.node.settings.NodePorts;
import io.quorate.node.settings.NodeSettings;
import io.quorate.node.settings.Protocols;
import io.quorate.simulation.checks.Checker;
import io.quorate.simulation.checks.Coverage;
import io.quorate.simulation.checks.Emission;
import io.quorate.store.etcd.request.Outcome;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A cluster with its whole environment, in one thread and virtual time, from one seed.
public final class World {
  /// The configuration of a simulated cluster.
  ///
  /// @param nodes number of nodes
  /// @param learners number of learners, which are the last nodes
  /// @param protocol the consensus protocol of the group `default`
  /// @param options the consensus options of the first era
  /// @param snapshotBytes see [io.quorate.replica.ReplicaSettings]
  public record Settings(
      int nodes,
      int learners,
      Protocol protocol,
      Era.Options options,
      Self.Timing timing,
      Self.Limits limits,
      Journal.Options journal,
      long snapshotBytes) {

    public static Settings of(int nodes, Protocol protocol) {
      return of(nodes, 0, protocol, Era.Options.DEFAULT);
    }

    public static Settings of(int nodes, int learners, Protocol protocol, Era.Options options) {
      return new Settings(
          nodes,
          learners,
          protocol,
          options,
          Self.Timing.DEFAULT,
          new Self.Limits(20_000, 100_000, 4_000, 16_000),
          new Journal.Options(1 << 16),
          200_000);
    }

    /// Returns these settings with other size limits for the protocol.
    ///
    /// @param window bytes of decided entries that a protocol machine keeps; with a small window,
    ///   followers catch up more often
    /// @param message maximum bytes of entries in one message
    public Settings keeping(long window, long message) {
      var now = new Self.Limits(window, limits.undecidedBytes(), message, limits.inFlightBytes());
      return new Settings(nodes, learners, protocol, options, timing, now, journal, snapshotBytes);
    }

    /// Returns settings in which all nodes vote, and have the default timing and limits of a real
    /// node.
    public static Settings ofProduction(int nodes, Protocol protocol) {
      return new Settings(
          nodes,
          0,
          protocol,
          Era.Options.DEFAULT,
          Self.Timing.DEFAULT,
          Self.Limits.DEFAULT,
          new Journal.Options(1 << 18),
          1 << 20);
    }
  }

  /// The flags with which a host starts its node.
  ///
  /// @param self the node's id in `members`
  /// @param members the value of `--initial-cluster`
  public record Flags(long self, Members members, NodeSettings.Start start) {
    /// Creates the flags of a founder or of a joining node.
    ///
    /// @param joins whether `--initial-cluster-state` is `existing`
    public Flags(long self, Members members, boolean joins) {
      this(self, members, new NodeSettings.Start(joins, 0));
    }
  }

  static final String TOKEN = "simulation";

  /// How long leaders are kept in place, in nanoseconds. It is longer than the rest of a run.
  private static final long KEEP_LEADERS = 600_000_000_000L;

  /// The rate limit of a catch-up, which spreads a snapshot transfer over several iterations of the
  /// node loop.
  private static final long CATCH_UP_BYTES_PER_SECOND = 256 << 20;

  private final Timeline timeline = new Timeline();
  private final Settings settings;
  private final Members members;
  private final SimulatedStores machines;
  private Checker checker;
  private final Trace trace;
  private final SimulatedNetwork network;
  private final Map<Long, SimulatedHost> hosts = new TreeMap<>(Long::compareUnsigned);
  private final Coverage coverage = new Coverage();

  private final Map<Long, Flags> flags = new TreeMap<>();
  private final Draw draw;
  private Consumer<SimulatedHost> onRemoved = host -> {};
  private Consumer<SimulatedHost> onStopSign = host -> {};
  private BiConsumer<Group<?>, Supplier<OptionalLong>> onReplicaTurn = (_, _) -> {};
  private int focus = Node.DEFAULT_GROUP;
  private int starts;
  private long operations;
  private @Nullable CrashPoint crashPoint;

  public World(
      long seed, Settings settings, SimulatedStores machines, Checker checker, Trace trace) {
    this.draw = new Draw(seed);
    this.trace = trace;
    trace.clock(timeline::now);
    this.settings = settings;
    this.machines = machines;
    this.members = membersOf(settings.nodes);
    this.checker = checker;
    this.network =
        new SimulatedNetwork(
            timeline,
            draw.split(),
            trace.onlooker(),
            (from, to, frame) -> this.checker.onSent(from, to, Bytes.of(frame.toArray())));
    for (var member : members.nodes().values()) {
      var host = new SimulatedHost(member.id(), this, draw.split(), this::makeNode);
      hosts.put(member.id(), host);
      trace.onlooker().onHost(host.id());
      member.peerUrls().forEach(url -> network.listen(url, host));
    }
  }

  private static Members membersOf(int nodes) {
    var urls = new TreeMap<String, List<String>>();
    for (int i = 1; i <= nodes; i++) {
      urls.put("n" + i, List.of("http://10.0.0." + i + ":2380"));
    }
    return Members.of(TOKEN, urls);
  }

  /// The nodes that the cluster began with.
  public Members founders() {
    return members;
  }

  /// Adds an empty host that is switched off.
  SimulatedHost addHost(long id) {
    var host = new SimulatedHost(id, this, draw.split(), this::makeNode);
    host.switchOff();
    hosts.put(id, host);
    trace.onlooker().onHost(id);
    return host;
  }

  Flags flagsOf(SimulatedHost host) {
    return flags.getOrDefault(host.id(), new Flags(host.id(), members, false));
  }

  /// Sets the flags for the next starts of a host.
  void setFlags(SimulatedHost host, Flags now) {
    flags.put(host.id(), now);
  }

  /// Sets the listener that is called when a node has stopped because it was removed from the
  /// cluster. The node's host is then switched off.
  void whenRemoved(Consumer<SimulatedHost> listener) {
    onRemoved = listener;
  }

  /// Sets the listener that is called when a protocol machine journals or decides a stop-sign.
  public void whenStopSign(Consumer<SimulatedHost> listener) {
    onStopSign = listener;
  }

  /// Sets the listener that is called for each replica after each turn of its node's loop. The
  /// listener can ask for the digest of the replica's state.
  public void whenTurned(BiConsumer<Group<?>, Supplier<OptionalLong>> listener) {
    onReplicaTurn = listener;
  }

  void onStopSign(SimulatedHost host) {
    onStopSign.accept(host);
  }

  private FirstEra firstEra() {
    var ids = List.copyOf(members.nodes().keySet());
    var learners = ids.subList(settings.nodes - settings.learners, settings.nodes);
    return new FirstEra(settings.protocol.name(), learners, settings.options);
  }

  /// Chooses the group in focus, which [#leader()] and [#groupOf] refer to, and whose leader the
  /// faults therefore target. It is `default` at first.
  public void focusOn(int group) {
    focus = group;
  }

  /// Returns a node's replica of the group whose leader the faults target, or null if that replica
  /// is not open.
  public @Nullable Group<Outcome> groupOf(Node<Outcome> node) {
    return replicaOf(node, focus);
  }

  private static @Nullable Group<Outcome> replicaOf(@Nullable Node<Outcome> node, int number) {
    return node == null
        ? null
        : node.groups().stream().filter(each -> each.number() == number).findFirst().orElse(null);
  }

  private Protocol protocolOf(SimulatedHost host, int group, String name) {
    return new ObservedProtocol(Protocols.named(name), host.observerFor(checker.ofGroup(group)));
  }

  /// Wraps a protocol so that the trace's onlooker, if there is one, is told of each protocol step.
  private Protocol shown(SimulatedHost host, int group, Protocol protocol) {
    if (!trace.hasOnlooker()) {
      return protocol;
    }
    return new ObservedProtocol(
        protocol,
        new ObservedProtocol.Observer() {
          @Override
          public void onStart(Era era, Point decided, List<JournalRecord> records) {
            trace.onlooker().onMachine(host.id(), host.nodeId(), group, era, decided, records);
          }

          @Override
          public void onStep(List<Input> inputs, List<Emission> emissions, Status after) {
            trace.onlooker().onStep(host.id(), group, inputs, emissions, after);
          }

          @Override
          public void onDeadline(long nanos) {
            trace.onlooker().onDeadline(host.id(), group, nanos);
          }
        });
  }

  private Node<Outcome> makeNode(SimulatedHost host) {
    var hostFlags = flagsOf(host);
    var node =
        new Node<>(
            new NodeSettings(
                hostFlags.self,
                hostFlags.members,
                firstEra(),
                group -> name -> shown(host, group, protocolOf(host, group, name)),
                "simulated",
                settings.timing,
                settings.limits,
                LogBudgets.of(settings.limits),
                settings.journal,
                settings.snapshotBytes,
                hostFlags.start,
                CATCH_UP_BYTES_PER_SECOND),
            new NodePorts(
                host.disk(),
                network.portOf(host),
                host.storage(),
                host.reader(),
                host::readClock,
                host.clock()::wallTime,
                host.draw().generator(),
                line -> trace.line(() -> "node %s says: %s".formatted(host, line))),
            machines.onHost(host));
    node.onEnd(end -> host.afterEvent(() -> onEnd(host, end)));
    return node;
  }

  public Timeline timeline() {
    return timeline;
  }

  public long segmentBytes() {
    return settings.journal().segmentBytes();
  }

  public SimulatedNetwork network() {
    return network;
  }

  Checker checker() {
    return checker;
  }

  /// Replaces the checker, for a scenario that breaks one of its assumptions. Protocol machines
  /// that are already running still report their steps to the former checker.
  public void replaceChecker(Checker now) {
    checker = now;
  }

  public Trace trace() {
    return trace;
  }

  public Coverage coverage() {
    return coverage;
  }

  /// Records that the data of a host are lost.
  public void onDataLost(SimulatedHost host) {
    machines.onWipe(host);
    checker.onDataLost(host.nodeId());
  }

  /// Deletes the stores of a host.
  public void onWipe(SimulatedHost host) {
    machines.onWipe(host);
  }

  public List<SimulatedHost> hosts() {
    return List.copyOf(hosts.values());
  }

  public SimulatedHost host(int number) {
    return hosts().get(number);
  }

  /// Number of disk operations so far.
  public long operations() {
    return operations;
  }

  /// Schedules a crash at the disk operation with the given number. The node that performs that
  /// operation crashes, and so do `others` further nodes.
  public void crashAt(long operation, int others, SimulatedDisk.Loss loss) {
    crashPoint = new CrashPoint(operation, others, loss);
  }

  /// Cancels the scheduled crash.
  public void noCrash() {
    crashPoint = null;
  }

  private record CrashPoint(long operation, int others, SimulatedDisk.Loss loss) {}

  /// Called before each disk operation of a host.
  void onDiskOperation(SimulatedHost by) {
    operations++;
    var point = crashPoint;
    if (point != null && operations >= point.operation) {
      crashPoint = null;
      int others = point.others;
      for (var host : hosts.values()) {
        if (host != by && others > 0) {
          others--;
          host.crash(point.loss);
        }
      }
      by.crashAfter(0, point.loss);
    }
  }

  /// The number of starts of nodes.
  public int starts() {
    return starts;
  }

  void onStart(SimulatedHost host) {
    starts++;
    trace.onlooker().onStart(host.id());
  }

  void onStarted(SimulatedHost host) {
    machines.onStarted(host);
  }

  private void onEnd(SimulatedHost host, Node.End end) {
    trace.line(() -> "node %s ends: %s".formatted(host, end));
    switch (end) {
      case JOINED -> {
        coverage.record("node joined");
        host.crash(SimulatedDisk.Loss.NOTHING);
        host.start();
      }
      case REMOVED -> {
        coverage.record("node hears that it is removed");
        host.switchOff();
        onRemoved.accept(host);
      }
    }
  }

  long storedBytes(SimulatedHost host) {
    return machines.storedBytes(host);
  }

  public boolean hasPendingDeletes(SimulatedHost host) {
    return machines.hasPendingDeletes(host);
  }

  /// Called after each turn of a node.
  void onTurn(SimulatedHost host, Node<Outcome> node) {
    var ofDefault = machines.all(host).get(Node.DEFAULT_GROUP);
    if (ofDefault != null && ofDefault.plan().topology().isInUse()) {
      checker.onPlan(node.id(), ofDefault.plan());
    }
    for (var group : node.groups()) {
      Supplier<OptionalLong> digest = () -> machines.digest(host, group.number());
      checker.onTurn(node.id(), host.trueTime(), group, digest);
      onReplicaTurn.accept(group, digest);
    }
  }

  public void startAll() {
    hosts.values().forEach(SimulatedHost::start);
  }

  /// Runs the world for a duration.
  public void run(long nanos) {
    long until = timeline.now() + nanos;
    while (timeline.step(until)) {
      // The loop needs no body, because each event runs its own checks.
    }
  }

  /// Runs the world until a condition holds.
  ///
  /// @param step the interval at which the condition is checked
  /// @return whether the condition held in time
  public boolean runUntil(BooleanSupplier condition, long step, long atMost) {
    long end = timeline.now() + atMost;
    while (!condition.getAsBoolean()) {
      if (timeline.now() >= end) {
        return false;
      }
      run(Math.min(step, end - timeline.now()));
    }
    return true;
  }

  /// The hosts that are switched on and have not lost their data.
  public List<SimulatedHost> intactHosts() {
    return hosts.values().stream().filter(host -> !host.isLost()).toList();
  }

  /// Whether these hosts run, and have applied the same entries of the same groups.
  public boolean areCaughtUp(List<SimulatedHost> some) {
    return some.stream().allMatch(host -> host.isUp() && !machines.hasPendingDeletes(host))
        && some.stream().map(World::progressOf).distinct().count() == 1;
  }

  /// The applied index of each group of a running node.
  static Map<Integer, Long> progressOf(SimulatedHost host) {
    var applied = new TreeMap<Integer, Long>();
    for (var group : requireNonNull(host.node()).groups()) {
      applied.put(group.number(), group.replica().applied());
    }
    return applied;
  }

  /// Returns whether a host has a replica of the group, and the group has begun there, so that the
  /// replica has a state.
  public static boolean hasBegun(SimulatedHost host, int number) {
    var group = replicaOf(host.node(), number);
    return group != null && group.replica().hasBegun();
  }

  /// The host that leads the group that the faults target, or null if that group has no leader or
  /// more than one.
  public @Nullable SimulatedHost leader() {
    return leaderOf(focus);
  }

  public @Nullable SimulatedHost leaderOf(int number) {
    var leaders =
        hosts.values().stream()
            .filter(host -> hasBegun(host, number))
            .filter(host -> requireNonNull(replicaOf(host.node(), number)).isLeader())
            .toList();
    return leaders.size() == 1 ? leaders.getFirst() : null;
  }

  /// Keeps the running nodes from spreading the leaders for the rest of a run.
  public void keepLeaders() {
    for (var host : hosts.values()) {
      var node = host.node();
      if (node != null && node.hasStarted()) {
        host.onLoop(() -> node.keepLeaders(KEEP_LEADERS));
      }
    }
  }

  /// Describes the cluster, one line per node and replica.
  public String describe() {
    var text = new StringBuilder();
    for (var host : hosts.values()) {
      text.append("%n%s: ".formatted(host));
      var node = host.node();
      if (node == null) {
        text.append("down, ").append(host.failure());
      } else if (!node.hasStarted()) {
        text.append("during startup");
      } else {
        text.append(
            "node %x, life %s; %s".formatted(node.id(), node.incarnation(), host.describe()));
        for (var group : node.groups()) {
          var replica = group.replica();
          var era = replica.era();
          text.append(
              "%n  group %s: %s of %s and %s, %s"
                  .formatted(
                      group.number(), era.agreement(), era.voters(), era.learners(), replica));
        }
      }
    }
    return text.toString();
  }
}

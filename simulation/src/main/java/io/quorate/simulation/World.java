package io.quorate.simulation;

import io.quorate.base.Bytes;
import io.quorate.consensus.Era;
import io.quorate.consensus.Input;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Point;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.Self;
import io.quorate.consensus.Status;
import io.quorate.consensus.raft.Raft;
import io.quorate.consensus.zab.Zab;
import io.quorate.journal.Journal;
import io.quorate.node.FirstEra;
import io.quorate.node.Group;
import io.quorate.node.Node;
import io.quorate.node.Protocols;
import io.quorate.node.peers.Members;
import io.quorate.simulation.era.ClusterWatch;
import io.quorate.simulation.watch.Coverage;
import io.quorate.simulation.watch.Emission;
import io.quorate.simulation.watch.Watch;
import io.quorate.store.command.GroupEntry;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A cluster with its whole environment, in one thread and virtual time, from one seed.
///
/// @param <R> the result of a command
final class World<R> {
  /// Creates the state machines of a host. Their durable state survives restarts.
  interface Machines<R> {
    /// Opens state machines with the durable state. Called at each start of the node.
    Node.StateMachines<R> onHost(SimulatedHost<R> host);

    /// The node has started, and has not taken a turn yet.
    default void onStarted(SimulatedHost<R> host, Node<R> node) {}

    /// Deletes the durable state.
    void onWipe(SimulatedHost<R> host);

    /// Returns a hash of the applied state.
    long digest(SimulatedHost<R> host);

    /// Returns a hash of any group's applied state; empty if that cannot be compared now.
    default OptionalLong digest(SimulatedHost<R> host, int group) {
      return OptionalLong.empty();
    }

    /// Whether a host still writes the slices of a large delete.
    default boolean hasPendingDeletes(SimulatedHost<R> host) {
      return false;
    }

    /// Whether the state is exactly that of the last applied entry, without a part of the next one.
    default boolean isComparable(SimulatedHost<R> host) {
      return true;
    }
  }

  /// @param nodes number of nodes
  /// @param learners number of learners, which are the last nodes
  /// @param protocol the consensus protocol
  /// @param options the consensus options of the first era
  /// @param snapshotBytes see [io.quorate.replica.Replica.Settings]
  /// @param group the name of the group that is tested
  record Settings(
      int nodes,
      int learners,
      Protocol protocol,
      Era.Options options,
      Self.Timing timing,
      Self.Limits limits,
      Journal.Options journal,
      long snapshotBytes,
      String group) {
    /// Tests the group `default`.
    Settings(
        int nodes,
        int learners,
        Protocol protocol,
        Era.Options options,
        Self.Timing timing,
        Self.Limits limits,
        Journal.Options journal,
        long snapshotBytes) {
      this(
          nodes,
          learners,
          protocol,
          options,
          timing,
          limits,
          journal,
          snapshotBytes,
          GroupEntry.DEFAULT);
    }

    static Settings of(int nodes, Protocol protocol) {
      return of(nodes, 0, protocol, Era.Options.DEFAULT);
    }

    static Settings of(int nodes, int learners, Protocol protocol, Era.Options options) {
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

    /// @param window bytes of decided entries that a protocol machine keeps; with a small window,
    ///   followers catch up more often
    /// @param message maximum bytes of entries in one message
    Settings keeping(long window, long message) {
      var now = new Self.Limits(window, limits.undecidedBytes(), message, limits.inFlightBytes());
      return new Settings(
          nodes, learners, protocol, options, timing, now, journal, snapshotBytes, group);
    }

    /// Tests another group, which uses the protocol. The group `default` uses a different one.
    Settings inGroup(String name) {
      return new Settings(
          nodes, learners, protocol, options, timing, limits, journal, snapshotBytes, name);
    }

    boolean isDefault() {
      return group.equals(GroupEntry.DEFAULT);
    }
  }

  /// The flags with which a host starts its node.
  ///
  /// @param self the node's id in `members`
  /// @param members the value of `--initial-cluster`
  record Flags(long self, Members members, Node.Start start) {
    /// @param joins whether `--initial-cluster-state` is `existing`
    Flags(long self, Members members, boolean joins) {
      this(self, members, new Node.Start(joins, 0));
    }
  }

  static final String TOKEN = "simulation";

  private static final int COMPARE_EVERY = 8;

  /// The same if the states of all groups are compared.
  private static final int COMPARE_ALL_EVERY = 32;

  /// The rate of catching up, which stretches an image over several turns.
  private static final long CATCH_UP_BYTES_PER_SECOND = 256 << 20;

  private final Timeline timeline = new Timeline();
  private final Settings settings;
  private final Members members;
  private final Machines<R> machines;
  private Watch watch;
  private final Trace trace;
  private final SimulatedNetwork network;
  private final Map<Long, SimulatedHost<R>> hosts = new TreeMap<>(Long::compareUnsigned);
  private final Coverage coverage = new Coverage();

  /// The index of the last state comparison of each host.
  private final Map<Long, Long> compared = new TreeMap<>();

  /// The same by host and group, if the states of all groups are compared.
  private final Map<Long, Map<Integer, Long>> comparedAll = new TreeMap<>();

  private final Map<Long, Flags> flags = new TreeMap<>();
  private final Draw draw;
  private Consumer<SimulatedHost<R>> onRemoved = host -> {};
  private Consumer<SimulatedHost<R>> onStopSign = host -> {};
  private int starts;
  private long operations;
  private @Nullable CrashPoint crashPoint;

  World(long seed, Settings settings, Machines<R> machines, Watch watch, Trace trace) {
    this.draw = new Draw(seed);
    this.trace = trace;
    trace.clock(timeline::now);
    this.settings = settings;
    this.machines = machines;
    this.members = membersOf(settings.nodes);
    this.watch = watch;
    this.network =
        new SimulatedNetwork(
            timeline,
            draw.split(),
            trace.onlooker(),
            (from, to, frame) -> this.watch.onSent(from, to, Bytes.of(frame.toArray())));
    for (var member : members.nodes().values()) {
      var host = new SimulatedHost<>(member.id(), this, draw.split(), this::makeNode);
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
  Members founders() {
    return members;
  }

  /// Adds an empty host that is switched off.
  SimulatedHost<R> addHost(long id) {
    var host = new SimulatedHost<>(id, this, draw.split(), this::makeNode);
    host.switchOff();
    hosts.put(id, host);
    trace.onlooker().onHost(id);
    return host;
  }

  Flags flagsOf(SimulatedHost<R> host) {
    return flags.getOrDefault(host.id(), new Flags(host.id(), members, false));
  }

  /// Sets the flags for the next starts of a host.
  void setFlags(SimulatedHost<R> host, Flags now) {
    flags.put(host.id(), now);
  }

  /// Sets the listener for a node that has ended because it is removed. Its host is switched off
  /// then.
  void whenRemoved(Consumer<SimulatedHost<R>> listener) {
    onRemoved = listener;
  }

  /// Sets the listener for a step in which a machine journals or decides a stop-sign.
  void whenStopSign(Consumer<SimulatedHost<R>> listener) {
    onStopSign = listener;
  }

  void onStopSign(SimulatedHost<R> host) {
    onStopSign.accept(host);
  }

  private FirstEra firstEra() {
    var ids = List.copyOf(members.nodes().keySet());
    var learners = ids.subList(settings.nodes - settings.learners, settings.nodes);
    return settings.isDefault()
        ? new FirstEra(settings.protocol.name(), learners, settings.options)
        : new FirstEra(another(settings.protocol), learners, Era.Options.DEFAULT);
  }

  private static String another(Protocol protocol) {
    return protocol.equals(Raft.PROTOCOL) ? Zab.PROTOCOL.name() : Raft.PROTOCOL.name();
  }

  /// The replica that is tested; null if it is not open yet.
  @Nullable Group<R> groupOf(Node<R> node) {
    for (var group : node.groups()) {
      if (group.number() == (settings.isDefault() ? Node.DEFAULT_GROUP : Node.DEFAULT_GROUP + 1)) {
        return group;
      }
    }
    return null;
  }

  /// A [ClusterWatch] observes all groups. Any other watch observes the tested protocol.
  private Protocol protocolOf(SimulatedHost<R> host, int group, String name) {
    if (watch instanceof ClusterWatch all) {
      return new ObservedProtocol(Protocols.named(name), host.observerFor(all.ofGroup(group)));
    }
    return name.equals(settings.protocol.name())
        ? new ObservedProtocol(settings.protocol, host.observerFor(watch))
        : Protocols.named(name);
  }

  /// Lets the onlooker of the trace see the steps of a protocol.
  private Protocol shown(SimulatedHost<R> host, int group, Protocol protocol) {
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
        });
  }

  private Node<R> makeNode(SimulatedHost<R> host) {
    var its = flagsOf(host);
    var node =
        new Node<>(
            new Node.Settings(
                its.self,
                its.members,
                firstEra(),
                group -> name -> shown(host, group, protocolOf(host, group, name)),
                "simulated",
                settings.timing,
                settings.limits,
                settings.journal,
                settings.snapshotBytes,
                its.start,
                watch instanceof ClusterWatch ? CATCH_UP_BYTES_PER_SECOND : Long.MAX_VALUE),
            new Node.Ports(
                host.disk(),
                network.portOf(host),
                host.storage(),
                host.reader(),
                host.clock(),
                host::trueTime,
                host.draw().generator(),
                line -> trace.line(() -> "node %s says: %s".formatted(host, line))),
            machines.onHost(host));
    node.onEnd(end -> host.afterEvent(() -> onEnd(host, end)));
    return node;
  }

  Timeline timeline() {
    return timeline;
  }

  SimulatedNetwork network() {
    return network;
  }

  Watch watch() {
    return watch;
  }

  /// Replaces the checks, for a scenario that breaks an assumption of theirs. Machines that run
  /// already still report their steps to the former ones.
  void replaceWatch(Watch now) {
    watch = now;
  }

  Trace trace() {
    return trace;
  }

  Coverage coverage() {
    return coverage;
  }

  /// Records that the data of a host are lost.
  void onDataLost(SimulatedHost<R> host) {
    machines.onWipe(host);
    watch.onDataLost(host.nodeId());
  }

  /// Deletes the stores of a host.
  void onWipe(SimulatedHost<R> host) {
    machines.onWipe(host);
  }

  List<SimulatedHost<R>> hosts() {
    return List.copyOf(hosts.values());
  }

  SimulatedHost<R> host(int number) {
    return hosts().get(number);
  }

  /// Number of disk operations so far.
  long operations() {
    return operations;
  }

  /// Schedules a crash at the given disk operation: the node that performs it, and a number of
  /// others.
  void crashAt(long operation, int others, SimulatedDisk.Loss loss) {
    crashPoint = new CrashPoint(operation, others, loss);
  }

  /// Cancels the scheduled crash.
  void noCrash() {
    crashPoint = null;
  }

  private record CrashPoint(long operation, int others, SimulatedDisk.Loss loss) {}

  /// Called before each disk operation of a host.
  void onDiskOperation(SimulatedHost<R> by) {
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
  int starts() {
    return starts;
  }

  void onStart(SimulatedHost<R> host) {
    starts++;
    trace.onlooker().onStart(host.id());
    compared.remove(host.id());
    comparedAll.remove(host.id());
  }

  void onStarted(SimulatedHost<R> host, Node<R> node) {
    machines.onStarted(host, node);
  }

  private void onEnd(SimulatedHost<R> host, Node.End end) {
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

  private void onTurn(SimulatedHost<R> host, Node<R> node, ClusterWatch all) {
    var last = comparedAll.computeIfAbsent(host.id(), id -> new TreeMap<>());
    for (var group : node.groups()) {
      all.onTurn(node.id(), group);
      long applied = group.replica().applied();
      boolean isDue = applied % COMPARE_ALL_EVERY == 0 || applied == group.replica().era().base();
      if (isDue && applied > last.getOrDefault(group.number(), 0L)) {
        machines
            .digest(host, group.number())
            .ifPresent(digest -> {
              last.put(group.number(), applied);
              all.ofGroup(group.number()).onApplied(node.id(), applied, digest);
            });
      }
    }
  }

  boolean hasPendingDeletes(SimulatedHost<R> host) {
    return machines.hasPendingDeletes(host);
  }

  /// Called after each turn of a node.
  void onTurn(SimulatedHost<R> host) {
    var node = host.node();
    if (node != null && watch instanceof ClusterWatch all) {
      onTurn(host, node, all);
      return;
    }
    var group = node == null ? null : groupOf(node);
    if (group == null || !group.replica().hasBegun()) {
      return;
    } else if (group.replica().isAsleep()) {
      coverage.record("turn of a node whose group sleeps");
    }
    long applied = group.replica().applied();
    // Hashing reads the whole state, so it is done only at some indexes, which are the same on all
    // nodes.
    if (applied % COMPARE_EVERY == 0
        && machines.isComparable(host)
        && !Long.valueOf(applied).equals(compared.put(host.id(), applied))) {
      watch.onApplied(host.id(), applied, machines.digest(host));
    }
  }

  void startAll() {
    hosts.values().forEach(SimulatedHost::start);
  }

  /// Runs the world for a duration.
  void run(long nanos) {
    long until = timeline.now() + nanos;
    while (timeline.step(until)) {
      // Each event runs its own checks.
    }
  }

  /// Runs the world until a condition holds.
  ///
  /// @param step the interval at which the condition is checked
  /// @return whether the condition held in time
  boolean runUntil(BooleanSupplier condition, long step, long atMost) {
    long end = timeline.now() + atMost;
    while (!condition.getAsBoolean()) {
      if (timeline.now() >= end) {
        return false;
      }
      run(Math.min(step, end - timeline.now()));
    }
    return true;
  }

  /// Whether all nodes have applied the same entries, except those whose data are lost.
  boolean isCaughtUp() {
    long applied = -1;
    for (var host : hosts.values()) {
      var node = host.node();
      var group = node == null ? null : groupOf(node);
      if (host.isLost()) {
        continue;
      } else if (group == null || !group.replica().hasBegun() || machines.hasPendingDeletes(host)) {
        return false;
      }
      long its = group.replica().applied();
      if (applied != -1 && applied != its) {
        return false;
      }
      applied = its;
    }
    return true;
  }

  /// The host of the leader, or null if there is none or more than one.
  @Nullable SimulatedHost<R> leader() {
    SimulatedHost<R> found = null;
    for (var host : hosts.values()) {
      var node = host.node();
      var group = node == null ? null : groupOf(node);
      if (group != null && group.replica().hasBegun() && group.isLeader()) {
        if (found != null) {
          return null;
        }
        found = host;
      }
    }
    return found;
  }

  /// Whether the tested group has begun on every node that has not lost its data.
  boolean hasBegunEverywhere() {
    return hosts.values().stream()
        .filter(host -> !host.isLost())
        .allMatch(host -> {
          var node = host.node();
          var group = node == null ? null : groupOf(node);
          return group != null && group.replica().hasBegun();
        });
  }

  /// Describes the cluster, one line per node.
  String describe() {
    var text = new StringBuilder();
    for (var host : hosts.values()) {
      text.append("%n%s: ".formatted(host));
      var node = host.node();
      if (node == null) {
        text.append("down, ").append(host.failure());
        continue;
      }
      if (!node.hasStarted()) {
        text.append("during startup");
        continue;
      }
      if (watch instanceof ClusterWatch) {
        text.append("node %x, life %s".formatted(node.id(), node.incarnation()));
        for (var group : node.groups()) {
          var replica = group.replica();
          var era = replica.era();
          text.append(
              "%n  group %s: %s of %s and %s, %s"
                  .formatted(
                      group.number(), era.agreement(), era.voters(), era.learners(), replica));
        }
        continue;
      }
      var group = groupOf(node);
      text.append(
          "life %s, %s; %s"
              .formatted(
                  node.incarnation(),
                  group == null ? "no group " + settings.group : group.replica(),
                  host.describe()));
    }
    return text.toString();
  }
}

package io.quorate.node;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Links;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Self;
import io.quorate.journal.DamageException;
import io.quorate.journal.DiskException;
import io.quorate.journal.DiskId;
import io.quorate.journal.Journal;
import io.quorate.node.calls.PeerCalls;
import io.quorate.node.distance.Distances;
import io.quorate.node.distance.Lags;
import io.quorate.node.distance.SickNodes;
import io.quorate.node.peers.Join;
import io.quorate.node.peers.Members;
import io.quorate.node.peers.Network;
import io.quorate.node.peers.PeerDiskIds;
import io.quorate.node.peers.Retirement;
import io.quorate.node.peers.Roster;
import io.quorate.node.settings.NodePorts;
import io.quorate.node.settings.NodeSettings;
import io.quorate.replica.log.JournalHistory;
import io.quorate.replica.ports.DiskRoom;
import io.quorate.replica.ports.DiskSpace;
import io.quorate.replica.ports.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// One node: its journal, its links to other nodes, and a replica of each of its groups.
///
/// Events are only queued. Then [#turn] handles all of them: it sends proposals and reads to the
/// leader, steps the consensus machines, makes records durable, sends the messages that waited for
/// that, and applies decided entries. All calls come from the loop that owns the node.
///
/// @param <R> the result of a command
public final class Node<R> implements Scheduler {
  /// The number of the group `default`, which etcd clients see.
  public static final int DEFAULT_GROUP = 1;

  /// The reason why a node stops by itself.
  public enum End {
    /// The node has joined a cluster. It must start again, with its new ids.
    JOINED,

    /// The node was removed from the cluster, and never takes part again.
    REMOVED
  }

  /// What the node can do for clients.
  public enum Service {
    /// The node has just started, and other voters may still report that its data directory is an
    /// older copy. This lasts at most an election timeout, and no client should be let in
    /// meanwhile.
    UNCONFIRMED,

    SERVING,

    /// The node still serves, but will soon be out of the cluster. Clients should move to the
    /// others.
    LEAVING,

    /// The node cannot serve clients; [Node#outOfService] says why.
    OUT
  }

  /// Opens the state machines of the node's groups.
  public interface StateMachines<R> {
    /// Reads the stored state of each group from its directory, and changes no file. Also checks
    /// the groups that the state of `default` places on this node, but whose replicas have not
    /// started an era here yet.
    ///
    /// @param directories the directory of each state, by the number of its group
    /// @throws DamageException if the stored data do not belong together
    Map<Integer, StateMachine.Stored> inspect(long node, Map<Integer, String> directories)
        throws DamageException;

    /// Checks that the journal continues each stored state without a gap, and changes no file.
    ///
    /// @param histories what the journal holds for each group, by the group's number; it must
    ///   include `default`
    /// @param precedingFile see [Journal.Check]
    default void requireContinuedBy(
        long node, Map<Integer, JournalHistory> histories, @Nullable String precedingFile)
        throws DamageException {
      var directories = new TreeMap<Integer, String>();
      for (var each : histories.entrySet()) {
        if (each.getValue().era() != null || each.getKey() == DEFAULT_GROUP) {
          directories.put(each.getKey(), each.getValue().directory());
        }
      }
      for (var each : inspect(node, directories).entrySet()) {
        requireNonNull(histories.get(each.getKey()))
            .requireContinues(each.getValue(), precedingFile);
      }
    }

    /// Opens the state in a directory of a group, or an empty one if there is none.
    ///
    /// @param disk the disk space that limits the state machine's background work
    StateMachine<R> open(int group, String directory, DiskRoom disk);

    /// Deletes what a crash has left of the groups with numbers from `from` to `to`, which is
    /// exclusive. Called by the storage worker.
    void deleteRemains(int from, int to);

    /// Removes the dead data of the deleted groups in a range of numbers from all files. Called by
    /// the storage worker.
    ///
    /// @param done is called on any thread, with whether the erasure has succeeded
    void erase(int from, int to, Consumer<Boolean> done);
  }

  private final NodeSettings settings;
  private final NodePorts ports;
  private final Timers timers = new Timers();
  private final LeaderSpread<R> leaderSpread = new LeaderSpread<>(this);
  private final HandOvers handOvers = new HandOvers(this);
  private final LeaderChoice leaderChoice = new LeaderChoice(this);
  private final Checkpoints<R> checkpoints = new Checkpoints<>(this);
  private final List<Consumer<End>> endListeners = new ArrayList<>();
  private final List<Consumer<Service>> serviceListeners = new ArrayList<>();
  private final Connections connections;
  private final NodeTurns turns;
  private final GroupTable<R> groups;
  private final Startup startup;
  private final DiskStates diskStates;
  private final FullDisks fullDisks;
  private final Eraser eraser;
  private @Nullable Journal journal;
  private @Nullable Service reportedService;

  public Node(NodeSettings settings, NodePorts ports, StateMachines<R> stateMachines) {
    this.settings = settings;
    this.ports = ports;
    this.connections = new Connections(this, settings, ports, () -> end(End.JOINED));
    var space = new DiskSpace(ports.disk(), ports.reader(), settings.journal().segmentBytes());
    this.diskStates = new DiskStates(this, space, message -> group().sendToOthers(message));
    this.fullDisks = new FullDisks(this, diskStates);
    this.groups = new GroupTable<>(connections.forGroups(), settings, ports, stateMachines, space);
    this.eraser = new Eraser(this, ports.disk());
    this.startup =
        new Startup(
            settings,
            groups,
            new Startup.Contacts(
                connections.peers,
                connections.enrolment,
                connections.handshake,
                connections.admission,
                connections.guard,
                connections.retirement,
                connections.peerDiskIds,
                this::isReachable),
            () -> end(End.REMOVED));
    this.turns = new NodeTurns(this, connections, startup, timers);
  }

  /// Opens the data directory, replays the journal and begins a new incarnation of the node. Links
  /// to other nodes may be opened afterwards.
  ///
  /// @throws DamageException if journal or store are damaged: the node must not take part in any
  ///   group. The files are unchanged if some are missing, or are older copies
  /// @throws DiskException if the directory belongs to another node or cluster, or the disk fails
  public void start() throws DamageException {
    var identity = connections.enrolment.open();
    connections.retirement.open();
    var opened =
        Journal.open(
            ports.disk(),
            identity.disk(),
            settings.journal(),
            this::replay,
            groups::requireStates,
            new Journal.Listener() {
              @Override
              public void onNewSegment() {
                connections.peerDiskIds.checkpoint();
                checkpoints.onNewSegment();
              }

              @Override
              public void onDurable() {
                turns.onDurable();
              }
            });
    journal = opened;
    eraser.open();
    connections.peerDiskIds.begin(identity, opened, ports.random().nextLong());
    var accepted = connections.enrolment.accepted();
    if (accepted == null) {
      groups.openAll(new ReplicaId(id(), 1), settings.firstEra().among(settings.members()));
    } else {
      groups.openAll(requireNonNull(accepted.era().memberOn(id())), accepted.era());
    }
    turns.begin(now());
    group().onKeepLeaders(leaderSpread.sickLeader::onKeepLeaders);
    connections.links.begin();
  }

  private void replay(long frame, int groupNumber, int type, Bytes content)
      throws MalformedException {
    if (groupNumber == PeerDiskIds.NODE_GROUP) {
      connections.peerDiskIds.add(frame, type, content);
    } else {
      groups.replay(frame, groupNumber, type, content);
    }
  }

  /// Calls a listener in the loop when the node has to stop or restart, because it was removed or
  /// has joined a cluster.
  public void onEnd(Consumer<End> listener) {
    endListeners.add(listener);
  }

  private void end(End why) {
    after(0, () -> endListeners.forEach(listener -> listener.accept(why)));
  }

  // The next few methods concern the other nodes of the cluster.

  /// Updates the set of the cluster's nodes from the replicated directory. These nodes replace the
  /// founders once the members of the cluster have changed.
  public void follow(Roster roster) {
    connections.follow(roster);
  }

  /// Sets the handler that answers empty nodes that ask to join.
  public void handleJoins(Join.Handler handler) {
    connections.joinHandler = handler;
  }

  /// Asks all nodes not to hand groups over just to spread their leaders during the next `nanos`
  /// nanoseconds. The request may not reach every node.
  public void keepLeaders(long nanos) {
    group().keepLeaders(nanos);
  }

  LeaderSpread<R> leaderSpread() {
    return leaderSpread;
  }

  Startup startup() {
    return startup;
  }

  public LeaderChoice leaderChoice() {
    return leaderChoice;
  }

  public HandOvers handOvers() {
    return handOvers;
  }

  /// Starts the periodic checks of whether a group should have another leader. A node with only one
  /// group needs them only if the cluster has zones or nodes that are far apart.
  public void watchLeaders() {
    leaderSpread.begin();
  }

  Journal journal() {
    if (journal == null) {
      throw new IllegalStateException("the node has not started");
    }
    return journal;
  }

  /// Deletes the journal's prepared next segment if the disk has no free space at all, and logs
  /// that; see [Journal#giveUpSpare].
  public void giveUpSpareSegment() {
    if (journal().giveUpSpare()) {
      log("the disk has no free space, so the journal has deleted its spare file to make some");
    }
  }

  public boolean hasStarted() {
    return groups.hasStarted();
  }

  /// Returns the group `default`, which etcd clients see.
  public Group<R> group() {
    return groups.ofDefault();
  }

  /// All open groups, by number.
  public List<Group<R>> groups() {
    return groups.all();
  }

  /// Returns the table of groups, which opens and deletes the replicas of groups other than
  /// `default`.
  public GroupTable<R> table() {
    return groups;
  }

  public Eraser eraser() {
    return eraser;
  }

  /// Returns the tracker of which nodes have a full or a slow disk.
  public DiskStates diskStates() {
    return diskStates;
  }

  /// Returns the component that decides how the groups continue while disks are full.
  public FullDisks fullDisks() {
    return fullDisks;
  }

  public Links links() {
    return connections.links;
  }

  public Distances distances() {
    return connections.links.distances;
  }

  Lags lags() {
    return connections.links.lags;
  }

  public SickNodes sickNodes() {
    return connections.links.sickNodes;
  }

  public Retirement retirement() {
    return connections.retirement;
  }

  /// Returns the component that carries calls to and from other nodes.
  public PeerCalls calls() {
    return connections.calls;
  }

  /// Returns the listener to which the network must deliver its events.
  public Network.Listener networkListener() {
    return connections.transport;
  }

  public long id() {
    return connections.peers.self();
  }

  /// Returns the nodes of the cluster: those in the replicated directory, or the founders as long
  /// as the members have never changed.
  public Members members() {
    return connections.peers.members();
  }

  /// Whether a node has the role of a learner. A node that is meant to vote, but is still catching
  /// up, does not count.
  public boolean isLearner(long node) {
    var roster = connections.peers.roster();
    return roster == null ? group().replica().isLearner(node) : roster.learners().contains(node);
  }

  /// Whether the cluster uses placement, so that a node may permanently have no replica of some
  /// groups.
  boolean usesPlacement() {
    var roster = connections.peers.roster();
    return roster != null && roster.usesPlacement();
  }

  public PeerHealth health() {
    return connections.health;
  }

  /// Whether a node is this one, or has an open link and is not known to be down. [#health] has the
  /// finer states.
  public boolean isReachable(long node) {
    return health().isReachable(node);
  }

  /// How often this node has handed a group over because of its load.
  public long loadHandOvers() {
    return leaderSpread.loadHandOvers();
  }

  /// Whether the node was started to join a cluster, and has not joined yet. Its node id and
  /// cluster id mean nothing then.
  public boolean isWithoutIds() {
    return connections.enrolment.isWithoutIds();
  }

  /// Why the node cannot serve clients, and what to do; null if it can.
  public @Nullable String outOfService() {
    var why = startup.outOfService();
    return why == null ? diskFault() : why;
  }

  /// Why the disk keeps the node from serving; null if it does not. It is enough to ask `default`,
  /// because all groups share the disk and `default` never sleeps.
  private @Nullable String diskFault() {
    return switch (group().fitness()) {
      case DISK_HANGS -> "its disk does not answer: use another node";
      case DISK_FULL -> "its disk is full: use another node";
      default -> null;
    };
  }

  public Service service() {
    return diskFault() != null ? Service.OUT : startup.service();
  }

  /// Calls a listener in the first turn, and in each turn that changes [#service].
  public void onService(Consumer<Service> listener) {
    serviceListeners.add(listener);
  }

  void reportService() {
    var now = service();
    if (now != reportedService) {
      reportedService = now;
      serviceListeners.forEach(listener -> listener.accept(now));
    }
  }

  public long incarnation() {
    return connections.peerDiskIds.incarnation();
  }

  /// The known disk ids of other nodes.
  public Map<Long, DiskId> disks() {
    return connections.peerDiskIds.disks();
  }

  public DiskId disk() {
    return connections.peerDiskIds.disk();
  }

  /// Whether every member supports a feature level, according to its last handshake.
  public boolean allSupport(long level) {
    return members().nodes().keySet().stream()
        .allMatch(node -> connections.handshake.supports(node, level));
  }

  /// The reasons for which other nodes refuse this one, or are too old for it, by node.
  public Map<Long, String> refusedBy() {
    return connections.admission.refusedBy();
  }

  /// Whether this node waits until more than half of the other voters have admitted it. A node
  /// waits for that only before it first takes part.
  public boolean isAwaitingAdmission() {
    return startup.isAwaitingAdmission();
  }

  /// Whether this node is about to found a cluster: it waits for the other founders to admit it,
  /// and has met no running cluster that it would have to join instead.
  public boolean isFounding() {
    return startup.isAwaitingAdmission() && connections.enrolment.obstacle() == null;
  }

  @Override
  public Self.Timing timing() {
    return settings.timing();
  }

  @Override
  public long now() {
    return ports.clock().getAsLong();
  }

  /// The wall clock in milliseconds. It may jump, and differ between nodes.
  public long wallMillis() {
    return ports.wallClock().getAsLong() / 1_000_000;
  }

  /// Returns the node's only source of randomness.
  public RandomGenerator random() {
    return ports.random();
  }

  @Override
  public void log(String line) {
    ports.log().accept(line);
  }

  @Override
  public void after(long delayNanos, Runnable action) {
    timers.schedule(ports.clock().getAsLong() + delayNanos, action);
  }

  public long damagedFrames() {
    return connections.transport.damagedFrames();
  }

  /// Handles all queued events. If the loop has stalled, it handles none and asks to be called
  /// again, so that the sockets are read before any timeout fires.
  ///
  /// @return whether to call it again at once, after reading the sockets
  public boolean turn() {
    return turns.turn();
  }

  /// The number of turns so far. The loop reads its sockets between two of them.
  public long turnCount() {
    return turns.count();
  }

  /// Returns the time at which [#turn] must be called even if no event arrives.
  public long nextDeadline() {
    return turns.nextDeadline();
  }

  /// Completes and closes the journal, and closes the store, if they were opened. No turn may
  /// follow, and no worker may be running.
  ///
  /// @return false if a flush is under way; then try again a little later
  public boolean close() {
    if (journal != null && journal.isFlushing()) {
      return false;
    }
    groups.close();
    if (journal != null) {
      journal.close();
    }
    return true;
  }
}

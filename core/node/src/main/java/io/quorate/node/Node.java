package io.quorate.node;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.consensus.Era;
import io.quorate.consensus.Input.Suspicion;
import io.quorate.consensus.Links;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Self;
import io.quorate.journal.DamageException;
import io.quorate.journal.Disk;
import io.quorate.journal.DiskException;
import io.quorate.journal.DiskId;
import io.quorate.journal.Journal;
import io.quorate.node.calls.PeerCalls;
import io.quorate.node.calls.Segment;
import io.quorate.node.peers.Admission;
import io.quorate.node.peers.FailureDetector;
import io.quorate.node.peers.FoundingGuard;
import io.quorate.node.peers.Handshake;
import io.quorate.node.peers.Hello;
import io.quorate.node.peers.Join;
import io.quorate.node.peers.KnownGroups;
import io.quorate.node.peers.Members;
import io.quorate.node.peers.Network;
import io.quorate.node.peers.PeerDisks;
import io.quorate.node.peers.PeerTransport;
import io.quorate.node.peers.Peers;
import io.quorate.node.peers.Retirement;
import io.quorate.node.peers.Roster;
import io.quorate.replica.DiskRoom;
import io.quorate.replica.DiskSpace;
import io.quorate.replica.Outbox;
import io.quorate.replica.Replica;
import io.quorate.replica.StateMachine;
import io.quorate.replica.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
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
  /// The group that etcd clients see.
  public static final int DEFAULT_GROUP = 1;

  /// Commands are applied for this time before messages are looked at again.
  private static final long APPLY_SLICE_NANOS = 1_000_000;

  /// Rounds of one turn, before the loop reads its sockets again.
  private static final int MAX_ROUNDS = 4;

  /// A journal frame up to this size may be flushed within the turn, if nothing else waits.
  private static final int SMALL_FRAME_BYTES = 4000;

  /// What is fixed for the life of a node.
  ///
  /// @param self this node's id, unless it has joined with another one
  /// @param members the nodes that the cluster began with, or those that an empty node asks to join
  /// @param firstEra the settings with which a new cluster begins
  /// @param protocols finds a protocol by the number of a group and by its name
  /// @param version the software version, for people
  /// @param snapshotBytes see [Replica.Settings]
  /// @param catchUpBytesPerSecond the limit for the images that the node receives
  public record Settings(
      long self,
      Members members,
      FirstEra firstEra,
      IntFunction<Function<String, Protocol>> protocols,
      String version,
      Self.Timing timing,
      Self.Limits limits,
      Journal.Options journal,
      long snapshotBytes,
      Start start,
      long catchUpBytesPerSecond) {}

  /// How a node without data starts.
  ///
  /// @param joins whether it joins a running cluster instead of founding one
  /// @param listenNanos how long a sole founder first waits for hellos, which would show that its
  ///   cluster exists already
  public record Start(boolean joins, long listenNanos) {
    public static final Start FOUNDER = new Start(false, 0);
  }

  /// Why a life of the node ends by itself.
  public enum End {
    /// The node has joined a cluster. It must start again, with its new ids.
    JOINED,

    /// The node was removed from the cluster, and never takes part again.
    REMOVED
  }

  /// What the node can do for clients.
  public enum Service {
    /// Other voters may still report that the node's data are an older copy. This lasts at most an
    /// election timeout from the start, and no client should be let in before.
    UNCONFIRMED,

    SERVING,

    /// The node still serves, but will soon be out of the cluster. Clients should move to the
    /// others.
    LEAVING,

    /// See [Node#outOfService].
    OUT
  }

  /// The environment of the node.
  ///
  /// @param storage makes state machines durable and fills them
  /// @param reader runs long reads
  /// @param clock monotonic nanoseconds
  /// @param wallClock nanoseconds that also pass while the machine is suspended
  /// @param random the only source of randomness
  /// @param log takes log lines for the operator
  public record Ports(
      Disk disk,
      Network network,
      Worker storage,
      Worker reader,
      LongSupplier clock,
      LongSupplier wallClock,
      RandomGenerator random,
      Consumer<String> log) {}

  /// Opens the state machines of the node's groups.
  public interface StateMachines<R> {
    /// Opens the state in a directory of a group, or an empty one if there is none.
    ///
    /// @param disk limits its background work
    StateMachine<R> open(int group, String directory, DiskRoom disk);

    /// Deletes what a crash has left of the groups with numbers from `from` to `to`, which is
    /// exclusive. Called by the storage worker.
    void deleteRemains(int from, int to);
  }

  private final Settings settings;
  private final Ports ports;
  private final PeerDisks peerDisks = new PeerDisks();
  private final Admission admission = new Admission();
  private final Timers timers = new Timers();
  private final LeaderSpread<R> leaderSpread = new LeaderSpread<>(this);
  private final LeaderChoice leaderChoice = new LeaderChoice(this);
  private final Checkpoints<R> checkpoints = new Checkpoints<>(this);
  private final List<Consumer<End>> endListeners = new ArrayList<>();
  private final List<Consumer<Service>> serviceListeners = new ArrayList<>();
  private final PeerCalls calls = new PeerCalls(new ForCalls());
  private final FailureDetector detector;
  private final PeerLinks links;
  private final Peers peers;
  private final Enrolment enrolment;
  private final FoundingGuard guard;
  private final Retirement retirement;
  private final Handshake handshake;
  private final PeerTransport transport;
  private final GroupTable<R> groups;
  private final Startup startup;
  private final DiskStates diskStates;
  private final FullDisks fullDisks;
  private Join.Handler joinHandler = join -> new Join.NotYet("");
  private @Nullable Journal journal;
  private @Nullable Service reportedService;
  private boolean sendsHeartbeats;

  /// The place of the group that applies its entries first in the next round.
  private int firstToApply;

  private boolean hasNewDurable;
  private long lastRound;

  public Node(Settings settings, Ports ports, StateMachines<R> stateMachines) {
    this.settings = settings;
    this.ports = ports;
    this.detector = new FailureDetector(settings.timing(), this::sendsHeartbeats, this::onLiveness);
    this.links = new PeerLinks(this, ports, detector.intervalNanos());
    this.peers = new Peers(settings.self(), settings.members(), ports.network(), detector::add);
    this.enrolment = new Enrolment(settings, ports, peers, this, () -> end(End.JOINED));
    var subject = new ForHandshake();
    this.guard = new FoundingGuard(subject, peers, ports.disk(), ports.clock(), ports.log());
    this.retirement = new Retirement(ports.disk(), ports.log());
    this.handshake =
        new Handshake(
            subject, peers, peerDisks, admission, retirement, settings.version(), ports.log());
    this.transport =
        new PeerTransport(
            peers::self, ports.network(), peerDisks, handshake, new FromPeers(), ports.log());
    var space = new DiskSpace(ports.disk(), ports.reader(), settings.journal().segmentBytes());
    this.diskStates = new DiskStates(this, space, message -> group().sendToOthers(message));
    this.fullDisks = new FullDisks(this, diskStates);
    this.groups = new GroupTable<>(new ForGroups(), settings, ports, stateMachines, space);
    this.startup =
        new Startup(
            settings,
            groups,
            new Startup.Contacts(
                peers,
                enrolment,
                handshake,
                admission,
                guard,
                retirement,
                peerDisks,
                this::isReachable),
            () -> end(End.REMOVED));
  }

  /// Opens the data directory, replays the journal and begins a new life. Links to other nodes may
  /// be opened afterwards.
  ///
  /// @throws DamageException if journal or store are damaged: the node must not take part in any
  ///   group
  /// @throws DiskException if the directory belongs to another node or cluster, or the disk fails
  public void start() throws DamageException {
    var identity = enrolment.open();
    retirement.open();
    var opened =
        Journal.open(
            ports.disk(),
            identity.disk(),
            settings.journal(),
            this::replay,
            new Journal.Owner() {
              @Override
              public void onNewSegment() {
                peerDisks.checkpoint();
                checkpoints.onNewSegment();
              }

              @Override
              public void onDurable() {
                hasNewDurable = true;
              }
            });
    journal = opened;
    peerDisks.begin(identity, opened, ports.random().nextLong());
    var accepted = enrolment.accepted();
    if (accepted == null) {
      groups.openAll(new ReplicaId(id(), 1), settings.firstEra().among(settings.members()));
    } else {
      groups.openAll(requireNonNull(accepted.era().memberOn(id())), accepted.era());
    }
    lastRound = now();
    startup.begin(lastRound);
    links.tick();
  }

  private void replay(long frame, int groupNumber, int type, Bytes content)
      throws MalformedException {
    if (groupNumber == PeerDisks.NODE_GROUP) {
      peerDisks.add(frame, type, content);
    } else {
      groups.replay(frame, groupNumber, type, content);
    }
  }

  /// Calls a listener in the loop when this life of the node has to end.
  public void onEnd(Consumer<End> listener) {
    endListeners.add(listener);
  }

  private void end(End why) {
    after(0, () -> endListeners.forEach(listener -> listener.accept(why)));
  }

  // Other nodes

  /// Takes the nodes of the directory, once the cluster has been changed.
  public void follow(Roster roster) {
    peers.follow(roster);
    roster.removed().forEach(admission::forget);
    if (roster.usesPlacement()) {
      beginHeartbeats(); // also without a second group, or the others would count this node as down
    }
  }

  /// Sets who answers empty nodes that ask to join.
  public void handleJoins(Join.Handler handler) {
    joinHandler = handler;
  }

  /// For this time, no node hands groups over just to spread their leaders. The request may not
  /// reach every node.
  public void keepLeaders(long nanos) {
    group().keepLeaders(nanos);
  }

  public LeaderChoice leaderChoice() {
    return leaderChoice;
  }

  /// From now on, checks regularly whether a group should have another leader. A node with one
  /// group needs that only if there are zones or distances.
  public void watchLeaders() {
    leaderSpread.begin();
  }

  private boolean sendsHeartbeats(long node) {
    return handshake.understands(node, new GroupMessage.Ping().kind());
  }

  private void beginHeartbeats() {
    if (!sendsHeartbeats) {
      sendsHeartbeats = true;
      after(0, this::heartbeat);
      watchLeaders();
    }
  }

  private void heartbeat() {
    after(detector.intervalNanos(), this::heartbeat);
    if (!groups.isWithheld()) {
      group().sendToOthers(new GroupMessage.Ping());
    }
    // On a narrow link, the heartbeat of a node may wait behind one long frame.
    members().nodes().keySet().stream()
        .filter(ports.network()::isReceivingFrom)
        .forEach(detector::onHeard);
    detector.tick();
  }

  private void onLiveness(long node, boolean isDown) {
    leaderSpread.onLivenessChange();
    if (!isDown) {
      groups.tellDeletions(other -> other == node);
    }
    for (var each : groups()) {
      if (isDown) {
        each.replica().onNodeDown(node);
      } else {
        each.replica().onNodeUp();
      }
    }
  }

  private final class ForHandshake implements Handshake.Subject {
    @Override
    public Era era() {
      return group().replica().era();
    }

    @Override
    public boolean hasBegun() {
      return group().replica().hasBegun();
    }

    @Override
    public boolean isFounder() {
      return enrolment.isFounder();
    }

    @Override
    public boolean isWithoutIds() {
      return enrolment.isWithoutIds();
    }

    @Override
    public long featureLevel() {
      return group().replica().featureLevel();
    }

    @Override
    public KnownGroups knownGroups() {
      return groups.known();
    }

    @Override
    public void learn(KnownGroups known) {
      groups.learn(known);
    }

    @Override
    public Join.Answer onJoin(Join join) {
      return hasBegun() && outOfService() == null ? joinHandler.onJoin(join) : new Join.NotYet("");
    }

    @Override
    public boolean isExpectedElsewhere(Hello hello) {
      return guard.isExpectedElsewhere(hello, disk());
    }

    @Override
    public void onWelcome(Hello hello) {
      guard.onWelcome(hello);
    }
  }

  private final class ForGroups implements GroupTable.Owner {
    @Override
    public long id() {
      return peers.self();
    }

    @Override
    public long incarnation() {
      return peerDisks.incarnation();
    }

    @Override
    public Journal journal() {
      return Node.this.journal();
    }

    @Override
    public Outbox outboxOf(int group, ReplicaId from) {
      return transport.outboxOf(group, from);
    }

    @Override
    public void send(int group, ReplicaId from, ReplicaId to, GroupMessage message) {
      if (handshake.understands(to.node(), message.kind())) {
        GroupMessage.CODEC.write(
            message, transport.begin(group, PeerTransport.GROUP_LAYER, from, to));
        transport.end();
      }
    }

    @Override
    public Links links() {
      return links;
    }

    @Override
    public Distances distances() {
      return links.distances;
    }

    @Override
    public void onOtherGroup() {
      beginHeartbeats();
    }

    @Override
    public boolean isDown(long node) {
      return detector.isDown(node);
    }

    @Override
    public boolean sleepsThroughOutages(long node) {
      return sendsHeartbeats(node);
    }

    @Override
    public boolean isReachable(long node) {
      return Node.this.isReachable(node);
    }

    @Override
    public boolean hasAnswered(long node) {
      return startup.hasAnswered(node);
    }

    @Override
    public boolean isFull(long node) {
      return diskStates.isFull(node);
    }

    @Override
    public boolean hasSlowDisks() {
      return diskStates.hasSlowDisks();
    }

    @Override
    public long diskDelayNanos(long node) {
      return diskStates.delayNanosOf(node);
    }

    @Override
    public boolean isReceivingFrom(long node) {
      return ports.network().isReceivingFrom(node);
    }
  }

  private final class ForCalls implements PeerCalls.Links {
    @Override
    public Self.Timing timing() {
      return Node.this.timing();
    }

    @Override
    public void after(long delayNanos, Runnable action) {
      Node.this.after(delayNanos, action);
    }

    @Override
    public long incarnation() {
      return peerDisks.incarnation();
    }

    @Override
    public long underWayNanos(long node) {
      return links.underWayNanos(node);
    }

    @Override
    public OptionalLong incarnationOf(long node) {
      return isReachable(node) ? handshake.incarnationForCalls(node) : OptionalLong.empty();
    }

    @Override
    public void send(long node, Segment segment) {
      var from = new ReplicaId(id(), 0);
      var to = new ReplicaId(node, 0);
      Segment.CODEC.write(
          segment, transport.begin(PeerDisks.NODE_GROUP, PeerTransport.CALL_LAYER, from, to));
      transport.end();
    }
  }

  private final class FromPeers implements PeerTransport.Owner, Group.NodeListener {
    @Override
    public void onMessage(int number, int layer, ReplicaId from, ReplicaId to, WireReader content)
        throws MalformedException {
      detector.onHeard(from.node());
      if (layer == PeerTransport.CALL_LAYER) {
        calls.onSegment(from.node(), Segment.CODEC.read(content));
        return;
      }
      var receiver = groups.get(number);
      if (receiver == null || !to.equals(receiver.replica().id())) {
        return; // the group may not have begun here yet, or is deleted
      }
      switch (layer) {
        case PeerTransport.REPLICA_LAYER -> receiver.replica().onMessage(from, content);
        case PeerTransport.GROUP_LAYER -> receiver.onMessage(from, content, this);
        default -> throw new MalformedException("unknown message layer: " + layer);
      }
    }

    @Override
    public void onExisting(KnownGroups existing) {
      groups.learn(existing);
    }

    @Override
    public void onLeading(long node, GroupMessage.Leading report) {
      leaderSpread.onReport(node, report);
    }

    @Override
    public void onDiskState(long node, GroupMessage.DiskState state) {
      diskStates.onState(node, state);
    }

    @Override
    public void onVerdicts(long node, GroupMessage.Verdicts verdicts) {
      fullDisks.onVerdicts(node, verdicts);
    }

    @Override
    public void onLinksMessage(long node, GroupMessage.OfLinks message) {
      links.onMessage(node, message);
    }

    @Override
    public void onSent(long node, int frameBytes) {
      links.backlogs.onSent(node, frameBytes);
    }

    @Override
    public void onReceived(long node, int frameBytes) {
      links.backlogs.onReceived(node, frameBytes);
    }

    @Override
    public void onLinkFrom(long node) {
      detector.onLinkFrom(node);
    }

    @Override
    public void onSuspicion(long node, Suspicion suspicion) {
      if (suspicion == Suspicion.REFUSED) {
        admission.onUnreachable(node);
      } else if (suspicion == Suspicion.BROKEN) {
        // Late, because a flush would delay the votes for the next leader.
        after(4 * settings.timing().electionNanos(), peerDisks::saveDurable);
      }
      detector.onSuspicion(node, suspicion);
      leaderSpread.onSuspicion(node, suspicion);
      if (suspicion != Suspicion.WITHDRAWN) {
        calls.onLinkBroken(node);
      }
      groups().forEach(each -> each.onSuspicion(node, suspicion));
    }
  }

  private Journal journal() {
    if (journal == null) {
      throw new IllegalStateException("the node has not started");
    }
    return journal;
  }

  public boolean hasStarted() {
    return groups.hasStarted();
  }

  /// The group that etcd clients see.
  public Group<R> group() {
    return groups.ofDefault();
  }

  /// All open groups, by number.
  public List<Group<R>> groups() {
    return groups.all();
  }

  /// Opens and deletes the replicas of other groups.
  public GroupTable<R> table() {
    return groups;
  }

  /// Which disks are full or slow.
  public DiskStates diskStates() {
    return diskStates;
  }

  /// How the groups go on while disks are full.
  public FullDisks fullDisks() {
    return fullDisks;
  }

  public Distances distances() {
    return links.distances;
  }

  public Retirement retirement() {
    return retirement;
  }

  /// Calls to and from other nodes.
  public PeerCalls calls() {
    return calls;
  }

  /// Takes the events of the network.
  public Network.Owner networkOwner() {
    return transport;
  }

  public long id() {
    return peers.self();
  }

  /// The nodes of the directory, or the founders until the cluster has been changed.
  public Members members() {
    return peers.members();
  }

  /// Whether a node has the role of a learner. A voter that is still catching up has not.
  public boolean isLearner(long node) {
    var roster = peers.roster();
    return roster == null ? group().replica().isLearner(node) : roster.learners().contains(node);
  }

  /// Whether a node may lack groups for good.
  boolean usesPlacement() {
    var roster = peers.roster();
    return roster != null && roster.usesPlacement();
  }

  /// Whether a node is this one, or has an open link and is not known to be down.
  public boolean isReachable(long node) {
    return node == id() || (detector.isReachable(node) && !peers.isGone(node));
  }

  /// For how long this node has not heard another one that is down; 0 if it is not down. Only a
  /// cluster with several groups or with placement measures that.
  public long downNanos(long node) {
    return detector.downNanos(node);
  }

  /// How often this node has handed a group over because of its load.
  public long loadHandOvers() {
    return leaderSpread.loadHandOvers();
  }

  /// Whether a node supports a feature level, as its last hello said.
  public boolean supports(long node, long level) {
    return handshake.supports(node, level);
  }

  /// Whether the node was started to join a cluster, and has not joined yet. Its ids mean nothing
  /// then.
  public boolean isWithoutIds() {
    return enrolment.isWithoutIds();
  }

  /// Why the node cannot serve clients, and what to do; null if it can.
  public @Nullable String outOfService() {
    var why = startup.outOfService();
    return why == null ? diskFault() : why;
  }

  /// All groups share the disk, and `default` never sleeps.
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

  private void reportService() {
    var now = service();
    if (now != reportedService) {
      reportedService = now;
      serviceListeners.forEach(listener -> listener.accept(now));
    }
  }

  public long incarnation() {
    return peerDisks.incarnation();
  }

  /// The known disk ids of other nodes.
  public Map<Long, DiskId> disks() {
    return peerDisks.disks();
  }

  public DiskId disk() {
    return peerDisks.disk();
  }

  /// Whether every member supports a feature level. The group `default` reaches a level only when
  /// all do, and no earlier version can join after that. So other groups need not hear from a node
  /// that is down.
  public boolean allSupport(long level) {
    return group().replica().featureLevel() >= level
        || members().nodes().keySet().stream().allMatch(node -> supports(node, level));
  }

  /// The reasons for which other nodes refuse this one, by node.
  public Map<Long, String> refusedBy() {
    return admission.refusedBy();
  }

  /// Whether this node waits until more than half of the other voters have admitted it. Only before
  /// it first takes part.
  public boolean isAwaitingAdmission() {
    return startup.isAwaitingAdmission();
  }

  /// Whether this node awaits its admission, and has met no cluster that it would have to join.
  public boolean isFounding() {
    return startup.isAwaitingAdmission() && enrolment.obstacle() == null;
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

  /// The only source of randomness.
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
    return transport.damagedFrames();
  }

  /// Handles all queued events. After a stall it only asks to be called again.
  ///
  /// @return whether to call it again at once, after reading the sockets
  public boolean turn() {
    for (int round = 0; round < MAX_ROUNDS; round++) {
      long now = ports.clock().getAsLong();
      if (hasStalled(now)) {
        return true;
      }
      if (!round(now)) {
        return false;
      }
    }
    return true;
  }

  /// Whether the loop has stood still since the last round, because of a slow flush or a pause of
  /// the machine. Then messages of other nodes are still unread in the sockets, and must be handled
  /// before any timeout. Otherwise a leader that has its followers' answers would step down, and a
  /// follower would leave a leader that was never silent.
  private boolean hasStalled(long now) {
    boolean stalled = now - lastRound > settings.timing().heartbeatNanos();
    lastRound = now;
    return stalled;
  }

  private boolean round(long now) {
    timers.run(now);
    releaseDurable();
    startup.turn(now);
    for (var each : groups.awake()) {
      if (each.wantsTurn(now)) {
        each.turn(now);
      }
    }
    // Other nodes get a leader's entries while its own disk still writes them.
    transport.flush();
    if (journal().pendingBytes() > 0 && !journal().isFlushing()) {
      peerDisks.saveDurable();
    }
    journal().flush(now, mayFlushInTurn());
    releaseDurable();
    applyEntries();
    checkHealth(now);
    reportService();
    transport.flush();
    for (var each : groups.awake()) {
      if (each.wantsTurn(now) || each.replica().wantsApply()) {
        return true;
      }
    }
    return false;
  }

  private void checkHealth(long now) {
    long diskDelay = 0;
    for (var each : groups.awake()) {
      each.checkFitness(now);
      diskDelay = Math.max(diskDelay, each.replica().diskDelayNanos(now));
    }
    diskStates.turn(now, diskDelay, journal().durable());
    if (diskStates.needsProbe(now)) {
      journal().probe();
    }
    fullDisks.turn(now);
    shrinkJournalIfNeeded();
  }

  /// On a disk that has used up its reserve, only the journal can free space without taking some
  /// first.
  private void shrinkJournalIfNeeded() {
    boolean isNeeded = !diskStates.space().hasReserveLeft();
    if (isNeeded != journal().isFrugal()) {
      journal().setFrugal(isNeeded);
      if (isNeeded) {
        peerDisks.checkpointNow();
        groups().forEach(each -> each.replica().trimLog());
      }
    }
  }

  /// Applies entries of all groups for one slice of time. If it is over too early, the next round
  /// continues with the next group.
  private void applyEntries() {
    long start = ports.clock().getAsLong();
    long left = APPLY_SLICE_NANOS;
    var all = groups.awake();
    int first = firstToApply;
    for (int i = 0; i < all.size() && left > 0; i++) {
      int place = (first + i) % all.size();
      var replica = all.get(place).replica();
      if (replica.wantsApply()) {
        replica.apply(left);
        firstToApply = place + 1;
        left = APPLY_SLICE_NANOS - (ports.clock().getAsLong() - start);
      }
    }
  }

  private boolean mayFlushInTurn() {
    if (journal().pendingBytes() > SMALL_FRAME_BYTES) {
      return false;
    }
    int pending = 0;
    for (var each : groups.awake()) {
      pending += each.pendingProposals();
    }
    return pending <= 1;
  }

  private void releaseDurable() {
    if (hasNewDurable) {
      hasNewDurable = false;
      handshake.onDurable(journal().durable());
      peerDisks.onDurable();
      groups.onDurable();
    }
  }

  /// When to call [#turn] even if nothing comes in.
  public long nextDeadline() {
    long deadline = Math.min(journal().nextDeadline(), timers.nextDeadline());
    deadline = Math.min(deadline, startup.nextDeadline(lastRound));
    deadline = Math.min(deadline, diskStates.nextDeadline(lastRound, journal().isFlushing()));
    deadline = Math.min(deadline, fullDisks.nextDeadline());
    for (var each : groups.awake()) {
      deadline = Math.min(deadline, each.nextDeadline());
    }
    return deadline;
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

package io.quorate.node;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.consensus.Era;
import io.quorate.consensus.Input.Suspicion;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Self;
import io.quorate.journal.DamageException;
import io.quorate.journal.Disk;
import io.quorate.journal.DiskException;
import io.quorate.journal.DiskId;
import io.quorate.journal.Identity;
import io.quorate.journal.Journal;
import io.quorate.replica.JournalHistory;
import io.quorate.replica.Replica;
import io.quorate.replica.ReplicaListener;
import io.quorate.replica.SharedBudget;
import io.quorate.replica.StateMachine;
import io.quorate.replica.Worker;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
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

  /// The memory of requests that wait for a group, and of their commands.
  private static final long REQUEST_BYTES = 160 << 20;

  /// The memory of entries that wait to be applied. Later ones are read back from the journal.
  private static final long UNAPPLIED_BYTES = 32 << 20;

  /// The undecided entries of all groups may take as much memory as those of this many full groups.
  private static final int FULL_GROUPS = 4;

  /// If more groups are awake, they share the memory for decided entries of this many.
  private static final int FULL_WINDOWS = 32;

  /// What is fixed for the life of a node.
  ///
  /// @param self this node's id
  /// @param members the nodes that the cluster began with
  /// @param firstEra the settings with which a new cluster begins
  /// @param protocols finds a protocol by its name
  /// @param version the software version, for people
  /// @param snapshotBytes see [Replica.Settings]
  public record Settings(
      long self,
      Members members,
      FirstEra firstEra,
      Function<String, Protocol> protocols,
      String version,
      Self.Timing timing,
      Self.Limits limits,
      Journal.Options journal,
      long snapshotBytes) {}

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
    StateMachine<R> open(int group, String directory);

    /// Deletes what a crash has left of the groups with numbers from `from` to `to`, which is
    /// exclusive. Called by the storage worker.
    void deleteRemains(int from, int to);
  }

  private final Settings settings;
  private final Ports ports;
  private final StateMachines<R> stateMachines;
  private final PeerDisks peerDisks;
  private final PeerTransport transport;
  private final FailureDetector detector;
  private final SharedBudget requests = new SharedBudget(REQUEST_BYTES);
  private final SharedBudget unapplied = new SharedBudget(UNAPPLIED_BYTES);
  private final SharedBudget undecided;
  private final Timers timers = new Timers();
  private final LeaderSpread<R> leaderSpread = new LeaderSpread<>(this);
  private final Checkpoints<R> checkpoints = new Checkpoints<>(this);

  /// What earlier lives of the node have journaled, by group. Empty after the start.
  private final Map<Integer, JournalHistory> histories = new TreeMap<>();

  /// The open groups, by number.
  private final Map<Integer, Group<R>> byNumber = new TreeMap<>();

  /// The same groups. Replaced by each change, so a callback may open a group during a turn.
  private List<Group<R>> groups = List.of();

  /// The groups that do not sleep. Rounds handle only these.
  private List<Group<R>> awake = List.of();

  private boolean isAwakeCurrent;

  /// Deleted groups, which may still have data here.
  private final Map<Integer, Group<R>> retired = new TreeMap<>();

  private @Nullable Journal journal;
  private @Nullable Group<R> group;
  private boolean isAwaitingAdmission;
  private boolean isWithheld;
  private boolean sendsHeartbeats;

  /// The place of the group that applies its entries first in the next round.
  private int firstToApply;

  /// Until then a node with data waits for other nodes to say whether its data directory is an
  /// older copy.
  private long listensUntil = Long.MAX_VALUE;

  private boolean hasNewDurable;
  private long lastRound;

  public Node(Settings settings, Ports ports, StateMachines<R> stateMachines) {
    this.settings = settings;
    this.ports = ports;
    this.stateMachines = stateMachines;
    this.undecided = new SharedBudget(FULL_GROUPS * settings.limits().undecidedBytes());
    this.peerDisks =
        new PeerDisks(
            settings.members(),
            settings.firstEra()::isVoter,
            settings.self(),
            settings.version(),
            this::agreement,
            () -> group != null && group.replica().hasBegun(),
            () -> group == null ? 0 : group.replica().featureLevel(),
            ports.log());
    this.transport =
        new PeerTransport(
            settings.self(), ports.network(), peerDisks, new FromPeers(), ports.log());
    this.detector =
        new FailureDetector(
            settings.members().others(settings.self()).stream().map(Members.Member::id).toList(),
            settings.timing(),
            node -> peerDisks.understands(node, new GroupMessage.Ping()),
            this::onLiveness);
  }

  /// Opens the data directory, replays the journal and begins a new life. Links to other nodes may
  /// be opened afterwards.
  ///
  /// @throws DamageException if journal or store are damaged: the node must not take part in any
  ///   group
  /// @throws DiskException if the directory belongs to another node or cluster, or the disk fails
  public void start() throws DamageException {
    var identity = identity();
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
    settings
        .members()
        .others(settings.self())
        .forEach(other -> ports.network().connect(other.id(), other.peerUrls()));
    var firstEra = settings.firstEra().among(settings.members());
    var made = openGroup(opened, historyOf(DEFAULT_GROUP), DEFAULT_GROUP, firstEra);
    group = made;
    openOthers(opened);
    isAwaitingAdmission = !made.replica().hasBegun();
    lastRound = ports.clock().getAsLong();
    if (made.replica().hasBegun() && !peerDisks.hasHeardOthers()) {
      withhold(true);
      listensUntil = lastRound + settings.timing().electionNanos();
    }
  }

  /// Opens all groups in the journal. A new segment of the journal must contain a checkpoint of
  /// each, so this cannot wait for the directory of groups.
  private void openOthers(Journal opened) throws DamageException {
    histories.remove(DEFAULT_GROUP);
    for (var each : histories.entrySet()) {
      int number = each.getKey();
      var era = each.getValue().era();
      if (era != null) {
        openGroup(opened, each.getValue(), number, era);
      }
    }
    histories.clear();
  }

  // Groups beside the default one

  /// This node's replica of another group. It begins now unless the journal knows it.
  ///
  /// @param firstEra the same on all nodes
  /// @throws DamageException if the store is damaged, or has another origin than the group
  public Group<R> open(int number, Era firstEra) throws DamageException {
    var known = byNumber.get(number);
    if (known != null) {
      return known;
    }
    var made = openGroup(journal(), new JournalHistory(settings.protocols()), number, firstEra);
    made.replica().requireOrigin(firstEra.origin());
    made.replica().withhold(isWithheld);
    made.replica().begin();
    return made;
  }

  /// Takes the replica of another group out of service. Its data stay until [#delete].
  public void retire(int number) {
    require(number != DEFAULT_GROUP, "the default group cannot be deleted");
    var closed = byNumber.remove(number);
    if (closed != null) {
      groups = List.copyOf(byNumber.values());
      isAwakeCurrent = false;
      closed.replica().withhold(true); // its listeners learn that it has no leader any more
      closed.stop();
      retired.put(number, closed);
    }
  }

  /// Deletes the data of a retired group. Before this call, the directory of groups must be durable
  /// without the group, because no start can open it afterwards.
  public void delete(int number) {
    var closed = retired.get(number);
    if (closed != null) {
      closed.replica().delete(() -> retired.remove(number));
    }
  }

  /// Deletes the data of all groups up to a number that are neither open nor retired. A crash may
  /// have undone their removal after the journal had forgotten them. All groups of the durable
  /// directory must be open.
  public void deleteRemains(int lastNumber) {
    var kept = new TreeSet<>(byNumber.keySet());
    kept.addAll(retired.keySet());
    kept.add(lastNumber + 1);
    for (int number : kept.headSet(lastNumber + 1)) {
      int next = kept.tailSet(number + 1).first();
      if (number + 1 < next) {
        ports.storage().run(() -> stateMachines.deleteRemains(number + 1, next), () -> {});
      }
    }
  }

  /// For this time, no node hands groups over just to spread their leaders. The request may not
  /// reach every node.
  public void keepLeaders(long nanos) {
    group().keepLeaders(nanos);
  }

  private String agreement() {
    return group().replica().era().agreement();
  }

  private Identity identity() throws DamageException {
    var members = settings.members();
    var found = Identity.read(ports.disk());
    if (found == null) {
      return Identity.create(
          ports.disk(), settings.self(), members.cluster(), ports.random(), settings.journal());
    }
    if (found.node() != settings.self() || found.cluster() != members.cluster()) {
      throw new ForeignDiskException(
          ("the data directory belongs to node %x of cluster %x, but this is node %x of cluster %x:"
                  + " choose another --data-dir, or start with the --name, --initial-cluster and"
                  + " --initial-cluster-token with which it was created")
              .formatted(found.node(), found.cluster(), settings.self(), members.cluster()));
    }
    return found;
  }

  private void replay(long frame, int groupNumber, int type, Bytes content)
      throws MalformedException {
    if (groupNumber == PeerDisks.NODE_GROUP) {
      peerDisks.add(frame, type, content);
    } else {
      historyOf(groupNumber).add(frame, type, content);
    }
  }

  private JournalHistory historyOf(int groupNumber) {
    return histories.computeIfAbsent(
        groupNumber, number -> new JournalHistory(settings.protocols()));
  }

  private Group<R> openGroup(Journal opened, JournalHistory history, int number, Era firstEra)
      throws DamageException {
    var id = new ReplicaId(settings.self(), 1);
    var self =
        new Self(id, peerDisks.incarnation(), ports.random(), settings.timing(), settings.limits());
    var made =
        new Group<R>(
            number,
            id,
            peerDisks.incarnation(),
            settings.timing().electionNanos(),
            ports.clock(),
            ports.wallClock(),
            requests,
            new ToNodes(number, id),
            listener -> openReplica(opened, number, self, history, firstEra, listener));
    byNumber.put(number, made);
    groups = List.copyOf(byNumber.values());
    isAwakeCurrent = false;
    if (number != DEFAULT_GROUP && !sendsHeartbeats) {
      sendsHeartbeats = true;
      after(0, this::heartbeat);
      leaderSpread.begin();
    }
    return made;
  }

  private void heartbeat() {
    after(detector.intervalNanos(), this::heartbeat);
    if (!isWithheld) {
      group().sendToOthers(new GroupMessage.Ping());
    }
    detector.tick();
  }

  private void onLiveness(long node, boolean isDown) {
    leaderSpread.onLivenessChange();
    for (var each : groups) {
      if (isDown) {
        each.replica().onNodeDown(node);
      } else {
        each.replica().onNodeUp();
      }
    }
  }

  private Replica<R> openReplica(
      Journal opened,
      int number,
      Self self,
      JournalHistory history,
      Era firstEra,
      ReplicaListener<R> listener)
      throws DamageException {
    var stateMachine = stateMachines.open(number, history.directory());
    return new Replica<>(
        new Replica.Settings(
            number, self, settings.protocols(), settings.snapshotBytes(), number != DEFAULT_GROUP),
        new Replica.Ports(
            opened,
            transport.outboxOf(number, self.id()),
            ports.storage(),
            ports.reader(),
            ports.clock(),
            detector,
            new Replica.Memory(undecided.part(), unapplied.part(), this::windowBytes)),
        history,
        firstEra.withOrigin(stateMachine.origin()),
        stateMachine,
        listener);
  }

  private long windowBytes() {
    long most = settings.limits().windowBytes();
    return Math.min(most, FULL_WINDOWS * most / Math.max(1, awake().size()));
  }

  private List<Group<R>> awake() {
    if (!isAwakeCurrent) {
      isAwakeCurrent = true;
      awake = groups.stream().filter(each -> !each.replica().isAsleep()).toList();
    }
    return awake;
  }

  private final class ToNodes implements Group.Sender {
    private final int number;
    private final ReplicaId from;

    ToNodes(int number, ReplicaId from) {
      this.number = number;
      this.from = from;
    }

    @Override
    public void send(ReplicaId to, GroupMessage message) {
      if (peerDisks.understands(to.node(), message)) {
        GroupMessage.CODEC.write(
            message, transport.begin(number, PeerTransport.GROUP_LAYER, from, to));
        transport.end();
      }
    }

    @Override
    public long roundTripNanos(ReplicaId to) {
      return ports.network().roundTripNanos(to.node());
    }

    @Override
    public void onSleepChange() {
      isAwakeCurrent = false;
    }
  }

  private final class FromPeers implements PeerTransport.Owner {
    @Override
    public void onMessage(int number, int layer, ReplicaId from, ReplicaId to, WireReader content)
        throws MalformedException {
      detector.onHeard(from.node());
      var receiver = byNumber.get(number);
      if (receiver == null || !to.equals(receiver.replica().id())) {
        return; // the group may not have begun here yet, or is deleted
      }
      switch (layer) {
        case PeerTransport.REPLICA_LAYER -> receiver.replica().onMessage(from, content);
        case PeerTransport.GROUP_LAYER -> receiver.onMessage(from, content);
        default -> throw new MalformedException("unknown message layer: " + layer);
      }
    }

    @Override
    public void onSuspicion(long node, Suspicion suspicion) {
      if (suspicion == Suspicion.REFUSED) {
        peerDisks.onUnreachable(node);
      } else if (suspicion == Suspicion.BROKEN) {
        // Late, because a flush would delay the votes for the next leader.
        after(4 * settings.timing().electionNanos(), peerDisks::saveDurable);
      }
      detector.onSuspicion(node, suspicion);
      leaderSpread.onSuspicion(node, suspicion);
      groups.forEach(each -> each.onSuspicion(node, suspicion));
    }
  }

  private Journal journal() {
    if (journal == null) {
      throw new IllegalStateException("the node has not started");
    }
    return journal;
  }

  public boolean hasStarted() {
    return group != null;
  }

  /// The group that etcd clients see.
  public Group<R> group() {
    if (group == null) {
      throw new IllegalStateException("the node has not started");
    }
    return group;
  }

  /// All open groups, by number.
  public List<Group<R>> groups() {
    return groups;
  }

  /// Takes the events of the network.
  public Network.Owner networkOwner() {
    return transport;
  }

  public long id() {
    return settings.self();
  }

  public Members members() {
    return settings.members();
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
    return group().replica().featureLevel() >= level || peerDisks.allSupport(level);
  }

  /// The reasons for which other nodes refuse this one, by node.
  public Map<Long, String> refusedBy() {
    return peerDisks.refusedBy();
  }

  /// Whether this node waits until more than half of the other voters have admitted it. Only before
  /// it first takes part.
  public boolean isAwaitingAdmission() {
    return isAwaitingAdmission;
  }

  @Override
  public Self.Timing timing() {
    return settings.timing();
  }

  @Override
  public long now() {
    return ports.clock().getAsLong();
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
    beginGroup();
    listen(now);
    for (var each : awake()) {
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
    transport.flush();
    for (var each : awake()) {
      if (each.wantsTurn(now) || each.replica().wantsApply()) {
        return true;
      }
    }
    return false;
  }

  /// Applies entries of all groups for one slice of time. If it is over too early, the next round
  /// continues with the next group.
  private void applyEntries() {
    long start = ports.clock().getAsLong();
    long left = APPLY_SLICE_NANOS;
    var all = awake();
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

  /// Withholds the replica until it is safe. An older copy of a data directory lacks the latest
  /// promises of its node, and another node may know that. So a node with data sends nothing before
  /// all others have answered, are unreachable, or were silent for an election timeout. If one of
  /// them says that it has an older copy, it stays withheld.
  private void listen(long now) {
    if (peerDisks.outdatedReason() != null) {
      listensUntil = Long.MAX_VALUE;
      withhold(true);
    } else if (listensUntil != Long.MAX_VALUE
        && (now >= listensUntil || peerDisks.hasHeardOthers())) {
      listensUntil = Long.MAX_VALUE;
      withhold(false);
    }
  }

  private void withhold(boolean isWithheldNow) {
    isWithheld = isWithheldNow;
    groups.forEach(each -> each.replica().withhold(isWithheldNow));
  }

  private void beginGroup() {
    if (isAwaitingAdmission && peerDisks.isAdmitted()) {
      isAwaitingAdmission = false;
      group().replica().begin();
    }
  }

  private boolean mayFlushInTurn() {
    if (journal().pendingBytes() > SMALL_FRAME_BYTES) {
      return false;
    }
    int pending = 0;
    for (var each : awake()) {
      pending += each.pendingProposals();
    }
    return pending <= 1;
  }

  private void releaseDurable() {
    if (hasNewDurable) {
      hasNewDurable = false;
      peerDisks.onDurable(journal().durable());
      awake().forEach(each -> each.replica().onDurable());
      List.copyOf(retired.values()).forEach(each -> each.replica().onDurable());
    }
  }

  /// When to call [#turn] even if nothing comes in.
  public long nextDeadline() {
    long deadline = Math.min(journal().nextDeadline(), timers.nextDeadline());
    deadline = Math.min(deadline, listensUntil);
    for (var each : awake()) {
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
    groups.forEach(each -> each.replica().close());
    retired.values().forEach(each -> each.replica().close());
    if (journal != null) {
      journal.close();
    }
    return true;
  }
}

package io.quorate.node;

import static io.quorate.base.InvariantException.require;
import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.consensus.Links;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Self;
import io.quorate.journal.DamageException;
import io.quorate.journal.Journal;
import io.quorate.node.distance.Distances;
import io.quorate.node.messages.GroupMessage;
import io.quorate.node.peers.KnownGroups;
import io.quorate.node.settings.NodePorts;
import io.quorate.node.settings.NodeSettings;
import io.quorate.replica.Replica;
import io.quorate.replica.ReplicaPorts;
import io.quorate.replica.ReplicaSettings;
import io.quorate.replica.catchup.ImageLimits;
import io.quorate.replica.log.FormerLogs;
import io.quorate.replica.log.JournalHistory;
import io.quorate.replica.ports.DiskSpace;
import io.quorate.replica.ports.ImageEvent;
import io.quorate.replica.ports.Liveness;
import io.quorate.replica.ports.Outbox;
import io.quorate.replica.ports.ReplicaListener;
import io.quorate.replica.ports.SharedBudget;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// The groups of a node: opens their replicas, knows which are awake, and deletes their data.
///
/// @param <R> the result of a command
public final class GroupTable<R> {
  /// The memory budget for requests that wait for a group, including their commands.
  private static final long REQUEST_BYTES = 160 << 20;

  /// What the groups need from their node.
  interface NodeAccess extends Liveness {
    long id();

    long incarnation();

    Journal journal();

    Outbox outboxOf(int group, ReplicaId from);

    /// Sends a message, unless the other node does not understand it.
    void send(int group, ReplicaId from, ReplicaId to, GroupMessage message);

    Links links();

    Distances distances();

    /// Called when a group other than `default` has been opened.
    void onOtherGroup();
  }

  private final NodeAccess node;
  private final NodeSettings settings;
  private final NodePorts ports;
  private final Node.StateMachines<R> stateMachines;
  private long sharedUntil = Long.MIN_VALUE;

  private final SharedBudget requests = new SharedBudget(REQUEST_BYTES);
  private final SharedBudget unapplied;
  private final SharedBudget early;
  private final SharedBudget undecided;
  private final DiskSpace space;
  private final ImageLimits images;

  /// What the node has journaled before this start, by group. Empty once the groups are open.
  private final Map<Integer, JournalHistory> histories = new TreeMap<>();

  /// The open groups, by number.
  private final Map<Integer, Group<R>> byNumber = new TreeMap<>();

  /// The open groups as an immutable list. Each change replaces the list, so a callback may open a
  /// group while the node loop iterates over it.
  private List<Group<R>> groups = List.of();

  /// The groups that are not asleep. The rounds of the node loop handle only these.
  private List<Group<R>> awake = List.of();

  private boolean isAwakeCurrent;

  /// The groups that were [retired][#retire], by number. They are out of service, and may still
  /// have data on this node.
  private final Map<Integer, Group<R>> retired = new TreeMap<>();

  /// The numbers of the groups whose replica the node has deleted since it started.
  private final BitSet deleted = new BitSet();

  private @Nullable Group<R> ofDefault;
  private @Nullable FormerLogs formerLogs;
  private BiConsumer<Integer, ImageEvent> imageListener = (_, _) -> {};
  private boolean isWithheld;
  private KnownGroups known = KnownGroups.NONE;

  GroupTable(
      NodeAccess node,
      NodeSettings settings,
      NodePorts ports,
      Node.StateMachines<R> stateMachines,
      DiskSpace space) {
    this.node = node;
    this.settings = settings;
    this.ports = ports;
    this.stateMachines = stateMachines;
    this.undecided = new SharedBudget(settings.budgets().undecided());
    this.unapplied = new SharedBudget(settings.budgets().unapplied());
    this.early = new SharedBudget(settings.budgets().early());
    this.space = space;
    this.images = new ImageLimits(settings.catchUpBytesPerSecond(), space);
  }

  // The methods below run while the node starts.

  /// Adds an item that the node journaled before this start to the history of its group, during the
  /// replay of the journal.
  void replay(long frame, int number, int type, Bytes content) throws MalformedException {
    histories.computeIfAbsent(number, this::emptyHistory).add(frame, type, content);
  }

  private JournalHistory emptyHistory(int number) {
    return new JournalHistory(settings.protocols().apply(number));
  }

  /// Compares all stored states with the journal. This must run before any store is opened, because
  /// opening a store creates what is missing, and deletes what seems to be left over.
  void requireStates(@Nullable String precedingFile) throws DamageException {
    histories.computeIfAbsent(Node.DEFAULT_GROUP, this::emptyHistory);
    stateMachines.requireContinuedBy(node.id(), histories, precedingFile);
  }

  /// Opens `default` and all groups in the journal. A new segment of the journal must contain a
  /// checkpoint of each group, so this cannot wait until the directory of groups is known.
  ///
  /// @param own the replica of `default`
  /// @param era the era with which that replica begins, unless the journal records one
  void openAll(ReplicaId own, Era era) throws DamageException {
    var former = new FormerLogs(node.journal());
    formerLogs = former;
    histories.forEach((number, history) ->
        history.formerLogs(node.journal(), number, ports.reader()).forEach(former::add));
    var journaled = requireNonNull(histories.remove(Node.DEFAULT_GROUP));
    ofDefault = add(Node.DEFAULT_GROUP, own, journaled, era);
    for (var each : histories.entrySet()) {
      var history = each.getValue();
      var last = history.era();
      if (last != null) {
        add(each.getKey(), new ReplicaId(node.id(), history.addedIn()), history, last);
      }
    }
    histories.clear();
  }

  // The methods below open and delete the replicas of groups other than `default`.

  /// Opens this node's replica of a new group, and starts the group's first era.
  ///
  /// @param firstEra the same on all nodes
  /// @throws DamageException if the store is damaged, or has another origin than the group
  public Group<R> begin(int number, Era firstEra) throws DamageException {
    var made = add(number, new ReplicaId(node.id(), 1), emptyHistory(number), firstEra);
    made.replica().requireOrigin(firstEra.origin());
    made.replica().withhold(withholds(made));
    made.replica().begin();
    return made;
  }

  /// Opens a replica that a later era has added. It has no state until it has received an image.
  ///
  /// @param era a confirmed era that names the replica
  /// @throws DamageException if the store is damaged
  public Group<R> join(int number, ReplicaId own, Era era) throws DamageException {
    var history = JournalHistory.ofJoining(settings.protocols().apply(number), own.era());
    var made = add(number, own, history, era);
    made.replica().withhold(withholds(made));
    made.replica().join(deleted.get(number));
    return made;
  }

  /// Takes the replica of a group other than `default` out of service. Its data stay until
  /// [#delete].
  public void retire(int number) {
    require(number != Node.DEFAULT_GROUP, "the default group cannot be deleted");
    var closed = byNumber.remove(number);
    if (closed != null) {
      onChange();
      closed.onElectionEvent(_ -> {}); // do not log the retirement as a loss of the leader
      closed.replica().withhold(true); // its listeners learn that it has no leader any more
      closed.leave();
      retired.put(number, closed);
      formerLogs().add(closed.replica().formerLog());
    }
  }

  /// Deletes the data of a retired group. The replica's removal from the directory of groups must
  /// be durable before this call, because a restart could not open the replica afterwards.
  ///
  /// @param then runs when the journal has recorded the deletion durably
  public void delete(int number, Runnable then) {
    var closed = retired.get(number);
    if (closed != null) {
      closed
          .replica()
          .delete(() -> {
            retired.remove(number);
            space.forget(number);
            deleted.set(number);
            then.run();
          });
    }
  }

  /// Whether a replica waits for its deletion. No other replica of its group can be opened until
  /// then.
  public boolean isRetired(int number) {
    return retired.containsKey(number);
  }

  /// Deletes the data of all groups with numbers up to `lastNumber` that are neither open nor
  /// retired. Such data can exist because a crash may have undone their removal after the journal
  /// had forgotten the group. Before this call, all replicas that the durable directory of groups
  /// places on this node must have been opened.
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

  /// Whether a replica of a deleted group is still open, or waits for its deletion.
  boolean hasDeletedReplica(KnownGroups by) {
    return byNumber.keySet().stream().anyMatch(by::isDeleted)
        || retired.keySet().stream().anyMatch(by::isDeleted);
  }

  /// Removes the dead data of the deleted groups in a range of numbers from all files, on the
  /// storage worker; see [Node.StateMachines#erase].
  void erase(int from, int to, Consumer<Boolean> done) {
    ports.storage().run(() -> stateMachines.erase(from, to, done), () -> {});
  }

  FormerLogs formerLogs() {
    return requireNonNull(formerLogs);
  }

  /// Reads decided entries of a group's present replica, or of an earlier one on this node.
  ///
  /// @param then receives the entries; the list is empty if the journal lacks the first one
  public void readDecided(int number, long from, int maxBytes, Consumer<List<Entry>> then) {
    var group = byNumber.get(number);
    if (group != null && group.replica().holdsEntry(from)) {
      group.replica().readApplied(from, maxBytes, then);
    } else {
      formerLogs().read(number, from, maxBytes, then);
    }
  }

  // The methods below track the groups that this node or another one knows to be deleted.

  KnownGroups known() {
    return known;
  }

  /// Learns which groups exist or are deleted, from this node's directory of groups or from another
  /// node's, and fences the replicas of deleted groups. A fenced replica takes no part and serves
  /// no call, until this node's directory retires it. Otherwise the old voters of a group that was
  /// recovered without them could return and form a quorum.
  public void learn(KnownGroups more) {
    int deletions = known.deletions();
    known = known.with(more);
    if (known.deletions() == deletions) {
      return;
    }
    // The list of deleted groups is sent to the nodes that count as down, because a node that is
    // only paused will find the list in its socket when it resumes.
    tellDeletions(node::isDown);
    for (var group : groups) {
      if (known.isDeleted(group.number())) {
        group.replica().withhold(true);
        group.leave();
      }
    }
  }

  /// Tells some nodes which groups are deleted. A node that connects anew learns that in the
  /// handshake.
  void tellDeletions(LongPredicate isMeant) {
    if (known.deletions() > 0) {
      ofDefault().sendToOthers(new GroupMessage.Existing(known), isMeant);
    }
  }

  private boolean withholds(Group<R> group) {
    return isWithheld || known.isDeleted(group.number());
  }

  private Group<R> add(int number, ReplicaId id, JournalHistory history, Era era)
      throws DamageException {
    require(
        !byNumber.containsKey(number) && !retired.containsKey(number),
        "group %s is opened twice",
        number);
    var self =
        new Self(
            id,
            node.incarnation(),
            ports.random(),
            settings.timing(),
            settings.limits(),
            node.links());
    var made =
        new Group<R>(
            number,
            id,
            node.incarnation(),
            settings.timing().electionNanos(),
            ports.clock(),
            ports.wallClock(),
            requests,
            new ToNodes(number, id),
            listener -> openReplica(number, self, history, era, listener));
    byNumber.put(number, made);
    onChange();
    if (number != Node.DEFAULT_GROUP) {
      node.onOtherGroup();
    }
    if (known.isDeleted(number)) {
      // The group that was just opened is already known to be deleted. This node's directory of
      // groups lags behind, and has only just created it.
      made.leave();
    }
    return made;
  }

  private Replica<R> openReplica(
      int number, Self self, JournalHistory history, Era era, ReplicaListener<R> listener)
      throws DamageException {
    var stateMachine = stateMachines.open(number, history.directory(), space.forGroup(number));
    return new Replica<>(
        new ReplicaSettings(
            number,
            self,
            settings.protocols().apply(number),
            settings.snapshotBytes(),
            number == Node.DEFAULT_GROUP),
        new ReplicaPorts(
            node.journal(),
            node.outboxOf(number, self.id()),
            ports.storage(),
            ports.reader(),
            ports.clock(),
            node,
            node.distances(),
            new ReplicaPorts.Memory(
                undecided.part(), unapplied.part(), early.part(), this::windowBytes),
            images),
        history,
        era.number() == 1 ? era.withOrigin(stateMachine.origin()) : era,
        stateMachine,
        listener);
  }

  private void onChange() {
    groups = List.copyOf(byNumber.values());
    isAwakeCurrent = false;
  }

  private long windowBytes() {
    long most = settings.limits().windowBytes();
    return Math.min(most, settings.budgets().windows() / Math.max(1, awake().size()));
  }

  /// Sets the time until which the node's clients count as using several groups. During that time,
  /// each group may have fewer bytes of proposals in flight.
  public void shareUntil(long time) {
    sharedUntil = time;
  }

  private final class ToNodes implements GroupHost {
    private final int number;
    private final ReplicaId from;

    ToNodes(int number, ReplicaId from) {
      this.number = number;
      this.from = from;
    }

    @Override
    public void send(ReplicaId to, GroupMessage message) {
      node.send(number, from, to, message);
    }

    @Override
    public Distances distances() {
      return node.distances();
    }

    @Override
    public boolean isShared() {
      return ports.clock().getAsLong() < sharedUntil;
    }

    @Override
    public void onSleepChange() {
      isAwakeCurrent = false;
    }

    @Override
    public void onImage(ImageEvent event) {
      imageListener.accept(number, event);
    }
  }

  // The methods below concern all groups, including `default`.

  boolean hasStarted() {
    return ofDefault != null;
  }

  Group<R> ofDefault() {
    if (ofDefault == null) {
      throw new IllegalStateException("the node has not started");
    }
    return ofDefault;
  }

  /// An open group; null if there is none with this number.
  public @Nullable Group<R> get(int number) {
    return byNumber.get(number);
  }

  List<Group<R>> all() {
    return groups;
  }

  List<Group<R>> awake() {
    if (!isAwakeCurrent) {
      isAwakeCurrent = true;
      awake = groups.stream().filter(each -> !each.replica().isAsleep()).toList();
    }
    return awake;
  }

  /// Sets the listener that logs events about the images that the node receives. It also gets the
  /// number of the group.
  public void onImage(BiConsumer<Integer, ImageEvent> listener) {
    imageListener = listener;
  }

  /// The bytes of images that the node has received since its start.
  public long receivedBytes() {
    return images.receivedBytes();
  }

  boolean isWithheld() {
    return isWithheld;
  }

  /// Keeps all replicas of the node from taking part in their groups, or lets them take part again;
  /// see [Replica#withhold].
  void withhold(boolean isWithheldNow) {
    if (isWithheld != isWithheldNow) {
      isWithheld = isWithheldNow;
      groups.forEach(each -> each.replica().withhold(withholds(each)));
    }
  }

  /// Tells the awake and the retired replicas that more frames of the journal have become durable.
  void onDurable() {
    awake().forEach(each -> each.replica().onDurable());
    List.copyOf(retired.values()).forEach(each -> each.replica().onDurable());
  }

  void close() {
    groups.forEach(each -> each.replica().close());
    retired.values().forEach(each -> each.replica().close());
  }

  /// Returns the groups whose image does not fit on the disk, with the bytes that each needs; see
  /// [ImageLimits#shortages].
  public SortedMap<Integer, Long> shortages() {
    return images.shortages(ports.clock().getAsLong());
  }
}

package io.quorate.replica;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.consensus.BatchId;
import io.quorate.consensus.Effects;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.consensus.Input;
import io.quorate.consensus.Leadership;
import io.quorate.consensus.Message;
import io.quorate.consensus.Payload;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.ReadId;
import io.quorate.consensus.Refusal;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Self;
import io.quorate.consensus.Standing;
import io.quorate.consensus.Status;
import io.quorate.journal.DamageException;
import io.quorate.journal.Journal;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// One replica of one group. Steps the era's consensus machine, journals its records, sends its
/// messages once their records are durable, applies decided entries, and catches up when the
/// machine is left behind. A decided stop-sign replaces the machine by that of the next era.
///
/// Belongs to one loop, which calls [#step], then flushes the journal, then calls [#onDurable] as
/// frames become durable, then [#apply]. All other methods only queue.
///
/// @param <R> the result of a command
public final class Replica<R> {
  /// @param group the group's number, in journal and messages
  /// @param self the consensus machine's own identity and settings
  /// @param protocols finds a protocol by its name
  /// @param snapshotBytes the state machine is made durable after this many journaled bytes, which
  ///   bounds how much a start replays
  /// @param isDefault whether the group holds the directory: it never sleeps, and catches up first
  public record Settings(
      int group,
      Self self,
      Function<String, Protocol> protocols,
      long snapshotBytes,
      boolean isDefault) {}

  /// The environment of the replica.
  ///
  /// @param storage makes state machines durable and fills them
  /// @param reader reads journal and images
  /// @param clock monotonic nanoseconds
  /// @param memory what the replica may hold in memory
  /// @param images the limits that it shares with the other replicas of the node
  public record Ports(
      Journal journal,
      Outbox outbox,
      Worker storage,
      Worker reader,
      LongSupplier clock,
      Liveness liveness,
      Proximity proximity,
      Memory memory,
      ImageLimits images) {}

  /// The memory of a replica for entries, in bytes.
  ///
  /// @param undecided undecided entries; if there is no room, new batches are refused
  /// @param unapplied entries that wait to be applied; later ones are read back from the journal
  /// @param early messages of an era that the replica has not entered yet
  /// @param window the present limit for decided entries, which are kept for replicas that lag a
  ///   little
  public record Memory(
      SharedBudget.Part undecided,
      SharedBudget.Part unapplied,
      SharedBudget.Part early,
      LongSupplier window) {}

  /// Nanoseconds that applied commands may wait before they are written to the storage. With few
  /// writes per second, a shorter delay costs more than the writes themselves.
  private static final long FLUSH_DELAY_NANOS = 50_000_000;

  /// Decided entries that a member may lack and still be in step.
  private static final long MAX_LAG = 256;

  private final Settings settings;
  private final Ports ports;
  private final Journal journal;
  private final StateMachine<R> stateMachine;
  private final ReplicaListener<R> listener;
  private final EntryIndex index;
  private final Eras eras;
  private final EntryReader reader;
  private final Applier<R> applier;
  private final CatchUpReaders readers;
  private final ReplicaLog log;
  private final DurabilityGate gate;
  private final CatchUp catchUp;
  private final CatchUpSource catchUpSource;
  private final HangDetector hangs;
  private final SlowDisks slowDisks;
  private final Sleeper sleeper;
  private final EraAnnouncer announcer;
  private final Participation participation;
  private final EraChange eraChange;
  private final ImageSwitch imageSwitch;
  private final OrderedBatches ordered;
  private final OriginCounting counting;
  private final Effects effects;

  private long lastStep;
  private boolean isFollowing = true;
  private boolean isReadingBack;
  private long flushAt = Long.MAX_VALUE;

  /// Restores a replica from its journal. If its group has begun, it takes part from its first step
  /// on.
  ///
  /// @param firstEra the era for [#begin()] or [#join], if the group has not begun here yet
  /// @throws DamageException if the journal lacks decided entries that are needed
  public Replica(
      Settings settings,
      Ports ports,
      JournalHistory history,
      Era firstEra,
      StateMachine<R> stateMachine,
      ReplicaListener<R> listener)
      throws DamageException {
    this.settings = settings;
    this.ports = ports;
    this.journal = ports.journal();
    this.stateMachine = stateMachine;
    this.listener = listener;
    this.index = history.index();
    this.eras = history.eras();
    var self = settings.self();
    long electionNanos = self.timing().electionNanos();
    var parts = new Parts();
    this.sleeper = new Sleeper(parts, !settings.isDefault(), self, ports.clock(), ports.liveness());
    this.announcer = new EraAnnouncer(parts, self);
    this.ordered = new OrderedBatches(this::mayTakeEffect);
    this.participation =
        new Participation(settings, ports, listener, ordered, history.era(), firstEra);
    this.reader =
        new EntryReader(
            journal, settings.group(), index, eras, settings.protocols(), ports.reader());
    this.applier =
        new Applier<>(
            stateMachine,
            self.id(),
            self.incarnation(),
            this::eraOfNextEntry,
            ports.clock(),
            ports.memory().unapplied(),
            listener);
    if (hasBegun()) {
      requireOrigin(era().origin());
      applier.onRestored(history.lastDecided(stateMachine.durableState(), reader));
      stateMachine.deleteRemains();
    }
    this.readers = new CatchUpReaders(index, journal, ports.clock());
    this.log =
        new ReplicaLog(
            journal,
            settings.group(),
            self.id().era(),
            history,
            reader,
            readers,
            stateMachine,
            settings.snapshotBytes(),
            applier.decided().index());
    this.hangs = new HangDetector(journal, applier, stateMachine, electionNanos);
    this.slowDisks = new SlowDisks(self.id(), ports.liveness(), electionNanos);
    this.gate = new DurabilityGate(journal, this::deliver);
    this.catchUp =
        new CatchUp(
            parts,
            ports.storage(),
            ports.images(),
            participation.others(),
            ports.clock(),
            electionNanos);
    this.catchUpSource =
        new CatchUpSource(
            index,
            reader,
            stateMachine,
            ports.reader(),
            ports.clock(),
            readers,
            ports.images(),
            self.incarnation());
    this.eraChange =
        new EraChange(
            participation, ports, electionNanos, eras, log, gate, applier, catchUp, announcer);
    this.imageSwitch =
        new ImageSwitch(
            participation,
            settings.protocols(),
            stateMachine,
            log,
            gate,
            applier,
            catchUp,
            eraChange);
    this.counting = new OriginCounting(participation, ports.proximity(), parts, this::whenDurable);
    this.effects =
        new ConsensusEffects(
            participation, log, gate, applier, catchUp, eraChange, ordered, counting, listener);
    if (hasBegun()) {
      eraChange.restore(history, stateMachine.durableState());
    }
  }

  /// Checks that the state machine began with the same snapshot as the group.
  ///
  /// @throws DamageException if not: its data were replaced or deleted
  public void requireOrigin(long origin) throws DamageException {
    if (origin != stateMachine.origin()) {
      throw new DamageException(
          "store",
          0,
          "the group began with snapshot %x, but this state with snapshot %x (0 means none)"
              .formatted(origin, stateMachine.origin()));
    }
  }

  /// Begins the group's first era. The replica takes part once that is durable.
  public void begin() {
    eraChange.begin();
  }

  /// Begins a replica that a later era has added. It starts from the image of another replica,
  /// because the log of a restored group lacks the initial state.
  ///
  /// @param hasPredecessor whether the node had another replica of the group in this life. That one
  ///   deletes its own data, once its last reader has finished
  public void join(boolean hasPredecessor) {
    // A member that lags may be behind what this node has shown its clients, also in an earlier
    // life.
    catchUp.refuseImagesBefore(era().base());
    if (!hasPredecessor) {
      stateMachine.deleteRemains();
    }
    eraChange.join();
  }

  /// Whether the replica waits for its first image.
  public boolean isJoining() {
    return participation.state() instanceof ReplicaState.Joining;
  }

  /// Whether an era has removed this replica. It still serves replicas that catch up.
  public boolean hasLeft() {
    return participation.hasLeft();
  }

  /// Whether the replica has a state: its group has begun here, in this life or an earlier one.
  public boolean hasBegun() {
    return participation.hasBegun();
  }

  public ReplicaId id() {
    return participation.id();
  }

  /// The era that the replica is in, or that its group will begin with.
  public Era era() {
    return participation.era();
  }

  /// The era of the entry after the last applied one.
  public Era eraOfNextEntry() {
    return eras.after(applied());
  }

  private EraConsensus consensus() {
    return participation.consensus();
  }

  /// See [StateMachine#featureLevel()].
  public long featureLevel() {
    return stateMachine.featureLevel();
  }

  // Inputs, handled by the next step

  /// Orders a batch if this replica leads, unless it has done so before. Otherwise the batch is
  /// refused.
  public void propose(Payload.Batch batch) {
    wake();
    if (!participation.takesRequests()) {
      listener.onRefused(batch.id(), Refusal.NOT_LEADER);
      return;
    } else if (hasOrdered(batch.id())) {
      return;
    }
    boolean hasRoom =
        consensus().undecidedBytes() == 0 || ports.memory().undecided().fits(batch.size());
    if (!hasRoom || applier.isFull() || !consensus().propose(batch)) {
      listener.onRefused(batch.id(), Refusal.FULL);
    } else {
      ordered.add(batch.id());
    }
  }

  /// Whether a batch need not be proposed again: it has taken effect, or this leader holds it.
  public boolean hasOrdered(BatchId id) {
    return ordered.contains(id);
  }

  private boolean mayTakeEffect(BatchId id) {
    return applier.mayTakeEffect(id);
  }

  /// Asks for a read index. The listener gets the answer.
  public void barrier(ReadId id) {
    wake();
    if (participation.takesRequests()) {
      consensus().add(new Input.ReadBarrier(id));
    } else {
      listener.onReadLost(id);
    }
  }

  /// Hands leadership over if this replica leads.
  public void transfer(ReplicaId to) {
    wake();
    consensus().add(new Input.Transfer(to));
  }

  /// Tells another member each decision at once, up to an index, while this replica leads.
  public void notifyPromptly(ReplicaId member, long upTo) {
    wake();
    if (participation.takesRequests() && era().isMember(member)) {
      consensus().add(new Input.Awaits(member, upTo));
    }
  }

  /// Decides an entry without an effect, if this replica leads.
  public void proposeNoOp() {
    wake();
    consensus().add(new Input.Propose(new Payload.NoOp()));
  }

  /// Proposes a stop-sign, if this replica leads. [#era()] shows whether it was decided.
  ///
  /// @param next see [Era#next]
  public void proposeStopSign(Era next) {
    require(next.number() == era().number() + 1, "era %s cannot follow %s", next, era());
    wake();
    consensus().add(new Input.Propose(new Payload.StopSign(next)));
  }

  /// The network suspects a node, or no longer does.
  public void onSuspicion(long node, Input.Suspicion suspicion) {
    if (participation.state() instanceof ReplicaState.Created) {
      return;
    }
    for (var member : era().members()) {
      if (member.node() == node) {
        // The network reports each failed attempt to reach a node that is down.
        if (!isDown(member) || participation.leadership().isLedBy(member)) {
          wake();
        }
        if (!sleeper.isAsleep() && hasBegun() && consensus().isMember()) {
          consensus().add(new Input.Suspect(member, suspicion));
        }
        if (suspicion == Input.Suspicion.REFUSED) {
          catchUp.onUnreachable(member);
        }
      }
    }
  }

  /// A message from another replica of the group.
  ///
  /// @throws MalformedException if the bytes are not a message; it is dropped
  public void onMessage(ReplicaId from, WireReader in) throws MalformedException {
    var received = ReplicaMessage.CODEC.read(in);
    if (!isFollowing && !received.isForCatchUp()) {
      return;
    } else if (received instanceof ReplicaMessage.Sleep sleep) {
      sleeper.onSleep(from, sleep);
      return;
    } else if (received instanceof ReplicaMessage.InEra(long era, _) && era == era().number()) {
      return;
    }
    if (sleeper.isAsleep()) {
      wake();
    }
    switch (received) {
      case ReplicaMessage.OfMachine message -> eraChange.onMachineMessage(from, message);
      case ReplicaMessage.OfCounting message -> counting.onMessage(from, message);
      case ReplicaMessage.Pull pull -> {
        if (hasBegun()) {
          catchUpSource.onPull(era(), from, pull, applier.decided().index(), this::send);
        }
      }
      case ReplicaMessage.PullPiece pull -> catchUpSource.onPullPiece(from, pull, this::send);
      case ReplicaMessage.Pulled answer -> catchUp.onPulled(from, answer);
      case ReplicaMessage.Offer offer -> catchUp.onOffer(from, offer);
      case ReplicaMessage.InEra(long era, long base) -> eraChange.onOtherEra(from, era, base);
      case ReplicaMessage.Piece piece -> catchUp.onPiece(from, piece);
      case ReplicaMessage.ImageGone gone -> catchUp.onImageGone(from, gone);
      case ReplicaMessage.Sleep sleep -> throw new AssertionError(sleep);
    }
  }

  // A full disk

  /// Stops following, or follows again. A replica that does not follow acts as if it were cut off,
  /// so its log does not grow. It only [catches up][CatchUp] with a group that has shrunk.
  public void follow(boolean isFollowingNow) {
    if (isFollowing != isFollowingNow) {
      isFollowing = isFollowingNow;
      wake();
      if (isFollowing) {
        catchUp.onFollowing();
      }
    }
  }

  public boolean isFollowing() {
    return isFollowing;
  }

  /// The leader has reported the size of the group to a replica that does not follow.
  public void onGroupSize(ReplicaId leader, long bytes) {
    catchUp.onGroupSize(leader, bytes);
  }

  /// See [StateMachine#sizeBytes].
  public long sizeBytes() {
    return stateMachine.sizeBytes();
  }

  // Sleeping

  public boolean isAsleep() {
    return sleeper.isAsleep();
  }

  /// The group has work, or may have.
  public void wake() {
    sleeper.wake();
  }

  /// See [Liveness#isDown]. Unlike [#status], this is also current while the replica sleeps.
  public boolean isDown(ReplicaId member) {
    return ports.liveness().isDown(member.node());
  }

  /// A node has been silent for an election timeout.
  public void onNodeDown(long node) {
    sleeper.onNodeDown(node);
  }

  /// A node that was down is heard again, or its disk has room again.
  public void onNodeUp() {
    sleeper.onNodeUp();
  }

  // Stepping the consensus machine

  /// Whether [#step] has something to do now.
  public boolean wantsStep(long now) {
    return canStep() && (consensus().wantsStep(now) || isHanging(now) != consensus().isImpaired());
  }

  private boolean canStep() {
    return !sleeper.isAsleep() && gate.allowsStep() && participation.allowsStep();
  }

  /// Withholds the replica, or lets it take part again. While withheld it takes no steps and sends
  /// nothing.
  public void withhold(boolean isWithheldNow) {
    participation.withhold(isWithheldNow);
  }

  /// Whether journal or storage have not answered for so long that another replica should lead.
  private boolean isHanging(long now) {
    return now >= hangDeadline();
  }

  private long hangDeadline() {
    return hangDeadline(1);
  }

  /// When journal or storage will have been silent for this many election timeouts, and for much
  /// longer than those of a quorum.
  private long hangDeadline(int timeouts) {
    long usual = hangs.deadline();
    if (usual == Long.MAX_VALUE || era().voters().size() == 1) {
      return Long.MAX_VALUE;
    }
    long timeout = hangs.timeoutNanos();
    return usual - timeout + Math.max(timeouts * timeout, slowDisks.usualNanos(era().voters()));
  }

  /// Whether journal or storage have not answered for this many election timeouts, although those
  /// of a quorum do.
  public boolean hasHungFor(long now, int timeouts) {
    return now >= hangDeadline(timeouts);
  }

  /// For how long journal or storage have not answered; 0 if nothing waits for them.
  public long diskDelayNanos(long now) {
    return hangs.delayNanos(now);
  }

  /// For how long the replica has lacked entries that it knows to be decided.
  public long behindNanos(long now) {
    return catchUp.behindNanos(now);
  }

  /// Whether another replica should lead, because journal or storage do not answer here.
  public boolean isImpaired() {
    return consensus().isImpaired();
  }

  /// Steps the consensus machine once with all inputs.
  public void step(long now) {
    if (!canStep()) {
      return;
    }
    writeCheckpointIfDue();
    eraChange.beforeStep();
    if (isHanging(now) != consensus().isImpaired()) {
      consensus().onImpaired(!consensus().isImpaired());
    }
    consensus().limitWindow(ports.memory().window().getAsLong());
    var leadership = participation.leadership();
    consensus().step(now, effects);
    counting.afterStep(leadership);
    lastStep = now;
    ports.memory().undecided().set(consensus().undecidedBytes());
    log.writeDecidedBesideRecords(applier.decided().index());
    eraChange.afterStep();
  }

  private void whenDurable(Runnable action) {
    if (log.lastRecordFrame() <= journal.durable()) {
      action.run();
    } else {
      gate.runAfter(log.lastRecordFrame(), action);
    }
  }

  private void deliver(ReplicaId to, Message message) {
    if (to.equals(id())) {
      consensus().add(new Input.Received(to, message));
    } else if (isFollowing) {
      consensus().write(message, ports.outbox().begin(to));
      ports.outbox().end();
    }
  }

  private void send(ReplicaId to, ReplicaMessage message) {
    ReplicaMessage.CODEC.write(message, ports.outbox().begin(to));
    ports.outbox().end();
  }

  /// More frames of the journal are durable.
  public void onDurable() {
    gate.onDurable(participation.isWithheld());
  }

  // Applying

  /// Whether [#apply] has something to do now.
  public boolean wantsApply() {
    return applier.canApply(index, journal.durable()) || wantsReadBack();
  }

  private boolean wantsReadBack() {
    long missing = applier.missing();
    return missing != 0 && !isReadingBack && index.frameOf(missing) <= journal.durable();
  }

  /// Applies entries that are decided and durable, for about `budgetNanos`.
  public void apply(long budgetNanos) {
    applier.apply(index, journal.durable(), budgetNanos);
    if (flushAt == Long.MAX_VALUE && !stateMachine.isFlushed()) {
      flushAt = ports.clock().getAsLong() + FLUSH_DELAY_NANOS;
    }
    readBack();
    log.flushStateIfDue();
  }

  private void readBack() {
    if (!wantsReadBack()) {
      return;
    }
    isReadingBack = true;
    reader.read(
        applier.missing(),
        applier.decided().index(),
        entries -> {
          isReadingBack = false;
          applier.onReadBack(entries);
        });
  }

  // Checkpoints

  /// A new journal segment begins. A group with items that wait for it writes its checkpoint before
  /// them. All others may do it later, but before their next item.
  public void onNewSegment() {
    if (log.onNewSegment()) {
      writeCheckpointIfDue();
    }
  }

  /// Writes everything that a start needs, except for decided entries, if the present segment lacks
  /// it.
  ///
  /// @return whether the segment lacked it
  public boolean writeCheckpointIfDue() {
    boolean isDue = log.isCheckpointDue();
    if (isDue) {
      log.writeCheckpoint(consensus(), applier.decided());
    }
    return isDue;
  }

  /// Lets the journal delete the segments before a new checkpoint, once that is durable.
  ///
  /// @return whether there was a new checkpoint
  public boolean releaseOlder() {
    return log.releaseOlder(applier.decided());
  }

  /// Lets the journal delete what the replica need not keep.
  public void trimLog() {
    if (hasBegun()) {
      log.trim();
    }
  }

  /// Whether the group has no checkpoint in the present segment, or still keeps older ones.
  public boolean needsCheckpoint() {
    return log.needsCheckpoint();
  }

  /// The replica as its parts see it.
  private final class Parts implements CatchUp.Target, Sleeper.Subject, EraAnnouncer.Subject {
    @Override
    public Era era() {
      return Replica.this.era();
    }

    @Override
    public Status status() {
      return Replica.this.status();
    }

    @Override
    public Leadership leadership() {
      return participation.leadership();
    }

    @Override
    public long applied() {
      return Replica.this.applied();
    }

    @Override
    public boolean mayAnnounce() {
      return eraChange.mayAnnounce();
    }

    @Override
    public boolean isAtRest() {
      return canStep()
          && participation.state() instanceof ReplicaState.Active
          && !consensus().isImpaired()
          && stateMachine.maySleep()
          && stateMachine.isFlushed()
          && flushAt == Long.MAX_VALUE
          && decided() == applied()
          && catchUpSource.isIdle()
          && readers.isIdle()
          && !catchUp.isInstalling()
          && listener.isIdle();
    }

    @Override
    public void onAsleep() {
      readers.clear();
      consensus().limitWindow(0); // a replica that is down will catch up from the journal
      listener.onSleepChange();
    }

    @Override
    public void onAwake(long pausedNanos) {
      consensus().onSlept(pausedNanos);
      listener.onSleepChange();
    }

    @Override
    public void wake(ReplicaId member) {
      listener.onMemberNeeded(member);
    }

    @Override
    public int group() {
      return settings.group();
    }

    @Override
    public long backlogNanos(ReplicaId other) {
      return settings.self().links().backlogNanos(other.node());
    }

    @Override
    public boolean isReceivingFrom(ReplicaId other) {
      return ports.liveness().isReceivingFrom(other.node());
    }

    @Override
    public boolean isEmpty() {
      return !hasBegun();
    }

    @Override
    public long sizeBytes() {
      return stateMachine.sizeBytes();
    }

    @Override
    public boolean isFollowing() {
      return isFollowing;
    }

    @Override
    public void onImage(ImageEvent event) {
      listener.onImage(event);
    }

    @Override
    public boolean isUrgent() {
      return settings.isDefault();
    }

    @Override
    public void send(ReplicaId to, ReplicaMessage message) {
      Replica.this.send(to, message);
    }

    @Override
    public long decided() {
      return applier.decided().index();
    }

    @Override
    public void onFetched(List<Entry> fetched) {
      writeCheckpointIfDue();
      eraChange.onFetched(fetched);
    }

    @Override
    public StateMachine.Installation begin(ReplicaMessage.Offer offer) {
      var directory = "%s-%s".formatted(offer.at().index(), settings.self().incarnation());
      // An earlier replica on this node may have got the same image, and may delete it late.
      return stateMachine.install(settings.isDefault() ? directory : directory + "-" + id().era());
    }

    @Override
    public boolean isOfSuccessor(StateMachine.Durable state) {
      var member = ReplicaMetadata.of(state).era().memberOn(id().node());
      return member != null && member.era() > id().era();
    }

    @Override
    public void onInstalled(StateMachine.Installation installation, StateMachine.Durable state) {
      writeCheckpointIfDue();
      imageSwitch.onInstalled(installation, state);
    }
  }

  // Timers

  /// When to call [#step] or [#tick] even if nothing comes in.
  public long nextDeadline() {
    long deadline = Math.min(flushAt, catchUpSource.nextDeadline());
    deadline = Math.min(deadline, readers.nextDeadline());
    if (canStep()) {
      deadline = Math.min(deadline, consensus().nextDeadline());
      deadline = Math.min(deadline, consensus().isImpaired() ? Long.MAX_VALUE : hangDeadline());
    } else {
      deadline = Math.min(deadline, participation.nextDeadline());
    }
    deadline = Math.min(deadline, announcer.nextDeadline());
    return Math.min(deadline, catchUp.nextDeadline());
  }

  /// Does what is due, except for the consensus machine's step.
  public void tick(long now) {
    consensus()
        .onSlept(slowDisks.pausedNanos(now, voters(), participation.leadership().leader() != null));
    catchUpSource.tick(now);
    if (readers.tick(now)) {
      log.trim();
    }
    if (now >= flushAt) {
      flushAt = Long.MAX_VALUE;
      stateMachine.flush();
    }
    catchUp.tick(now);
    announcer.tick(now);
    sleeper.tick(now);
  }

  // State, for others

  /// The members that have just answered this leader and lack few entries, and the leader itself.
  /// Empty if this replica does not lead. Answers from before a sleep do not count.
  public Set<ReplicaId> membersInStep() {
    var inStep = new TreeSet<ReplicaId>();
    var status = status();
    if (status.leadership().isLedBy(id()) && !sleeper.isAsleep()) {
      inStep.add(id());
      long lately =
          Math.min(settings.self().timing().electionNanos() / 2, lastStep - sleeper.awakeSince());
      for (var peer : status.peers()) {
        if (peer.silenceNanos() < lately
            && peer.matched() > Math.max(era().base(), status.decided() - MAX_LAG)) {
          inStep.add(peer.id());
        }
      }
    }
    return inStep;
  }

  /// Whether the replica follows a leader of an era that names it, and has applied nearly
  /// everything.
  public boolean isCurrent() {
    return hasBegun()
        && isFollowing
        && consensus().isMember()
        && participation.leadership().leader() != null
        && !catchUp.isInstalling()
        && catchUp.target() - applied() <= MAX_LAG
        && decided() - applied() <= MAX_LAG;
  }

  /// Whether the state of another replica is replacing the one here.
  public boolean isInstalling() {
    return catchUp.isInstalling();
  }

  /// The index of the last entry that the state machine holds.
  public long applied() {
    return applier.applied().index();
  }

  /// The highest index that is known here to be decided.
  public long decided() {
    return applier.decided().index();
  }

  /// The consensus machine's own view. Its role is `waiting` until the era is entered.
  public Status status() {
    return consensus().status();
  }

  /// What this replica can vouch for in its era; null if it takes no part now.
  public @Nullable Standing standing() {
    return isFollowing ? participation.standing() : null;
  }

  /// Reads some durable entries of the log, decided or not, and passes them on in the loop. There
  /// are none at a gap, or behind the end.
  public void readLog(long from, Consumer<List<Entry>> then) {
    reader.read(from, status().last(), then);
  }

  /// The size of the undecided entries in memory.
  public long undecidedBytes() {
    return consensus().undecidedBytes();
  }

  public List<ReplicaId> voters() {
    return hasBegun() ? era().voters() : List.of();
  }

  /// Whether the node's replica is a learner: it follows, but does not vote.
  public boolean isLearner(long node) {
    return hasBegun() && era().learners().stream().anyMatch(learner -> learner.node() == node);
  }

  @Override
  public String toString() {
    return "era %s, applied %s, decided %s, log from %s, %s, catching up: %s"
        .formatted(era().number(), applied(), decided(), index.first(), status(), catchUp);
  }

  public void close() {
    catchUpSource.close();
    stateMachine.close();
  }

  /// Deletes the replica's data, after the journal has recorded the deletion. No step may follow.
  public void delete(Runnable then) {
    catchUp.stop();
    gate.runAfter(
        log.writeDeleted(),
        () -> {
          journal.forget(settings.group());
          catchUpSource.stop();
          ports.memory().undecided().releaseAll();
          ports.memory().unapplied().releaseAll();
          eraChange.dropEarlyMessages();
          stateMachine.delete();
          then.run();
        });
  }
}

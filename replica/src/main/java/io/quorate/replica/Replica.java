package io.quorate.replica;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.consensus.Effects;
import io.quorate.consensus.ElectionEvent;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.consensus.Input;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Leadership;
import io.quorate.consensus.Message;
import io.quorate.consensus.Payload;
import io.quorate.consensus.Point;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.ReadId;
import io.quorate.consensus.Refusal;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Self;
import io.quorate.consensus.Status;
import io.quorate.journal.DamageException;
import io.quorate.journal.Journal;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;

/// One replica of one group. Steps the era's consensus machine, journals its records, sends its
/// messages once their records are durable, applies decided entries, and catches up when the
/// machine is left behind.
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
  /// @param sleeps whether the replica may sleep while its group has nothing to do
  public record Settings(
      int group,
      Self self,
      Function<String, Protocol> protocols,
      long snapshotBytes,
      boolean sleeps) {}

  /// The environment of the replica.
  ///
  /// @param storage makes state machines durable and fills them
  /// @param reader reads journal and images
  /// @param clock monotonic nanoseconds
  /// @param memory what the replica may hold in memory
  public record Ports(
      Journal journal,
      Outbox outbox,
      Worker storage,
      Worker reader,
      LongSupplier clock,
      Liveness liveness,
      Memory memory) {}

  /// The memory of a replica for entries, in bytes.
  ///
  /// @param undecided undecided entries; if there is no room, new batches are refused
  /// @param unapplied entries that wait to be applied; later ones are read back from the journal
  /// @param window the present limit for decided entries, which are kept for replicas that lag a
  ///   little
  public record Memory(
      SharedBudget.Part undecided, SharedBudget.Part unapplied, LongSupplier window) {}

  /// Nanoseconds that applied commands may wait before they are written to the storage. With few
  /// writes per second, a shorter delay costs more than the writes themselves.
  private static final long FLUSH_DELAY_NANOS = 50_000_000;

  /// Election timeouts that the preparation of a command over many keys may take before the storage
  /// counts as hanging.
  private static final int PREPARATION_TIMEOUTS = 10;

  private final Settings settings;
  private final Ports ports;
  private final Journal journal;
  private final StateMachine<R> stateMachine;
  private final ReplicaListener<R> listener;
  private final EntryIndex index;
  private final EntryReader reader;
  private final Applier<R> applier;
  private final CatchUpReaders readers;
  private final ReplicaLog log;
  private final DurabilityGate gate;
  private final CatchUp catchUp;
  private final CatchUpSource catchUpSource;
  private final Sleeper sleeper;
  private final EarlyMessages early = new EarlyMessages();
  private final Effects effects = new MachineEffects();

  private EraMachine machine;
  private boolean hasBegun;
  private boolean isWithheld;
  private Leadership leadership = Leadership.NONE;
  private boolean isReadingBack;

  /// Whether the group has no checkpoint in the present journal segment. It must be the group's
  /// first item there.
  private boolean isCheckpointDue;

  /// Whether older segments may still be kept for this group.
  private boolean keepsOlder;

  private long flushAt = Long.MAX_VALUE;

  /// Restores a replica from its journal. If its group has begun, it takes part from its first step
  /// on.
  ///
  /// @param firstEra begins with [#begin()] if the group has not begun yet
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
    var self = settings.self();
    var restored = history.era();
    this.hasBegun = restored != null;
    this.sleeper = new Sleeper(self, ports.clock(), ports.liveness());
    this.machine =
        new EraMachine(restored == null ? firstEra : restored, settings.protocols(), self);
    this.reader =
        new EntryReader(journal, settings.group(), index, settings.protocols(), ports.reader());
    this.applier =
        new Applier<>(
            stateMachine,
            self.id(),
            self.incarnation(),
            this::era,
            ports.clock(),
            ports.memory().unapplied(),
            listener);
    if (hasBegun) {
      restore(history);
    }
    this.readers = new CatchUpReaders(index, journal, ports.clock());
    this.log =
        new ReplicaLog(
            journal,
            settings.group(),
            history,
            reader,
            readers,
            stateMachine,
            settings.snapshotBytes(),
            applier.decided().index());
    this.gate = new DurabilityGate(journal, this::deliver);
    this.catchUp =
        new CatchUp(
            new CatchUpTarget(),
            ports.storage(),
            era().members().stream().filter(member -> !member.equals(id())).toList(),
            ports.clock(),
            self.timing().electionNanos());
    this.catchUpSource =
        new CatchUpSource(
            index,
            reader,
            stateMachine,
            ports.reader(),
            ports.clock(),
            readers,
            self.incarnation());
  }

  private void restore(JournalHistory history) throws DamageException {
    journal.hold(settings.group());
    isCheckpointDue = history.checkpointFrame() < journal.segmentStart();
    requireOrigin(era().origin());
    var applied = applier.applied();
    long decided = Math.max(history.decided(), decidedByState(applied));
    if (decided > applied.index()) {
      for (long i = applied.index() + 1; i <= decided; i++) {
        if (!index.holds(i)) {
          throw new DamageException(
              "journal",
              0,
              "entry %s is missing: entries up to %s are decided, the state machine holds %s, and the journal begins at %s"
                  .formatted(i, decided, applied, index.first()));
        }
      }
      applier.onRestored(reader.readNow(era(), decided).point());
    }
    stateMachine.deleteRemains();
    machine.restore(applier.decided(), history.records());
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

  /// The last entry that the state machine proves to be decided. An entry of which it has applied
  /// some commands counts, though perhaps no journal record says that it is decided: the state
  /// machine can give no image before it has applied the rest, and the replica that has to decide
  /// the entry may need an image.
  private long decidedByState(Point applied) {
    return stateMachine.durableState().appliedCommands() > 0
        ? applied.index() + 1
        : applied.index();
  }

  /// Begins the group's first era. The replica takes part once that is durable.
  public void begin() {
    require(!hasBegun, "era %s begun twice", era());
    hasBegun = true;
    journal.hold(settings.group());
    gate.stepAfter(log.writeEraStart(era()));
  }

  /// Whether the group's first era has begun here, in this life or an earlier one.
  public boolean hasBegun() {
    return hasBegun;
  }

  public ReplicaId id() {
    return settings.self().id();
  }

  /// The era that the replica is in, or that its group will begin with.
  public Era era() {
    return machine.era();
  }

  /// See [StateMachine#featureLevel()].
  public long featureLevel() {
    return stateMachine.featureLevel();
  }

  // Inputs, handled by the next step

  /// Orders a batch if this replica leads. Otherwise the batch is refused.
  public void propose(Payload.Batch batch) {
    wake();
    boolean hasRoom =
        machine.undecidedBytes() == 0 || ports.memory().undecided().fits(batch.size());
    if (!hasRoom || applier.isFull() || !machine.propose(batch)) {
      listener.onRefused(batch.id(), Refusal.FULL);
    }
  }

  /// Asks for a read index. The listener gets the answer.
  public void barrier(ReadId id) {
    wake();
    machine.add(new Input.ReadBarrier(id));
  }

  /// Hands leadership over if this replica leads.
  public void transfer(ReplicaId to) {
    wake();
    machine.add(new Input.Transfer(to));
  }

  /// The network suspects a node, or no longer does.
  public void onSuspicion(long node, Input.Suspicion suspicion) {
    if (!hasBegun) {
      return;
    }
    for (var member : era().members()) {
      if (member.node() == node) {
        // The network reports each failed attempt to reach a node that is down.
        if (!isDown(member) || leadership.isLedBy(member)) {
          wake();
        }
        if (!sleeper.isAsleep()) {
          machine.add(new Input.Suspect(member, suspicion));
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
    if (received instanceof ReplicaMessage.Sleep sleep) {
      onSleep(from, sleep);
      return;
    }
    if (sleeper.isAsleep()) {
      wake();
    }
    switch (received) {
      case ReplicaMessage.OfMachine message -> onMachineMessage(from, message);
      case ReplicaMessage.Pull pull -> {
        if (machine.hasEntered() && era().isMember(from)) {
          catchUpSource.onPull(era(), from, pull, applier.decided().index(), this::send);
        }
      }
      case ReplicaMessage.PullPiece pull -> catchUpSource.onPullPiece(from, pull, this::send);
      case ReplicaMessage.Pulled answer -> catchUp.onPulled(from, answer);
      case ReplicaMessage.Offer offer -> {
        if (offer.era() == era().number()) {
          catchUp.onOffer(from, offer);
        }
      }
      case ReplicaMessage.Piece piece -> catchUp.onPiece(from, piece);
      case ReplicaMessage.ImageGone gone -> catchUp.onImageGone(from, gone);
      case ReplicaMessage.Sleep sleep -> throw new AssertionError(sleep);
    }
  }

  private void onMachineMessage(ReplicaId from, ReplicaMessage.OfMachine message)
      throws MalformedException {
    if (!machine.hasEntered() || message.era() > era().number()) {
      early.add(from, message);
    } else if (message.era() == era().number()) {
      machine.receive(from, message.message());
    }
  }

  // Sleeping

  public boolean isAsleep() {
    return sleeper.isAsleep();
  }

  /// The group has work, or may have.
  public void wake() {
    if (sleeper.isAsleep()) {
      wakeUp(0);
    } else {
      sleeper.onInput();
    }
  }

  /// @param countedNanos how much of the sleep counts for the timers of the consensus machine
  private void wakeUp(long countedNanos) {
    machine.onSlept(Math.max(0, sleeper.wake() - countedNanos));
    listener.onSleepChange();
    wakeLeader();
  }

  private void wakeLeader() {
    var leader = leadership.leader();
    if (leader != null && !leader.equals(id())) {
      listener.onMemberNeeded(leader);
    }
  }

  /// See [Liveness#isDown]. Unlike [#status], this is also current while the replica sleeps.
  public boolean isDown(ReplicaId member) {
    return ports.liveness().isDown(member.node());
  }

  /// A node has been silent for an election timeout.
  public void onNodeDown(long node) {
    var leader = leadership.leader();
    if (!sleeper.isAsleep() || leader == null) {
      return;
    }
    if (leader.node() == node) {
      wakeUp(settings.self().timing().electionNanos());
    } else if (leader.equals(id()) && !sleeper.hasQuorum(era())) {
      wake();
    }
  }

  /// A node that was down is heard again.
  public void onNodeUp() {
    if (settings.sleeps() && leadership.isLedBy(id())) {
      wakeLagging();
    }
  }

  /// A member that has slept through an election does not know this leader. A leader of Zab waits
  /// for its followers to come, so no message of the protocol would wake that member.
  private void wakeLagging() {
    for (var member : sleeper.othersUp(era())) {
      if (!sleeper.isCurrent(member.node(), status())) {
        wake(); // also delays the next attempt
        listener.onMemberNeeded(member);
      }
    }
  }

  private boolean maySleep() {
    return settings.sleeps()
        && canStep()
        && machine.hasEntered()
        && !machine.isImpaired()
        && era().options().leaseMillis() == 0
        && stateMachine.maySleep()
        && stateMachine.isFlushed()
        && flushAt == Long.MAX_VALUE
        && applier.decided().index() == applied()
        && catchUpSource.isIdle()
        && readers.isIdle()
        && !catchUp.isInstalling()
        && listener.isIdle();
  }

  private void sleepIfIdle(long now) {
    if (!settings.sleeps() || sleeper.isPatient(now) || !leadership.isLedBy(id()) || !maySleep()) {
      return;
    }
    if (!sleeper.isComplete(status(), applied(), era())) {
      wakeLagging();
      return;
    }
    for (var member : era().members()) {
      if (!member.equals(id())) {
        send(member, new ReplicaMessage.Sleep(era().number(), leadership.term(), applied()));
      }
    }
    sleep();
  }

  private void onSleep(ReplicaId from, ReplicaMessage.Sleep sleep) {
    if (sleeper.isAsleep() || sleep.era() != era().number()) {
      return;
    }
    if (maySleep() && Sleeper.matches(sleep, from, leadership, applied())) {
      sleep();
    } else {
      wakeLeader();
    }
  }

  private void sleep() {
    sleeper.sleep();
    machine.limitWindow(0); // a replica that is down will catch up from the journal
    listener.onSleepChange();
  }

  // Stepping the consensus machine

  /// Whether [#step] has something to do now.
  public boolean wantsStep(long now) {
    return canStep() && (machine.wantsStep(now) || isHanging(now) != machine.isImpaired());
  }

  private boolean canStep() {
    return hasBegun && !isWithheld && !sleeper.isAsleep() && gate.allowsStep();
  }

  /// Withholds the replica, or lets it take part again. While withheld it takes no steps and sends
  /// nothing.
  public void withhold(boolean isWithheldNow) {
    if (isWithheldNow && !isWithheld && !leadership.equals(Leadership.NONE)) {
      leadership = Leadership.NONE;
      listener.onLeadership(leadership);
      listener.onElectionEvent(
          new ElectionEvent.LeaderChanged(leadership, ElectionEvent.Reason.WITHHELD.cause()));
    }
    isWithheld = isWithheldNow;
  }

  /// Whether journal or storage have not answered for so long that another replica should lead.
  private boolean isHanging(long now) {
    return now >= hangDeadline();
  }

  private long hangDeadline() {
    if (era().voters().size() == 1) {
      return Long.MAX_VALUE;
    }
    long timeout = settings.self().timing().electionNanos();
    long flushing = journal.flushingSince();
    long waiting = applier.waitingSince();
    return Math.min(
        flushing == Long.MAX_VALUE ? flushing : flushing + timeout,
        waiting == Long.MAX_VALUE
            ? waiting
            : waiting + (stateMachine.isPreparing() ? PREPARATION_TIMEOUTS * timeout : timeout));
  }

  /// Whether another replica should lead, because journal or storage do not answer here.
  public boolean isImpaired() {
    return machine.isImpaired();
  }

  /// Steps the consensus machine once with all inputs.
  public void step(long now) {
    if (!canStep()) {
      return;
    }
    writeCheckpointIfDue();
    if (!machine.hasEntered()) {
      machine.enter();
      takeEarlyMessages();
    }
    if (isHanging(now) != machine.isImpaired()) {
      machine.onImpaired(!machine.isImpaired());
    }
    machine.limitWindow(ports.memory().window().getAsLong());
    machine.step(now, effects);
    ports.memory().undecided().set(machine.undecidedBytes());
    log.writeDecidedBesideRecords(applier.decided().index());
  }

  private void takeEarlyMessages() {
    for (var message : early.takeAll()) {
      try {
        onMachineMessage(message.from(), message.content());
      } catch (MalformedException e) {
        // Dropped, as if the network had lost it.
      }
    }
  }

  private final class MachineEffects implements Effects {
    @Override
    public void journal(JournalRecord record) {
      log.writeRecord(machine, record);
      applier.expect(record.entries());
    }

    @Override
    public void send(ReplicaId to, Message.Notice message) {
      gate.notifyAfter(log.lastHardStateFrame(), to, message);
    }

    @Override
    public void sendDurably(ReplicaId to, Message message) {
      gate.sendAfter(log.lastRecordFrame(), to, message);
    }

    @Override
    public void decided(List<Entry> next) {
      applier.onDecided(next);
    }

    @Override
    public void refused(Payload payload, Refusal why) {
      if (payload instanceof Payload.Batch batch) {
        listener.onRefused(batch.id(), why);
      }
    }

    @Override
    public void readReady(ReadId readId, long readIndex) {
      listener.onReadReady(readId, readIndex);
    }

    @Override
    public void readLost(ReadId readId) {
      listener.onReadLost(readId);
    }

    @Override
    public void behind(ReplicaId hint, long atLeast) {
      catchUp.onBehind(hint, atLeast);
    }

    @Override
    public void leadership(Leadership now) {
      leadership = now;
      listener.onLeadership(now);
    }

    @Override
    public void report(ElectionEvent event) {
      listener.onElectionEvent(event);
    }
  }

  private void deliver(ReplicaId to, Message message) {
    if (to.equals(id())) {
      machine.add(new Input.Received(to, message));
    } else {
      machine.write(message, ports.outbox().begin(to));
      ports.outbox().end();
    }
  }

  private void send(ReplicaId to, ReplicaMessage message) {
    ReplicaMessage.CODEC.write(message, ports.outbox().begin(to));
    ports.outbox().end();
  }

  /// More frames of the journal are durable.
  public void onDurable() {
    gate.onDurable(isWithheld);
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
        era(),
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
    isCheckpointDue = hasBegun;
    if (log.hasPendingItems()) {
      writeCheckpointIfDue();
    }
  }

  /// Writes everything that a start needs, except for decided entries, if the present segment lacks
  /// it.
  ///
  /// @return whether the segment lacked it
  public boolean writeCheckpointIfDue() {
    if (!isCheckpointDue) {
      return false;
    }
    isCheckpointDue = false;
    keepsOlder = true;
    if (machine.hasEntered()) {
      log.writeCheckpoint(machine, applier.decided());
    } else {
      log.writeEraStart(era());
    }
    return true;
  }

  /// Lets the journal delete the segments before a new checkpoint, once that is durable.
  ///
  /// @return whether there was a new checkpoint
  public boolean releaseOlder() {
    boolean releases = keepsOlder && log.isCheckpointDurable();
    if (releases) {
      keepsOlder = false;
      log.releaseOlder(applier.decided());
    }
    return releases;
  }

  /// Whether the group has no checkpoint in the present segment, or still keeps older ones.
  public boolean needsCheckpoint() {
    return isCheckpointDue || keepsOlder;
  }

  // Catching up

  private final class CatchUpTarget implements CatchUp.Target {
    @Override
    public void send(ReplicaId to, ReplicaMessage message) {
      Replica.this.send(to, message);
    }

    @Override
    public long decided() {
      return applier.decided().index();
    }

    @Override
    public void onFetched(List<Entry> entries) {
      writeCheckpointIfDue();
      gate.stepAfter(log.writeFetched(entries));
      machine.onCaughtUp(entries.getLast().point());
      applier.onDecided(entries);
    }

    @Override
    public StateMachine.Installation begin(ReplicaMessage.Offer offer) {
      return stateMachine.install(
          "%s-%s".formatted(offer.at().index(), settings.self().incarnation()));
    }

    @Override
    public void onInstalled(StateMachine.Installation installation, StateMachine.Durable state) {
      writeCheckpointIfDue();
      long frame =
          log.writeInstalled(
              new JournalItems.Installed(
                  state.applied(), ReplicaMetadata.of(state).era(), installation.directory()));
      gate.stepAfter(frame);
      gate.runAfter(frame, () -> switchState(installation, state));
    }
  }

  private void switchState(StateMachine.Installation installation, StateMachine.Durable state) {
    var point = state.applied();
    require(
        point.index() > applier.decided().index(),
        "installed %s behind %s",
        point,
        applier.decided());
    stateMachine.switchTo(installation);
    log.onInstalled(point, installation.directory());
    applier.onInstalled(state);
    machine.onCaughtUp(point);
    catchUp.onSwitched();
  }

  // Timers

  /// When to call [#step] or [#tick] even if nothing comes in.
  public long nextDeadline() {
    long deadline = Math.min(flushAt, catchUpSource.nextDeadline());
    deadline = Math.min(deadline, readers.nextDeadline());
    if (canStep()) {
      deadline = Math.min(deadline, machine.nextDeadline());
      deadline = Math.min(deadline, machine.isImpaired() ? Long.MAX_VALUE : hangDeadline());
    }
    return Math.min(deadline, catchUp.nextDeadline());
  }

  /// Does what is due, except for the consensus machine's step.
  public void tick(long now) {
    catchUpSource.tick(now);
    if (readers.tick(now)) {
      log.trim();
    }
    if (now >= flushAt) {
      flushAt = Long.MAX_VALUE;
      stateMachine.flush();
    }
    catchUp.tick(now);
    sleepIfIdle(now);
  }

  // State, for others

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

  /// The consensus machine's own view. Its role is `waiting` until the first era is entered.
  public Status status() {
    return machine.status();
  }

  /// The size of the undecided entries in memory.
  public long undecidedBytes() {
    return machine.undecidedBytes();
  }

  public List<ReplicaId> voters() {
    return hasBegun ? era().voters() : List.of();
  }

  /// Whether the node's replica is a learner: it follows, but does not vote.
  public boolean isLearner(long node) {
    return hasBegun && era().learners().stream().anyMatch(learner -> learner.node() == node);
  }

  @Override
  public String toString() {
    return "applied %s, decided %s, log from %s, %s, catching up: %s"
        .formatted(applied(), decided(), index.first(), status(), catchUp);
  }

  public void close() {
    catchUpSource.close();
    stateMachine.close();
  }

  /// Deletes the replica's data, after the journal has recorded the deletion. No step may follow.
  public void delete(Runnable then) {
    isCheckpointDue = false; // it would undo the deletion
    catchUp.stop();
    gate.runAfter(
        log.writeDeleted(),
        () -> {
          journal.forget(settings.group());
          catchUpSource.stop();
          ports.memory().undecided().releaseAll();
          ports.memory().unapplied().releaseAll();
          stateMachine.delete();
          then.run();
        });
  }
}

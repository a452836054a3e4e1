package io.quorate.replica;

import io.quorate.consensus.BatchId;
import io.quorate.consensus.Effects;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.consensus.Input;
import io.quorate.consensus.Leadership;
import io.quorate.consensus.Message;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Status;
import io.quorate.journal.DamageException;
import io.quorate.journal.Journal;
import io.quorate.replica.apply.Applier;
import io.quorate.replica.apply.OrderedBatches;
import io.quorate.replica.apply.ReplicaMetadata;
import io.quorate.replica.catchup.CatchUp;
import io.quorate.replica.catchup.CatchUpSource;
import io.quorate.replica.catchup.CatchUpTarget;
import io.quorate.replica.era.EraAnnouncer;
import io.quorate.replica.era.Eras;
import io.quorate.replica.era.ReplicaState;
import io.quorate.replica.log.CatchUpReaders;
import io.quorate.replica.log.EntryIndex;
import io.quorate.replica.log.EntryReader;
import io.quorate.replica.log.JournalHistory;
import io.quorate.replica.log.ReplicaLog;
import io.quorate.replica.messages.DurabilityGate;
import io.quorate.replica.messages.ReplicaMessage;
import io.quorate.replica.ports.ImageEvent;
import io.quorate.replica.ports.ReplicaListener;
import io.quorate.replica.ports.Setbacks;
import io.quorate.replica.ports.StateMachine;
import java.util.List;

/// Builds the parts of a replica from its journal, and connects them with each other.
final class ReplicaParts<R>
    implements CatchUpTarget, Sleeper.ReplicaAccess, EraAnnouncer.ReplicaAccess {
  final ReplicaSettings settings;
  final ReplicaPorts ports;
  final Journal journal;
  final StateMachine<R> stateMachine;
  final ReplicaListener<R> listener;
  final EntryIndex index;
  final Eras eras;
  final EntryReader reader;
  final Applier<R> applier;
  final CatchUpReaders readers;
  final ReplicaLog log;
  final DurabilityGate gate;
  final CatchUp catchUp;
  final CatchUpSource catchUpSource;
  final HangDetector hangs;
  final SlowDisks slowDisks;
  final Sleeper sleeper;
  final EraAnnouncer announcer;
  final Participation participation;
  final EraChange eraChange;
  final ImageSwitch imageSwitch;
  final OrderedBatches ordered;
  final OriginCounting counting;
  final Effects effects;
  final ApplyDriver applying;
  final Setbacks setbacks = new Setbacks();
  final DecisionRate rate = new DecisionRate();

  /// Whether the replica follows its group's log, which it may stop doing when its disk is full;
  /// see [Replica#follow].
  boolean isFollowing = true;

  ReplicaParts(
      ReplicaSettings settings,
      ReplicaPorts ports,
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
    this.sleeper = new Sleeper(this, !settings.isDefault(), self, ports.clock(), ports.liveness());
    this.announcer = new EraAnnouncer(this, self);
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
    if (participation.hasBegun()) {
      requireOrigin(era().origin());
      applier.onRestored(history.lastDecided(stateMachine.durableState(), reader), eras.all());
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
    this.slowDisks = new SlowDisks(self.id(), ports.liveness(), electionNanos);
    this.hangs =
        new HangDetector(journal, applier, stateMachine, slowDisks, participation, electionNanos);
    this.applying = new ApplyDriver(applier, stateMachine, index, reader, log, ports);
    this.gate = new DurabilityGate(journal, this::deliver);
    this.catchUp =
        new CatchUp(
            this,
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
            setbacks,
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
    this.counting = new OriginCounting(participation, ports.proximity(), this, this::whenDurable);
    this.effects =
        new ConsensusEffects(
            participation, log, gate, applier, catchUp, eraChange, ordered, counting, listener);
    if (participation.hasBegun()) {
      eraChange.restore(history, stateMachine.durableState());
    }
  }

  /// Checks that the state machine began with the same snapshot as the group.
  ///
  /// @throws DamageException if it did not, which means that its data were replaced or deleted
  void requireOrigin(long origin) throws DamageException {
    if (origin != stateMachine.origin()) {
      throw new DamageException(
          "store",
          0,
          "the group began with snapshot %x, but this state began with snapshot %x (0 means none)"
              .formatted(origin, stateMachine.origin()));
    }
  }

  /// The era of the entry after the last applied one.
  Era eraOfNextEntry() {
    return eras.after(applied());
  }

  /// Writes a checkpoint if the present journal segment lacks one; see
  /// [Replica#writeCheckpointIfDue].
  boolean writeCheckpointIfDue() {
    boolean isDue = log.isCheckpointDue();
    if (isDue) {
      log.writeCheckpoint(participation.consensus(), applier.decided());
    }
    return isDue;
  }

  boolean canStep() {
    return !sleeper.isAsleep() && gate.allowsStep() && participation.allowsStep();
  }

  private void whenDurable(Runnable action) {
    if (log.lastRecordFrame() <= journal.durable()) {
      action.run();
    } else {
      gate.runAfter(log.lastRecordFrame(), action);
    }
  }

  private void deliver(ReplicaId to, Message message) {
    if (to.equals(participation.id())) {
      participation.consensus().add(new Input.Received(to, message));
    } else if (isFollowing) {
      participation.consensus().write(message, ports.outbox().begin(to));
      ports.outbox().end();
    }
  }

  private boolean mayTakeEffect(BatchId id) {
    return applier.mayTakeEffect(id);
  }

  @Override
  public Era era() {
    return participation.era();
  }

  @Override
  public Status status() {
    return participation.consensus().status();
  }

  @Override
  public Leadership leadership() {
    return participation.leadership();
  }

  @Override
  public long applied() {
    return applier.applied().index();
  }

  @Override
  public boolean mayAnnounce() {
    return eraChange.mayAnnounce();
  }

  @Override
  public boolean isAtRest() {
    return canStep()
        && participation.state() instanceof ReplicaState.Active
        && !participation.consensus().isImpaired()
        && stateMachine.maySleep()
        && stateMachine.isFlushed()
        && applying.nextDeadline() == Long.MAX_VALUE
        && decided() == applied()
        && catchUpSource.isIdle()
        && readers.isIdle()
        && !catchUp.isInstalling()
        && listener.isIdle();
  }

  @Override
  public boolean isLostLearner() {
    return isFollowing
        && participation.state() instanceof ReplicaState.Active
        && leadership().leader() == null
        && era().learners().contains(participation.id());
  }

  @Override
  public void onAsleep() {
    readers.clear();
    // A sleeping replica drops its decided entries from memory. A member that is down and lacks
    // them will catch up from the journal.
    participation.consensus().limitWindow(0);
    listener.onSleepChange();
  }

  @Override
  public void onAwake(long pausedNanos) {
    participation.consensus().onSlept(pausedNanos);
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
  public boolean isDown(ReplicaId other) {
    return ports.liveness().isDown(other.node());
  }

  @Override
  public boolean isReceivingFrom(ReplicaId other) {
    return ports.liveness().isReceivingFrom(other.node());
  }

  @Override
  public boolean isEmpty() {
    return !participation.hasBegun();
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
  public Setbacks setbacks() {
    return setbacks;
  }

  @Override
  public boolean isUrgent() {
    return settings.isDefault();
  }

  @Override
  public void send(ReplicaId to, ReplicaMessage message) {
    ReplicaMessage.CODEC.write(message, ports.outbox().begin(to));
    ports.outbox().end();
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
    // The directory's name includes the era that has added this replica. Otherwise an earlier
    // replica on this node that received the same image could have the same directory name, and its
    // delayed clean-up could delete this directory.
    return stateMachine.install(
        settings.isDefault() ? directory : directory + "-" + participation.id().era());
  }

  @Override
  public boolean isOfSuccessor(StateMachine.Durable state) {
    var member = ReplicaMetadata.of(state).era().memberOn(participation.id().node());
    return member != null && member.era() > participation.id().era();
  }

  @Override
  public void onInstalled(StateMachine.Installation installation, StateMachine.Durable state) {
    writeCheckpointIfDue();
    imageSwitch.onInstalled(installation, state);
    catchUpSource.onStateReplaced();
  }
}

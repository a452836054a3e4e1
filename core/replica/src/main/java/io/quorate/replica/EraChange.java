package io.quorate.replica;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.MalformedException;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.consensus.Payload;
import io.quorate.consensus.ReplicaId;
import io.quorate.replica.apply.Applier;
import io.quorate.replica.apply.ReplicaMetadata;
import io.quorate.replica.catchup.CatchUp;
import io.quorate.replica.era.EraAnnouncer;
import io.quorate.replica.era.Eras;
import io.quorate.replica.era.ReplicaState;
import io.quorate.replica.log.JournalHistory;
import io.quorate.replica.log.ReplicaLog;
import io.quorate.replica.messages.DurabilityGate;
import io.quorate.replica.messages.EarlyMessages;
import io.quorate.replica.messages.ReplicaMessage;
import io.quorate.replica.ports.StateMachine;
import java.util.Comparator;
import java.util.List;

/// Takes a replica into its first era, and from each era to the next. It makes all transitions of
/// [ReplicaState], and delivers, holds back or drops each consensus message according to its era.
final class EraChange {
  private final Participation replica;
  private final ReplicaPorts ports;
  private final long electionNanos;
  private final Eras eras;
  private final ReplicaLog log;
  private final DurabilityGate gate;
  private final Applier<?> applier;
  private final CatchUp catchUp;
  private final EraAnnouncer announcer;
  private final EarlyMessages early;

  /// The journal frame that holds the checkpoint with which the replica started its present era.
  private long eraFrame;

  EraChange(
      Participation replica,
      ReplicaPorts ports,
      long electionNanos,
      Eras eras,
      ReplicaLog log,
      DurabilityGate gate,
      Applier<?> applier,
      CatchUp catchUp,
      EraAnnouncer announcer) {
    this.replica = replica;
    this.ports = ports;
    this.electionNanos = electionNanos;
    this.eras = eras;
    this.log = log;
    this.gate = gate;
    this.applier = applier;
    this.catchUp = catchUp;
    this.announcer = announcer;
    this.early = new EarlyMessages(ports.memory().early());
  }

  private Era era() {
    return replica.era();
  }

  // The methods below enter the first era after the replica has been opened.

  /// Resumes after a restart in the era that the journal records, or in the era of the state
  /// machine's stored state if that is later.
  void restore(JournalHistory history, StateMachine.Durable state) {
    var records = history.records();
    var ofState = state.metadata().isEmpty() ? era() : ReplicaMetadata.of(state).era();
    if (ofState.number() > era().number()) {
      // The state machine has applied the stop-sign, but the journal record that starts the next
      // era was not durable. So the replica starts that era now.
      records = List.of();
      start(ofState);
    }
    if (replica.consensus().isMember()) {
      replica.consensus().restore(applier.decided(), records);
      replica.moveTo(new ReplicaState.Active());
    }
  }

  void begin() {
    require(replica.state() instanceof ReplicaState.Created, "era %s begun twice", era());
    replica.moveTo(ReplicaState.Waiting.FOR_NOBODY);
    eras.add(era());
    gate.stepAfter(log.writeEraStart(era()));
  }

  void join() {
    require(
        replica.state() instanceof ReplicaState.Created && era().number() > 1,
        "cannot join era %s",
        era());
    replica.moveTo(new ReplicaState.Joining());
    catchUp.onBehind(firstSource(), era().base());
  }

  /// Returns the member that a joining replica first asks for an image. It prefers a voter that is
  /// up and nearby, and that is not the leader, because the leader has more work than the other
  /// members.
  private ReplicaId firstSource() {
    return replica.others().stream()
        .max(
            Comparator.comparing((ReplicaId each) -> ports.liveness().isReachable(each.node()))
                .thenComparing(each -> era().voters().contains(each))
                .thenComparing(each -> ports.proximity().isAmongNearest(each.node(), era()))
                .thenComparing(each -> !each.equals(era().firstLeader())))
        .orElseThrow();
  }

  // The methods below take the replica from one era to the next.

  /// Prepares a consensus step: if it is the replica's first step in its era, creates the era's
  /// consensus machine.
  void beforeStep() {
    if (replica.state() instanceof ReplicaState.Waiting) {
      replica.consensus().enter(applier.decided());
      replica.moveTo(new ReplicaState.Active());
      takeEarlyMessages();
    }
  }

  /// Passes decided entries to the applier. If the last one is a stop-sign, the replica notes that
  /// its era is ending.
  void onDecided(List<Entry> entries) {
    for (var entry : entries) {
      require(!isEnding(), "entry %d is decided behind a stop-sign", entry.index());
      if (entry.payload() instanceof Payload.StopSign(var next)) {
        require(next.number() == era().number() + 1, "era %s cannot follow %s", next, era());
        replica.moveTo(new ReplicaState.Ending(next.withBase(entry.index())));
      }
    }
    applier.onDecided(entries, era());
  }

  boolean isEnding() {
    return replica.state() instanceof ReplicaState.Ending;
  }

  /// Starts and announces the next era if the step has decided a stop-sign.
  void afterStep() {
    var before = era();
    if (startNextEra()) {
      gate.runAfter(eraFrame, () -> announcer.tellAll(before));
    }
  }

  /// Takes decided entries that were fetched from another replica. Entries after a stop-sign are
  /// left for the next request, because they belong to another era.
  void onFetched(List<Entry> fetched) {
    int count = 1;
    while (count < fetched.size()
        && !(fetched.get(count - 1).payload() instanceof Payload.StopSign)) {
      count++;
    }
    var entries = fetched.subList(0, count);
    gate.stepAfter(log.writeFetched(entries));
    replica.consensus().onCaughtUp(entries.getLast().point());
    onDecided(entries);
    startNextEra();
  }

  private boolean startNextEra() {
    if (!(replica.state() instanceof ReplicaState.Ending(var next))) {
      return false;
    }
    start(next);
    replica.reportEra(applier.decided().index());
    return true;
  }

  /// Journals the start of an era. The replica takes part once that record is durable, which
  /// implies that all earlier records are durable too.
  private void start(Era next) {
    moveTo(next);
    eraFrame = log.writeCheckpoint(replica.consensus(), applier.decided());
    gate.stepAfter(eraFrame);
  }

  /// Drops the consensus machine and the held messages of the present era, and waits to enter the
  /// next era.
  void moveTo(Era next) {
    var known = replica.hasBegun() ? era().voters() : List.<ReplicaId>of();
    var newVoters =
        next.voters().stream()
            .filter(voter -> !known.contains(voter) && !voter.equals(replica.id()))
            .toList();
    long listensUntil = ports.clock().getAsLong() + electionNanos;
    eras.add(next);
    replica.replaceMachine(next);
    gate.dropMessages();
    ports.memory().undecided().releaseAll();
    catchUp.onEra(replica.others());
    if (replica.hasLeft()) {
      dropEarlyMessages();
    }
    replica.moveTo(new ReplicaState.Waiting(newVoters, listensUntil));
  }

  /// Whether this replica may tell other replicas its era; see
  /// [EraAnnouncer.ReplicaAccess#mayAnnounce].
  boolean mayAnnounce() {
    return replica.hasBegun() && !replica.isWithheld() && eraFrame <= ports.journal().durable();
  }

  // The methods below deliver, hold back or drop consensus messages according to their era.

  void onMachineMessage(ReplicaId from, ReplicaMessage.OfMachine message)
      throws MalformedException {
    if (message.era() != era().number()) {
      onOtherEra(from, message.era(), applier.decided().index() + 1);
    }
    if (message.era() < era().number() || replica.hasLeft()) {
      return;
    } else if (replica.state() instanceof ReplicaState.Active && message.era() == era().number()) {
      replica.consensus().receive(from, message.message());
    } else {
      early.add(from, message);
    }
  }

  /// Handles a message from a replica in another era. If the sender is in an earlier era, this
  /// replica tells it the present era. Otherwise this replica catches up from the sender.
  ///
  /// @param base the sender holds the entries up to this index, if its era is the later one
  void onOtherEra(ReplicaId from, long era, long base) {
    if (era < era().number()) {
      announcer.tell(from);
    } else if (!(replica.state() instanceof ReplicaState.Created) && !replica.hasLeft()) {
      catchUp.onLaterEra(from, base);
    }
  }

  private void takeEarlyMessages() {
    for (var message : early.takeAll()) {
      try {
        onMachineMessage(message.from(), message.content());
      } catch (MalformedException e) {
        // A malformed message is dropped, as if the network had lost it.
      }
    }
  }

  void dropEarlyMessages() {
    early.takeAll();
  }
}

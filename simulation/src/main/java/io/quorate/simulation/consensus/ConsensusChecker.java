package io.quorate.simulation.consensus;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.consensus.Input;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Leadership;
import io.quorate.consensus.Message;
import io.quorate.consensus.Point;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.ReadId;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Status;
import io.quorate.simulation.checks.Coverage;
import io.quorate.simulation.checks.Emission;
import io.quorate.simulation.checks.JournalFrames;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// Checks the invariants that all protocols share, at every step and message of one era;
/// `docs/internals/testing.md` lists them. Subclasses check the invariants of one protocol.
///
/// @param <F> the state that follows from a member's records
public abstract class ConsensusChecker<F extends Fold<F>> {
  protected final Coverage coverage = new Coverage();
  protected final Members<F> members;
  protected final Leaderships<F> leaderships;
  protected final Decisions<F> decisions;

  private final SendChecks<F> sends;
  private final Reads<F> reads;

  /// Creates the checker for one era of a protocol.
  ///
  /// @param folds creates the state of a member that has no records
  protected ConsensusChecker(Protocol protocol, Names names, Supplier<F> folds) {
    this.members = new Members<>(folds, names);
    this.leaderships = new Leaderships<>(members, names);
    this.sends = new SendChecks<>(protocol.messages());
    this.reads = new Reads<>(members, names, coverage);
    this.decisions = new Decisions<>(members, reads, coverage);
  }

  /// Begins to check an era. This is called before any of the era's protocol machines has started.
  ///
  /// @param lost the nodes whose data are lost already
  public final void begin(Era era, Set<Long> lost) {
    members.enter(era);
    for (var id : era.members()) {
      members.of(id).isLost = lost.contains(id.node());
    }
  }

  /// The highest decided index so far.
  public final long decidedUpTo() {
    return decisions.upTo();
  }

  public final Coverage coverage() {
    return coverage;
  }

  /// The number of terms with a leader.
  public final int leaderships() {
    return leaderships.count();
  }

  /// The highest term in any member's records.
  public final long highestTerm() {
    return members.all().stream().mapToLong(this::term).max().orElse(0);
  }

  // The checker of a specific protocol overrides the methods below to observe events.

  /// The term of a member according to its records.
  protected abstract long term(Member<F> member);

  /// Whether no later message may be sent before this record is durable.
  protected abstract boolean blocksSends(JournalRecord record);

  /// Called when a member's protocol machine starts, with the point up to which its log is decided.
  protected void onStart(Member<F> member, Point decided) {}

  /// Called for each input of a step, before the step's effects are reported.
  protected void onInput(Member<F> member, Input input) {}

  /// Called when the next input of a member's protocol machine is a catch-up to `point`.
  protected void onCatchUp(Member<F> member, Point point) {}

  /// Called after all inputs of a step have been reported, and before its effects are.
  protected void onEmissions(Member<F> member, List<Input> inputs, List<Emission> emissions) {}

  /// Called when a member journals a record, before the record is added to the member's state.
  protected abstract void onJournal(Member<F> member, JournalRecord record);

  /// Called before a member sends a message. The member's records must support each vote,
  /// acknowledgement and term in the message (C8).
  protected abstract void onSend(Member<F> member, ReplicaId to, Message message);

  /// Called when a member has decided the next entries of its log.
  protected void onDecided(Member<F> member, List<Entry> entries) {}

  /// Called when a member becomes the leader of a new term.
  protected void onLeading(Member<F> member, long term) {}

  /// Called when a member's protocol machine reports that a read is ready.
  ///
  /// @param atOnce whether that happens in the same step in which the read arrived
  protected void onReadReady(Member<F> member, ReadId id, boolean atOnce) {}

  protected void onReadLost(Member<F> member, ReadId id) {}

  /// Called at the end of a step, after its inputs and effects have been reported.
  protected void onStep(
      Member<F> member, List<Input> inputs, List<Emission> emissions, Status after) {}

  /// Called when a record has become durable and has been added to the member's durable state.
  protected void onDurable(Member<F> member, JournalRecord record) {}

  /// Called when a message of a member's protocol machine has been sent.
  protected void onSent(Member<F> member, ReplicaId to, Message message) {}

  protected void onCrash(Member<F> member) {}

  // The methods below observe the starts and steps of protocol machines.

  public final void onStart(long node, Era era, Point decided, List<JournalRecord> records) {
    members.enter(era);
    var member = members.of(node);
    // C12: durable data survive restarts.
    check(
        decided.index() >= member.durable.decidedPoint().index(),
        "C12",
        "node %x starts at %s, but %s was durable",
        node,
        decided,
        member.durable.decidedPoint());
    decisions.onStart(member, decided);
    check(!member.isLost, "C14", "node %x takes part although its data were lost", node);
    member.hasBegun = true;
    member.memory = member.durable.copy();
    member.memory.catchUp(decided);
    member.leads = false;
    onStart(member, decided);
  }

  public final void onStepTime(long node, long trueTime) {
    members.of(node).time = trueTime;
  }

  public final void onStep(long node, List<Input> inputs, List<Emission> emissions, Status after) {
    var member = members.of(node);
    boolean led = member.leads;
    for (var input : inputs) {
      if (input instanceof Input.CaughtUp(var point)) {
        coverage.record("catch-up");
        onCatchUp(member, point);
        if (point.index() > member.decided) {
          member.memory.catchUp(point);
        }
        decisions.onCatchUp(member, point);
      }
      reads.onInput(member, input);
      onInput(member, input);
    }
    onEmissions(member, inputs, emissions);
    reads.checkLeaseReads(member, inputs, emissions);
    for (var emission : emissions) {
      onEmission(member, inputs, emission);
    }
    check(
        after.decided() == member.decided,
        "C2",
        "node %x reports decided index %d, but emitted entries up to %d",
        member.node,
        after.decided(),
        member.decided);
    if (!isLed(member, after.leadership())) {
      if (led && emissions.stream().anyMatch(each -> each instanceof Emission.ReadLost)) {
        coverage.record("leader deposed with open reads");
      }
      member.leads = false;
    }
    onStep(member, inputs, emissions, after);
  }

  /// Marks a member as no longer leading in the middle of a step. The member's own status shows
  /// that only at the end of the step.
  protected final void setNotLeading(Member<F> member) {
    member.leads = false;
  }

  private static boolean isLed(Member<?> member, Leadership now) {
    var leader = now.leader();
    return leader != null && leader.node() == member.node;
  }

  private void onEmission(Member<F> member, List<Input> inputs, Emission emission) {
    switch (emission) {
      case Emission.Journaled(var record) -> {
        sends.onJournal(member, record, blocksSends(record));
        onJournal(member, record);
        member.memory.apply(record);
      }
      case Emission.Sent(var to, var message) -> {
        onSend(member, to, message);
        sends.onSend(member, to, message, true);
      }
      case Emission.SentDurably(var to, var message) -> {
        onSend(member, to, message);
        sends.onSend(member, to, message, false);
      }
      case Emission.Decided(var entries) -> {
        onDecided(member, entries);
        decisions.onDecided(member, entries, term(member));
      }
      case Emission.Led(var now) -> {
        member.leads = isLed(member, now);
        if (member.leads && leaderships.onLeading(member, now.term())) {
          onLeading(member, now.term());
        }
      }
      case Emission.ReadReady(var id, long index) -> {
        reads.onReadReady(member, id, index);
        onReadReady(member, id, inputs.contains(new Input.ReadBarrier(id)));
      }
      case Emission.ReadLost(var id) -> {
        reads.onReadLost(member, id);
        onReadLost(member, id);
      }
      case Emission.Refused refused -> {}
      case Emission.Behind behind -> {}
      case Emission.Reported reported -> {}
    }
  }

  // The methods below observe what happens to the members' disks.

  /// Called when a journal item of this group and era has become durable.
  public final void onDurableItem(long node, int type, Bytes content) throws MalformedException {
    var member = members.of(node);
    switch (type) {
      case JournalFrames.RECORD -> {
        var record = sends.onDurable(member);
        member.durable.apply(record);
        onDurable(member, record);
      }
      case JournalFrames.FETCHED -> {
        coverage.record("entries learned from a peer");
        member.durable.learn(Entry.LIST_CODEC.decode(content));
      }
      case JournalFrames.INSTALLED -> {
        coverage.record("image installed");
        var at = Point.CODEC.read(new WireReader(content));
        decisions.onInstall(member, at);
        member.durable.catchUp(at);
      }
      default -> {}
    }
  }

  /// Whether the durable data of a node hold a decided entry.
  public final boolean holdsDurably(long node, long index, Fold.Held entry) {
    return members.of(node).durable.holds(index, entry);
  }

  public final void onCrash(long node) {
    var member = members.of(node);
    sends.onCrash(member);
    reads.onCrash(member);
    decisions.onCrash(member);
    onCrash(member);
    member.memory = member.durable.copy();
    member.leads = false;
  }

  public final void onDataLost(long node) {
    var member = members.of(node);
    member.isLost |= member.hasBegun;
  }

  // The methods below observe the network.

  /// Called when a node has asked the leader for a read index.
  public final void onBarrierRequest(long from, long barrier) {
    reads.onBarrierRequest(members.of(from), barrier);
  }

  /// Called when a protocol message of this group and era has been put on the network.
  public final void onMessageSent(long from, ReplicaId to, Bytes message)
      throws MalformedException {
    var member = members.of(from);
    onSent(member, to, sends.onSent(member, to, message));
  }

  // The method below observes the applied state of the replicas.

  public final void onApplied(long node, long index, long digest) {
    decisions.onApplied(members.of(node), index, digest);
  }
}

package io.quorate.simulation.era;

import static io.quorate.simulation.checks.ViolationException.check;
import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.consensus.Input;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Payload;
import io.quorate.consensus.Point;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Status;
import io.quorate.node.Group;
import io.quorate.simulation.checks.Checker;
import io.quorate.simulation.checks.Coverage;
import io.quorate.simulation.checks.Emission;
import io.quorate.simulation.checks.JournalFrames;
import io.quorate.simulation.checks.ViolationException;
import io.quorate.simulation.consensus.Fold;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Checks one group through all its eras. It passes each event to the checks of the era that the
/// event belongs to.
final class GroupChecker implements Checker {
  /// A node's replica over all its restarts.
  private static final class Holder {
    int life;

    /// The era of the replica's protocol machine; null if it has had no machine since the node's
    /// start.
    @Nullable CheckedEra era;

    /// The latest era whose end the replica has learnt since the node's start.
    long ended;

    /// The latest era that the replica has entered durably.
    long durableEra;

    /// The index up to which the replica's durable data are known to hold all entries.
    long durablePast;

    long applied;

    /// The index at which the replica's state was last compared with the states of other replicas.
    long compared;

    long term;

    /// The true time of the replica's latest step.
    long stepTime;

    /// The number of the era in which this node's newest replica joined the group; 0 before that
    /// replica's first turn.
    long addedIn;

    /// The number of the era in which this node's most recently deleted replica had joined the
    /// group; 0 if the node has deleted none.
    long deletedUpTo;

    /// Forgets the deleted replica. A new replica on this node must have been added by a later era,
    /// and inherits nothing.
    void onDeleted() {
      deletedUpTo = Math.max(deletedUpTo, Math.max(1, addedIn));
      era = null;
      durablePast = 0;
      applied = 0;
      compared = 0;
    }
  }

  /// The interval of log indexes at which the states of the replicas are compared. Hashing reads
  /// the whole state, so the nodes hash only at multiples of this number, and at the base of an
  /// era.
  private static final int COMPARE_EVERY = 16;

  private final int number;
  private final ClusterChecker cluster;
  private final Coverage coverage;
  private final DecisionTimes times;
  private final List<CheckedEra> eras = new ArrayList<>();
  private final Map<Long, Holder> holders = new TreeMap<>();

  /// The voters whose removal a cluster plan has required, by the number of their era.
  private final Map<Long, Set<ReplicaId>> displaced = new TreeMap<>();

  private final Map<Long, Integer> fewestPlanned = new TreeMap<>();

  GroupChecker(int number, ClusterChecker cluster, Coverage coverage) {
    this.number = number;
    this.cluster = cluster;
    this.coverage = coverage;
    this.times = new DecisionTimes(number);
  }

  int number() {
    return number;
  }

  /// Returns the group's eras in order: the first one, and those that decided stop-signs have
  /// named. The list is empty until a replica has begun.
  List<CheckedEra> eras() {
    return eras;
  }

  private Holder of(long node) {
    return holders.computeIfAbsent(node, id -> new Holder());
  }

  private long decidedUpTo() {
    return eras.isEmpty() ? 0 : eras.getLast().last();
  }

  private CheckedEra numbered(long node, long era) {
    check(
        era >= 1 && era <= eras.size(),
        "E1",
        "node %x is in era %d of group %d, which no decided stop-sign names",
        node,
        era,
        number);
    return eras.get((int) era - 1);
  }

  /// Returns the checked era with the number of `era`, and checks that all replicas know the same
  /// era by that number (E1).
  private CheckedEra known(long node, Era era) {
    if (eras.isEmpty() && era.number() == 1) {
      begin(era);
    }
    var known = numbered(node, era.number());
    check(
        known.era.equals(era),
        "E1",
        "node %x is in %s of group %d, but others are in %s",
        node,
        era,
        number,
        known.era);
    return known;
  }

  private CheckedEra containing(long node, long index) {
    check(
        index <= decidedUpTo(),
        "E7",
        "node %x takes entry %d of group %d as decided, but its log ends at %d",
        node,
        index,
        number,
        decidedUpTo());
    return eras.reversed().stream()
        .filter(each -> each.era.base() < index)
        .findFirst()
        .orElseThrow();
  }

  private void begin(Era era) {
    var before = eras.isEmpty() ? null : eras.getLast().era;
    eras.add(new CheckedEra(era, cluster.checkerOf(era)));
    cluster.onEra(this, before, era);
  }

  /// Records that a node's cluster plan wants the group to have `voters`. `confirmed` is the
  /// group's latest era that the plan has confirmed.
  void onPlanned(Era confirmed, Set<Long> voters) {
    // The era `confirmed` may be unknown to this checker, because a group's first era is confirmed
    // before any replica has begun it.
    var ofEra = displaced.computeIfAbsent(confirmed.number(), _ -> new TreeSet<>());
    confirmed.voters().stream().filter(id -> !voters.contains(id.node())).forEach(ofEra::add);
    fewestPlanned.merge(confirmed.number(), voters.size(), Math::min);
  }

  /// Returns the smallest number of voters that any cluster plan has wanted for the group after the
  /// given era; 0 without placement.
  int fewestPlannedVoters(Era era) {
    return fewestPlanned.getOrDefault(era.number(), 0);
  }

  /// Whether a cluster plan has required the removal of this voter of an era.
  boolean isDisplaced(Era era, ReplicaId voter) {
    return displaced.getOrDefault(era.number(), Collections.emptySet()).contains(voter);
  }

  // The methods below observe the starts and steps of protocol machines.

  @Override
  public void onStart(long node, Era era, Point decided, List<JournalRecord> records) {
    var holder = of(node);
    var entered = known(node, era);
    check(entered.names(node), "C10", "node %x takes part in %s of group %d", node, era, number);
    check(
        requireNonNull(era.memberOn(node)).era() > holder.deletedUpTo,
        "N2",
        "node %x opens its deleted replica of group %d",
        node,
        number);
    check(
        era.number() >= holder.durableEra,
        "C12",
        "node %x returns to era %d of group %d after era %d",
        node,
        era.number(),
        number,
        holder.durableEra);
    if (era.number() > 1 && holder.era != null && decided.index() > era.base()) {
      coverage.record("era entered beyond its base");
    }
    holder.era = entered;
    holder.ended = Math.max(holder.ended, era.number() - 1);
    entered.checker.onStart(node, era, decided, records);
  }

  private CheckedEra eraOf(long node) {
    return requireNonNull(of(node).era);
  }

  @Override
  public void onStepTime(long node, long trueTime) {
    of(node).stepTime = trueTime;
    eraOf(node).checker.onStepTime(node, trueTime);
  }

  @Override
  public void onStep(long node, List<Input> inputs, List<Emission> emissions, Status after) {
    var holder = of(node);
    var era = eraOf(node);
    check(
        holder.ended < era.era.number()
            || emissions.stream().noneMatch(each -> each instanceof Emission.SentDurably),
        "E5",
        "node %x knows the end of era %d of group %d, but still answers in it",
        node,
        era.era.number(),
        number);
    try {
      era.checker.onStep(node, inputs, emissions, after);
    } catch (ViolationException e) {
      throw within(era, e);
    }
    for (var emission : emissions) {
      switch (emission) {
        case Emission.Journaled(var record) -> record.entries().forEach(each -> onHeld(era, each));
        case Emission.Decided(var entries) -> entries.forEach(each -> onDecided(holder, era, each));
        case Emission.Led(var now) when now.leader() != null && now.leader().node() == node ->
            era.onLeading(node, holder.life, now.term());
        default -> {}
      }
    }
  }

  private void onHeld(CheckedEra era, Entry entry) {
    if (era.hasEnded() && entry.index() > era.last()) {
      coverage.record("entry behind a stop-sign");
    }
    if (entry.payload() instanceof Payload.StopSign(var next)
        && era.proposed.add(next)
        && era.proposed.size() > 1) {
      coverage.record("stop-signs name different eras");
    }
  }

  private void onDecided(Holder holder, CheckedEra era, Entry entry) {
    if (entry.index() == era.last() + 1 && !era.hasEnded()) {
      era.add(entry);
      if (entry.payload() instanceof Payload.StopSign(var next)) {
        check(
            next.number() == era.era.number() + 1,
            "E1",
            "a stop-sign in era %d of group %d names %s",
            era.era.number(),
            number,
            next);
        begin(withBase(next, entry.index()));
      }
    }
    check(
        entry.index() <= era.last(),
        "E7",
        "entry %d is decided behind the stop-sign of era %d of group %d",
        entry.index(),
        era.era.number(),
        number);
    times.onDecided(entry.index(), era.era, holder.stepTime);
    if (era.hasEnded() && entry.index() >= era.last()) {
      holder.ended = era.era.number();
    }
  }

  private static Era withBase(Era era, long base) {
    return new Era(
        era.number(),
        era.protocol(),
        base,
        era.voters(),
        era.learners(),
        era.firstLeader(),
        era.firstTerm(),
        era.featureLevel(),
        era.options(),
        era.origin());
  }

  // The methods below observe what happens to the nodes' disks.

  void onDurableItem(long node, int type, Bytes content) throws MalformedException {
    var in = new WireReader(content);
    switch (type) {
      case JournalFrames.RECORD ->
          numbered(node, in.count()).checker.onDurableItem(node, type, content);
      case JournalFrames.FETCHED -> onFetched(node, content);
      case JournalFrames.INSTALLED -> {
        long index = Point.CODEC.read(in).index();
        containing(node, index).checker.onDurableItem(node, type, content);
        of(node).durablePast = Math.max(of(node).durablePast, index);
      }
      case JournalFrames.ERA_START, JournalFrames.CHECKPOINT -> onEntered(node, Era.CODEC.read(in));
      case JournalFrames.DELETED -> {
        of(node).onDeleted();
        cluster.onDeleted(this, node, of(node).addedIn);
      }
      default -> {}
    }
  }

  /// Checks that each entry fetched from a peer equals the entry that its era has decided at that
  /// index (E2).
  private void onFetched(long node, Bytes content) throws MalformedException {
    var entries = Entry.LIST_CODEC.decode(content);
    var era = containing(node, entries.getFirst().index());
    for (var entry : entries) {
      check(
          entry.index() <= era.last()
              && era.entry(entry.index()).hash() == Fold.hash(entry.payload()),
          "E2",
          "node %x fetches %s of group %d, which era %d has not decided",
          node,
          entry.point(),
          number,
          era.era.number());
    }
    era.checker.onDurableItem(node, JournalFrames.FETCHED, content);
  }

  private void onEntered(long node, Era era) {
    var holder = of(node);
    known(node, era);
    if (holder.durableEra > 0 && era.number() > holder.durableEra + 1) {
      coverage.record("era skipped by an image");
    }
    holder.durableEra = Math.max(holder.durableEra, era.number());
  }

  @Override
  public void onCrash(long node) {
    var holder = of(node);
    if (holder.era != null && holder.ended >= holder.durableEra && holder.ended > 0) {
      coverage.record("crash between two eras");
    }
    holder.life++;
    holder.era = null;
    holder.ended = 0;
    holder.applied = 0;
    holder.compared = 0;
    holder.term = 0;
    eras.forEach(era -> era.checker.onCrash(node));
  }

  @Override
  public void onDataLost(long node) {
    eras.forEach(era -> era.checker.onDataLost(node));
  }

  // The methods below observe the network.

  /// A replica may send a message of an era only when the era's start and all earlier entries are
  /// durable on its disk (E3).
  void onProtocolMessage(long from, long eraNumber, ReplicaId to, Bytes message)
      throws MalformedException {
    var holder = of(from);
    var era = numbered(from, eraNumber);
    check(
        holder.durableEra >= eraNumber,
        "E3",
        "node %x sends a message of era %d of group %d, but only era %d is durable",
        from,
        eraNumber,
        number,
        holder.durableEra);
    while (holder.durablePast < era.era.base()) {
      long index = ++holder.durablePast;
      var past = containing(from, index);
      check(
          past.checker.holdsDurably(from, index, past.entry(index)),
          "E3",
          "node %x sends a message of era %d of group %d, but entry %d is not durable there",
          from,
          eraNumber,
          number,
          index);
    }
    era.checker.onMessageSent(from, to, message);
  }

  void onBarrierRequest(long from, long barrier) {
    eras.getLast().checker.onBarrierRequest(from, barrier);
  }

  // The code below checks the applied state of the replicas.

  /// Checks a replica after a turn. No entry behind a stop-sign may be applied in the stop-sign's
  /// era (E7), and the term that clients see must never fall while a node runs (E8).
  @Override
  public void onTurn(long node, long trueTime, Group<?> group, Supplier<OptionalLong> digest) {
    var holder = of(node);
    long era = group.replica().era().number();
    long applied = group.replica().applied();
    long term = group.leadership().term(); // 0 if the node shows no term
    check(
        applied == 0 || applied <= numbered(node, era).last(),
        "E7",
        "node %x has applied entry %d in era %d of group %d, which has not decided it",
        node,
        applied,
        era,
        number);
    check(
        applied >= holder.applied,
        "C2",
        "node %x applied entry %d of group %d after entry %d",
        node,
        applied,
        number,
        holder.applied);
    check(
        term == 0 || term >= holder.term,
        "E8",
        "the term of group %d at node %x falls from %x to %x",
        number,
        node,
        holder.term,
        term);
    times.checkDelay(node, holder.applied, applied, trueTime);
    times.checkBarrier(node, group, trueTime);
    if (group.replica().era().options().hasLocalReads()
        && group.stateAgeNanos().orElse(1) == 0
        && applied < decidedUpTo()) {
      coverage.record("replica reads locally while an entry waits");
    }
    holder.addedIn = group.replica().id().era();
    holder.applied = applied;
    holder.term = Math.max(holder.term, term);
    if (group.replica().isAsleep()) {
      coverage.record("turn of a node whose group sleeps");
    }
    boolean isDue = applied % COMPARE_EVERY == 0 || applied == group.replica().era().base();
    if (isDue && applied > holder.compared) {
      digest.get().ifPresent(hash -> compare(node, applied, hash));
    }
  }

  private void compare(long node, long index, long digest) {
    of(node).compared = index;
    var era = containing(node, index);
    try {
      era.checker.onApplied(node, index, digest);
    } catch (ViolationException e) {
      throw within(era, e);
    }
  }

  private ViolationException within(CheckedEra era, ViolationException e) {
    return e.within("era %s of group %s".formatted(era.era.number(), number));
  }
}

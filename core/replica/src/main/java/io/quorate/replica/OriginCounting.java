package io.quorate.replica;

import io.quorate.consensus.Entry;
import io.quorate.consensus.Input;
import io.quorate.consensus.Leadership;
import io.quorate.consensus.Payload;
import io.quorate.consensus.Quorum;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Standing;
import io.quorate.replica.messages.ReplicaMessage;
import io.quorate.replica.ports.Proximity;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Lets the *origin* of a write, which is the replica that has proposed it, count the
/// acknowledgements itself if it is far from the leader. The write then takes one round trip
/// instead of two. This works with every protocol, and uses no clock.
///
/// 1. The leader *marks* an entry that it has appended for a far voter, and tells all voters.
/// 2. Each voter, also the leader and the origin, tells the origin how far it durably
///    [holds][Standing#held] the log of that term.
/// 3. The origin decides up to a marked entry that it holds, once a deciding quorum holds it too.
///
/// The origin thus applies the same rule as the leader. Every later leader hears from a member of
/// that quorum after that member's acknowledgement, and so keeps the entry and all entries before
/// it. The origin may know of a decision before the leader does. To keep reads linearizable, it
/// never decides beyond a marked entry, and the leader's read indexes cover all marked entries. A
/// leader appends no batch after a stop-sign, so it marks no entry there.
///
/// No message of this class is sent again. If one is lost, the origin hears the decision from the
/// leader.
final class OriginCounting {
  /// The acknowledgements that this voter still has to send to one distant replica, which counts
  /// the acknowledgements of its own writes. They extend up to the last entry that the leader has
  /// marked for that replica.
  private static final class Debt {
    long marked;
    long told;
  }

  private final Participation replica;
  private final Proximity proximity;
  private final ReplicaMessage.Sender sender;
  private final Consumer<Runnable> whenDurable;

  /// For each distant replica that counts acknowledgements itself, the index of the last entry that
  /// it proposed and that the present step has journaled.
  private final Map<ReplicaId, Long> fresh = new TreeMap<>();

  /// The era and the term to which all state below belongs.
  private long era;

  private long term;

  private final Map<ReplicaId, Debt> debts = new TreeMap<>();

  /// The state for counting the acknowledgements of this replica's own writes: its undecided
  /// entries that the leader has marked, and how far each voter holds the log.
  private final TreeSet<Long> ownMarks = new TreeSet<>();

  private final Map<ReplicaId, Long> acknowledged = new TreeMap<>();

  /// Creates the counting of acknowledgements for one replica.
  ///
  /// @param whenDurable runs an action once all records so far are durable
  OriginCounting(
      Participation replica,
      Proximity proximity,
      ReplicaMessage.Sender sender,
      Consumer<Runnable> whenDurable) {
    this.replica = replica;
    this.proximity = proximity;
    this.sender = sender;
    this.whenDurable = whenDurable;
  }

  // The methods below run on the leader, which marks the entries whose proposing replica may count
  // the acknowledgements itself.

  void onJournaled(List<Entry> entries) {
    if (!replica.leadership().isLedBy(replica.id())) {
      return;
    }
    for (var entry : entries) {
      if (entry.payload() instanceof Payload.Batch(var id, _)
          && proximity.shouldCountItself(id.origin().node(), replica.era())) {
        fresh.put(id.origin(), entry.index());
      }
    }
  }

  /// Runs after each consensus step: marks the new entries of distant proposers, sends the
  /// acknowledgements that are due, and counts those received.
  ///
  /// @param before the leadership before the step. The entries that the step has journaled are
  ///   known to be this leader's own only if the leadership is still the same
  void afterStep(Leadership before) {
    if (!fresh.isEmpty() && before.equals(replica.leadership())) {
      fresh.forEach(this::mark);
    }
    fresh.clear();
    acknowledge();
    count();
  }

  private void mark(ReplicaId origin, long index) {
    var standing = replica.standing();
    if (standing == null || standing.readIndex() == Standing.NO_INDEX) {
      return;
    }
    replica.consensus().mark(index);
    var mark = new ReplicaMessage.Mark(replica.era().number(), standing.term(), origin, index);
    replica.era().voters().forEach(voter -> send(voter, mark));
  }

  // The methods below run on each voter, which sends its acknowledgements directly to the replica
  // that proposed a marked entry.

  private void send(ReplicaId to, ReplicaMessage.OfCounting message) {
    if (to.equals(replica.id())) {
      onMessage(to, message);
    } else {
      sender.send(to, message);
    }
  }

  void onMessage(ReplicaId from, ReplicaMessage.OfCounting message) {
    if (!enterTermOf(message)) {
      return;
    }
    switch (message) {
      case ReplicaMessage.Mark(_, _, var origin, long index) -> {
        var debt = debts.computeIfAbsent(origin, _ -> new Debt());
        debt.marked = Math.max(debt.marked, index);
        if (origin.equals(replica.id())) {
          ownMarks.add(index);
        }
        acknowledge();
      }
      case ReplicaMessage.Held(_, _, long upTo) -> acknowledged.merge(from, upTo, Math::max);
    }
    count();
  }

  /// Enters the term of a message if it is a later one, and forgets the state of earlier terms.
  ///
  /// @return false if the message is of an earlier term, or of another era
  private boolean enterTermOf(ReplicaMessage.OfCounting message) {
    if (message.era() != replica.era().number()) {
      return false;
    }
    if (message.era() > era || message.term() > term) {
      era = message.era();
      term = message.term();
      debts.clear();
      ownMarks.clear();
      acknowledged.clear();
    }
    return message.term() == term;
  }

  /// The index up to which this member holds the log of the term's leader; 0 if the member is in
  /// another term or era.
  private long held() {
    var standing = replica.standing();
    if (standing == null || replica.era().number() != era || standing.term() != term) {
      return 0;
    }
    return standing.held();
  }

  private void acknowledge() {
    if (debts.isEmpty()) {
      return;
    }
    var held = new ReplicaMessage.Held(era, term, held());
    debts.forEach((origin, debt) -> {
      if (held.upTo() > debt.told) {
        debt.told = held.upTo();
        whenDurable.accept(() -> send(origin, held));
      }
    });
    debts.values().removeIf(debt -> debt.told >= debt.marked);
  }

  // The methods below run on the replica that proposed a marked entry, which counts the
  // acknowledgements and decides the entry.

  private void count() {
    if (ownMarks.isEmpty()) {
      return;
    }
    long byQuorum = Quorum.of(replica.era()).decidedUpTo(id -> acknowledged.getOrDefault(id, 0L));
    var decided = ownMarks.headSet(Math.min(byQuorum, held()), true);
    if (!decided.isEmpty()) {
      replica.consensus().add(new Input.Counted(term, decided.last()));
      decided.clear();
    }
  }

  /// Stops counting acknowledgements for the entries up to `index`, because they are decided.
  void onDecided(long index) {
    if (!ownMarks.isEmpty()) {
      ownMarks.headSet(index, true).clear();
    }
  }
}

package io.quorate.replica;

import static io.quorate.base.InvariantException.require;

import io.quorate.consensus.ElectionEvent;
import io.quorate.consensus.Era;
import io.quorate.consensus.Leadership;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Standing;
import io.quorate.replica.apply.OrderedBatches;
import io.quorate.replica.era.EraConsensus;
import io.quorate.replica.era.ReplicaState;
import io.quorate.replica.ports.ReplicaListener;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The present way in which a replica takes part in its group: its [ReplicaState], the consensus
/// machine of its era, and the leadership that was last reported to its listener.
final class Participation {
  private final ReplicaSettings settings;
  private final ReplicaPorts ports;
  private final ReplicaListener<?> listener;
  private final OrderedBatches ordered;

  private ReplicaState state;
  private EraConsensus machine;
  private Leadership leadership = Leadership.NONE;

  /// The highest term so far, with its leader if this replica has known one.
  private Leadership highest = Leadership.NONE;

  /// Whether the node keeps the replica from taking part in its group. This is a separate flag
  /// instead of a [ReplicaState], because the node may withhold a replica in any state, and state
  /// transitions continue meanwhile.
  private boolean isWithheld;

  /// Creates the initial state of a replica that has just been opened.
  ///
  /// @param restored the era found in the journal; null if the journal records no era of this
  ///   replica
  Participation(
      ReplicaSettings settings,
      ReplicaPorts ports,
      ReplicaListener<?> listener,
      OrderedBatches ordered,
      @Nullable Era restored,
      Era firstEra) {
    this.settings = settings;
    this.ports = ports;
    this.listener = listener;
    this.ordered = ordered;
    this.state = restored == null ? new ReplicaState.Created() : ReplicaState.Waiting.FOR_NOBODY;
    this.machine =
        new EraConsensus(
            restored == null ? firstEra : restored, settings.protocols(), settings.self());
  }

  ReplicaState state() {
    return state;
  }

  void moveTo(ReplicaState next) {
    require(state.leadsTo(next), "a replica cannot go from %s to %s", state, next);
    state = next;
  }

  EraConsensus consensus() {
    return machine;
  }

  void replaceMachine(Era next) {
    ordered.clear();
    machine = new EraConsensus(next, settings.protocols(), settings.self());
  }

  Era era() {
    return machine.era();
  }

  ReplicaId id() {
    return settings.self().id();
  }

  /// The other members of the era.
  List<ReplicaId> others() {
    return era().members().stream().filter(member -> !member.equals(id())).toList();
  }

  boolean hasBegun() {
    return switch (state) {
      case ReplicaState.Created _, ReplicaState.Joining _ -> false;
      case ReplicaState.Waiting _, ReplicaState.Active _, ReplicaState.Ending _ -> true;
    };
  }

  boolean hasLeft() {
    return !machine.isMember() && hasBegun() && era().number() >= id().era();
  }

  /// Whether proposals and reads may be queued for the next step of the consensus machine.
  boolean takesRequests() {
    return machine.isMember() && !(state instanceof ReplicaState.Joining);
  }

  /// Returns the term and log position that the replica can report to other nodes, or null unless
  /// it takes part in its era. A replica that the node withholds from the cluster reports none,
  /// because it may have lost the records of its promises.
  @Nullable Standing standing() {
    return state instanceof ReplicaState.Active && !isWithheld ? machine.standing() : null;
  }

  boolean allowsStep() {
    return !isWithheld
        && (state instanceof ReplicaState.Active
            || (state instanceof ReplicaState.Waiting waiting
                && machine.isMember()
                && !isListening(waiting)));
  }

  private boolean isListening(ReplicaState.Waiting waiting) {
    return !waiting.newVoters().stream()
            .allMatch(voter -> ports.liveness().hasAnswered(voter.node()))
        && ports.clock().getAsLong() < waiting.listensUntil();
  }

  /// Returns the time at which the replica stops waiting to hear from the new voters of its era, or
  /// `Long.MAX_VALUE` if it waits for none.
  long nextDeadline() {
    return state instanceof ReplicaState.Waiting waiting && isListening(waiting)
        ? waiting.listensUntil()
        : Long.MAX_VALUE;
  }

  boolean isWithheld() {
    return isWithheld;
  }

  void withhold(boolean isWithheldNow) {
    if (isWithheldNow && !isWithheld && !leadership.equals(Leadership.NONE)) {
      leadership = Leadership.NONE;
      listener.onLeadership(leadership);
      listener.onElectionEvent(
          new ElectionEvent.LeaderChanged(leadership, ElectionEvent.Reason.WITHHELD.cause()));
    }
    isWithheld = isWithheldNow;
  }

  /// The known leadership. Its term is the one that clients see, which includes the era.
  Leadership leadership() {
    return leadership;
  }

  void onLeadership(Leadership inEra) {
    var now = new Leadership(inEra.leader(), era().visibleTerm(inEra.term()));
    checkOrder(now);
    if (!now.equals(leadership)) {
      leadership = now;
      ordered.clear();
      listener.onLeadership(now);
    }
  }

  /// Checks two invariants: terms never fall, and each term has at most one leader (E6, E8).
  private void checkOrder(Leadership now) {
    require(
        now.term() >= highest.term(),
        "the term of group %d fell from %s to %s",
        settings.group(),
        highest,
        now);
    if (now.term() > highest.term() || highest.leader() == null) {
      highest = now;
    }
    require(
        now.leader() == null || now.equals(highest),
        "group %d has two leaders in one term: %s and %s",
        settings.group(),
        highest,
        now);
  }

  /// Tells the listener of a new era. If no entry of that era is decided yet, the leader that the
  /// era names as its first is reported at once. Callers then send their proposals to that leader,
  /// whose consensus machine orders them as soon as it has entered the era.
  void reportEra(long decided) {
    var era = era();
    listener.onEra(era);
    if (!isWithheld) {
      boolean isAtBase = machine.isMember() && decided == era.base();
      onLeadership(new Leadership(isAtBase ? era.firstLeader() : null, era.firstTerm()));
    }
  }
}

package io.quorate.services.placement;

import io.quorate.api.quorate.ReplicaMove;
import io.quorate.node.GroupTasks;
import io.quorate.node.Node;
import io.quorate.node.messages.NodeReport;
import io.quorate.node.requests.Callback;
import io.quorate.services.groups.ServedGroup;
import io.quorate.store.ClusterView;
import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.PlanChange;
import io.quorate.store.cluster.directory.Seat;
import io.quorate.store.etcd.request.Outcome;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the [Placer] while this node leads `default`, and proposes its moves.
public final class PlacerTask {
  /// The settings of a node for placement.
  ///
  /// @param zone the node's zone; empty for none
  /// @param deadAfterNanos the replicas of a node are replaced when it has been down for this time
  /// @param servesWithoutDefault whether the node serves placed groups right after its start, even
  ///   if it has not reached the quorum of `default`
  public record Settings(String zone, long deadAfterNanos, boolean servesWithoutDefault) {
    public static final Settings DEFAULT = new Settings("", 600_000_000_000L);

    public Settings(String zone, long deadAfterNanos) {
      this(zone, deadAfterNanos, false);
    }
  }

  private record Situation(
      ClusterPlan plan, GroupDirectory groups, Set<Long> down, Set<Long> dead, Set<Long> full) {}

  /// Collects reports of their state from all nodes.
  public interface NodeReports {
    /// Asks all nodes for their reports.
    ///
    /// @param then takes the reports of the nodes that are up
    void collect(Consumer<SortedMap<Long, NodeReport>> then);
  }

  /// For how many election timeouts the disks must have been uneven before a replica moves.
  private static final int UNEVEN_TIMEOUTS = 30;

  /// While nothing moves, the nodes are asked about their disks at an interval of this many
  /// election timeouts.
  private static final int SURVEY_TIMEOUTS = 5;

  /// The delay after a change of the plan, so that a burst of changes causes only one run of the
  /// placer.
  private static final long SOON_NANOS = 50_000_000;

  /// For how many election timeouts a new node may take to write its zone into the plan.
  private static final int ZONE_TIMEOUTS = 30;

  private final Node<Outcome> node;
  private final ClusterView store;
  private final long deadAfterNanos;
  private final Consumer<String> info;
  private final GroupTasks.Timer nextRun;

  private final NodeReports survey;
  private final Map<Reason.Kind, Long> begunMoves = new EnumMap<>(Reason.Kind.class);
  private final MoveHistory history = new MoveHistory();

  /// The reasons for moves and waits in the placer's last decision, by group; empty unless this
  /// node leads `default`.
  private SortedMap<Integer, Reason> reasons = new TreeMap<>();

  /// The groups whose last move, among those that this node has planned, reverted an earlier one.
  /// The set is kept when this node loses the leadership, which a move of `default` may interrupt.
  private final Set<Integer> takenBack = new TreeSet<>();

  private long surveysAt;

  /// The time since which the placer has found the use of the nodes' disks uneven; `Long.MAX_VALUE`
  /// if it is not.
  private long unevenSince = Long.MAX_VALUE;

  /// Since when this leader has seen each member without a zone.
  private final Map<Long, Long> zonelessSince = new TreeMap<>();

  /// The plan, the groups and the state of the nodes that the placer saw when it last found no
  /// move.
  private @Nullable Situation atRest;

  /// Whether this task is collecting the nodes' reports, or has a proposal in flight.
  private boolean isBusy;

  /// Creates the task that runs the placer on this node.
  ///
  /// @param info takes a log line for each move
  public PlacerTask(
      ServedGroup ofDefault, Settings settings, NodeReports survey, Consumer<String> info) {
    this.survey = survey;
    this.node = ofDefault.node();
    this.store = ofDefault.store();
    this.deadAfterNanos = settings.deadAfterNanos;
    this.info = info;
    this.nextRun = ofDefault.tasks().timer(this::run);
    node.group()
        .onLeadership(_ -> {
          if (!node.group().isLeader()) {
            reasons = new TreeMap<>();
            unevenSince = Long.MAX_VALUE;
            atRest = null;
          }
          onChange();
        });
  }

  /// Schedules a run of the placer soon, because the plan or the directory of groups has changed.
  public void onChange() {
    planIn(SOON_NANOS);
  }

  private void planIn(long delayNanos) {
    if (node.group().isLeader() && store.plan().topology().isInUse()) {
      nextRun.planIn(delayNanos);
    }
  }

  private void run() {
    planIn(node.timing().electionNanos());
    if (node.group().isLeader()
        && !isBusy
        && (node.now() >= surveysAt || !situation().equals(atRest))) {
      isBusy = true;
      survey.collect(this::onReports);
    }
  }

  private Situation situation() {
    var down = store.plan().nodes(Seat::hasJoined);
    down.removeIf(node::isReachable);
    var dead = new TreeSet<>(down);
    dead.removeIf(each -> node.health().downNanos(each) < deadAfterNanos);
    down.addAll(awaitingZone(node.now()));
    return new Situation(store.plan(), store.groups(), down, dead, node.diskStates().fullNodes());
  }

  /// The placer's input. A node that has not answered counts as down, and so gets no replica,
  /// because its free space is unknown.
  private Placer.View viewOf(Situation situation, Map<Long, NodeReport> reports) {
    var down = new TreeSet<>(situation.down);
    situation.plan.nodes(Seat::hasJoined).stream()
        .filter(each -> !reports.containsKey(each))
        .forEach(down::add);
    return new Placer.View(
        situation.plan, situation.groups, down, situation.dead, situation.full, takenBack, reports);
  }

  private void onReports(SortedMap<Long, NodeReport> reports) {
    isBusy = false;
    if (!node.group().isLeader()) {
      return;
    }
    long now = node.now();
    long timeout = node.timing().electionNanos();
    var situation = situation();
    var view = viewOf(situation, reports);
    var decision = Placer.decide(view, unevenSince <= now - UNEVEN_TIMEOUTS * timeout);
    unevenSince = decision.isUneven() ? Math.min(unevenSince, now) : Long.MAX_VALUE;
    logWaits(decision.reasons());
    reasons = decision.reasons();

    boolean isComplete = view.down().equals(situation.down);
    atRest = decision.moves().isEmpty() && isComplete ? situation : null;
    surveysAt = now + (reasons.isEmpty() ? SURVEY_TIMEOUTS : 1) * timeout;
    if (!decision.moves().isEmpty()) {
      propose(decision.moves());
    }
  }

  private void logWaits(SortedMap<Integer, Reason> now) {
    now.forEach((group, reason) -> {
      if (!reason.kind().moves() && !reason.equals(reasons.get(group))) {
        node.log("group %s waits: %s".formatted(nameOf(group), reason.describe(node.members())));
      }
    });
  }

  /// Why groups move or wait, as this node sees it. This node need not be the leader.
  ///
  /// @param reports the reports of the nodes that are up
  public Map<Integer, Reason> explain(Map<Long, NodeReport> reports) {
    return store.plan().topology().isInUse()
        ? Placer.explain(viewOf(situation(), reports))
        : new TreeMap<>();
  }

  /// Like [#explain], but as if all nodes that are down counted as dead already.
  public Map<Integer, Reason> explainOnceDead(Map<Long, NodeReport> reports) {
    var now = situation();
    var dead = now.plan.nodes(Seat::hasJoined);
    dead.removeIf(reports::containsKey);
    return Placer.explain(
        viewOf(new Situation(now.plan, now.groups, now.down, dead, now.full), reports));
  }

  /// The time until a node that is down counts as dead: 0 if it already does, and empty if it never
  /// will.
  public OptionalLong deadInNanos(long other) {
    return store.plan().topology().isInUse() && deadAfterNanos != Long.MAX_VALUE
        ? OptionalLong.of(Math.max(0, deadAfterNanos - node.health().downNanos(other)))
        : OptionalLong.empty();
  }

  public MoveHistory history() {
    return history;
  }

  /// Returns how many moves this node has planned for the given kind of reason.
  public long moves(Reason.Kind kind) {
    return begunMoves.getOrDefault(kind, 0L);
  }

  /// Returns how many groups wait for the given kind of reason; 0 unless this node leads `default`.
  public long waiting(Reason.Kind kind) {
    return reasons.values().stream().filter(reason -> reason.kind() == kind).count();
  }

  /// Returns the members that have no zone yet, but may still report one. Until it does, each such
  /// node would pass for a zone of its own, and could get a replica of a group that already has one
  /// in the node's real zone.
  private Set<Long> awaitingZone(long now) {
    var plan = store.plan();
    var zones = plan.topology().zones();
    var awaited = plan.nodes(Seat::isMember);
    awaited.removeIf(each -> zones.isEmpty() || zones.containsKey(each));
    zonelessSince.keySet().retainAll(awaited);
    long patience = ZONE_TIMEOUTS * node.timing().electionNanos();
    awaited.removeIf(each -> now - zonelessSince.computeIfAbsent(each, _ -> now) > patience);
    return awaited;
  }

  private void propose(List<PlanChange.Move> moves) {
    var described = new ArrayList<ReplicaMove>();
    for (var move : moves) {
      var reason = reasons.get(move.group());
      if (reason == null || !reason.kind().moves()) {
        reason = Reason.of(Reason.Kind.TAKEN_BACK);
      }
      if (reason.kind() == Reason.Kind.TAKEN_BACK) {
        takenBack.add(move.group());
      } else {
        takenBack.remove(move.group());
      }
      begunMoves.merge(reason.kind(), 1L, Long::sum);
      described.add(MoveHistory.describe(nameOf(move.group()), move, reason, node.members()));
      info.accept(
          "placing group %s on %s: %s"
              .formatted(
                  nameOf(move.group()),
                  node.members().labels(move.next()),
                  reason.describe(node.members())));
    }
    isBusy = true;
    node.group()
        .propose(
            new PlanChange.Place(moves).command(),
            Callback.of(
                outcome -> {
                  isBusy = false;
                  if (outcome instanceof Outcome.Done) {
                    described.forEach(move -> history.add(node.now(), move));
                  }
                },
                _ -> isBusy = false));
  }

  private String nameOf(int group) {
    var name = store.groups().nameOf(group);
    return name == null ? "number " + group : name;
  }
}

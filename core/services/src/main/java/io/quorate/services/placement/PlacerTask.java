package io.quorate.services.placement;

import io.quorate.node.Callback;
import io.quorate.node.NextRun;
import io.quorate.node.Node;
import io.quorate.store.KvStore;
import io.quorate.store.command.GroupDirectory;
import io.quorate.store.directory.ClusterPlan;
import io.quorate.store.directory.PlanChange;
import io.quorate.store.directory.Seat;
import io.quorate.store.request.Outcome;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the [Placer] while this node leads `default`, and proposes its moves.
public final class PlacerTask {
  /// The settings of a node for placement.
  ///
  /// @param zone empty for none
  /// @param deadAfterNanos the replicas of a node are replaced when it has been down for this time
  public record Settings(String zone, long deadAfterNanos) {
    public static final Settings DEFAULT = new Settings("", 600_000_000_000L);
  }

  private record Situation(
      ClusterPlan plan, GroupDirectory groups, Set<Long> down, Set<Long> dead) {}

  /// The delay after a change of the plan, which joins the changes that come in a burst.
  private static final long SOON_NANOS = 50_000_000;

  /// For how many election timeouts a new node may take to write its zone into the plan.
  private static final int ZONE_TIMEOUTS = 30;

  private final Node<Outcome> node;
  private final KvStore store;
  private final long deadAfterNanos;
  private final Consumer<String> info;
  private final NextRun nextRun;

  /// Since when each node has been down, as far as this leader has seen it.
  private final Map<Long, Long> downSince = new TreeMap<>();

  /// Since when this leader has seen each member without a zone.
  private final Map<Long, Long> zonelessSince = new TreeMap<>();

  /// What the placer saw when it last found no move. It takes long with many groups and nodes.
  private @Nullable Situation atRest;

  private boolean isProposing;

  /// @param store that of the group `default`
  /// @param info takes a log line for each move
  public PlacerTask(Node<Outcome> node, KvStore store, Settings settings, Consumer<String> info) {
    this.node = node;
    this.store = store;
    this.deadAfterNanos = settings.deadAfterNanos;
    this.info = info;
    this.nextRun = new NextRun(node, this::run);
    node.group()
        .onLeadership(_ -> {
          if (!node.group().isLeader()) {
            downSince.clear();
          }
          onChange();
        });
  }

  /// The plan or the directory of groups has changed.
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
    if (!node.group().isLeader() || isProposing) {
      return;
    }
    long now = node.now();
    var down = store.plan().nodes(Seat::hasJoined);
    down.removeIf(node::isReachable);
    downSince.keySet().retainAll(down);
    var dead = new TreeSet<>(down);
    dead.removeIf(each -> now - downSince.computeIfAbsent(each, _ -> now) < deadAfterNanos);
    down.addAll(awaitingZone(now));
    var situation = new Situation(store.plan(), store.groups(), down, dead);
    if (situation.equals(atRest)) {
      return;
    }
    var moves = Placer.moves(store.plan(), store.groups(), down, dead);
    if (moves.isEmpty()) {
      atRest = situation;
    } else {
      propose(moves);
    }
  }

  /// The nodes that may yet name a zone. Until then they would pass for a zone of their own, and
  /// could get a replica of a group that their real zone has already.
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
    for (var move : moves) {
      info.accept(
          "placing group %s on %s"
              .formatted(nameOf(move.group()), node.members().labels(move.next())));
    }
    isProposing = true;
    node.group()
        .propose(
            new PlanChange.Place(moves).command(),
            Callback.of(_ -> isProposing = false, _ -> isProposing = false));
  }

  private String nameOf(int group) {
    var name = store.groups().nameOf(group);
    return name == null ? "number " + group : name;
  }
}

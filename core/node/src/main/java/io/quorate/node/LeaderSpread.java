package io.quorate.node;

import static java.util.Objects.requireNonNull;

import io.quorate.consensus.ElectionEvent;
import io.quorate.consensus.Input.Suspicion;
import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Spreads the leaders of groups over the nodes. After a restart, one node could otherwise lead
/// most groups forever.
///
/// Every node counts the groups that each node leads. If it leads at least two more than another
/// voter, it hands over one of them, and counts again a little later. So leaders move only until
/// the numbers differ by one, and never back and forth. The group `default` counts, but stays where
/// it is, because operators place it.
///
/// With placement, no node sees all leaders. So each tells the others its own number.
///
/// Groups that sleep are handed over, too. That wakes each of them once, for a few seconds. If they
/// stayed, many groups that wake up together would meet on one node, and would have to move while
/// their clients wait.
///
/// A new leader gives each lease its full TTL again. So a group stays while one of its leases is
/// running out.
final class LeaderSpread<R> {
  /// Election timeouts that links have to last before leaders move. A node that has just returned
  /// may fail again, or be stopped for the next step of a rolling restart.
  private static final int QUIET_TIMEOUTS = 5;

  /// How long leaders stay after a disk has hung, or a hand-over has failed. A disk that hangs
  /// again and again would otherwise stop the writes of the same groups each time.
  private static final long TROUBLE_NANOS = 60_000_000_000L;

  /// Decided entries that a voter may lack. It gets them while the old leader refuses proposals.
  private static final long MAX_LAG = 100;

  private final Node<R> node;

  /// Nodes whose link is broken.
  private final Set<Long> broken = new TreeSet<>();

  /// When a link last broke or was opened.
  private long changedAt;

  /// The group that was handed over last.
  private @Nullable Group<R> handedOver;

  private long staysUntil = Long.MIN_VALUE;

  LeaderSpread(Node<R> node) {
    this.node = node;
  }

  /// The node has opened its first group beside `default`.
  void begin() {
    changedAt = node.now();
    waitForNext();
  }

  /// A hand-over lasts an election timeout at most. The random part lets nodes take turns, so that
  /// they rarely choose the same target at the same time.
  private void waitForNext() {
    long timeout = node.timing().electionNanos();
    node.after(timeout + node.random().nextLong(timeout), this::turn);
  }

  void onSuspicion(long peer, Suspicion suspicion) {
    // A node that is down is reported repeatedly, which is no change.
    if (suspicion == Suspicion.WITHDRAWN ? broken.remove(peer) : broken.add(peer)) {
      changedAt = node.now();
    }
  }

  /// A node has fallen silent, or is heard again.
  void onLivenessChange() {
    changedAt = node.now();
  }

  private void turn() {
    waitForNext();
    long now = node.now();
    if (node.usesPlacement()) {
      node.group().sendToOthers(new GroupMessage.Leading(led(node.id(), false)));
    }
    if (node.groups().stream().anyMatch(each -> each.replica().isImpaired())) {
      node.keepLeaders(TROUBLE_NANOS);
    }
    if (handedOver != null && handedOver.isLeader()) {
      staysUntil = now + TROUBLE_NANOS;
    }
    handedOver = null;
    if (now >= staysUntil
        && now >= node.group().leadersStayUntil()
        && now - changedAt >= QUIET_TIMEOUTS * node.timing().electionNanos()) {
      handOverOne();
    }
  }

  private void handOverOne() {
    long here = led(node.id(), false);
    var others =
        node.group().replica().era().members().stream()
            .filter(each -> each.node() != node.id())
            .sorted(Comparator.comparingLong(each -> ledByOther(each.node())))
            .toList();
    for (var other : others) {
      long there = ledByOther(other.node());
      var chosen = here - there < 2 ? null : choose(other.node());
      if (chosen != null) {
        var to = requireNonNull(chosen.replica().era().memberOn(other.node()));
        handedOver = chosen;
        chosen.handOver(to, new ElectionEvent.HandedOver(to, there, here));
        return;
      }
    }
  }

  /// A report may be a few seconds old. The groups on this node show more recent hand-overs.
  private long ledByOther(long other) {
    long seen = led(other, false);
    return node.usesPlacement()
        ? Math.max(seen, node.group().ledGroups().getOrDefault(other, Long.MAX_VALUE))
        : seen;
  }

  private long led(long by, boolean isOnlyAwake) {
    return node.groups().stream()
        .filter(each -> {
          var leader = each.leadership().leader();
          return leader != null
              && leader.node() == by
              && !(isOnlyAwake && each.replica().isAsleep());
        })
        .count();
  }

  /// Chooses a group that is in use if this node leads more of those than the other one does.
  private @Nullable Group<R> choose(long to) {
    boolean prefersAsleep = led(node.id(), true) <= led(to, true);
    Group<R> found = null;
    for (var each : node.groups()) {
      if (each.number() != Node.DEFAULT_GROUP
          && each.isLeader()
          && canLead(each, to)
          && !each.hasLeaseRunningOut()) {
        if (each.replica().isAsleep() == prefersAsleep) {
          return each;
        }
        found = each;
      }
    }
    return found;
  }

  private boolean canLead(Group<R> group, long other) {
    var to = group.replica().era().memberOn(other);
    var status = group.replica().status();
    return to != null
        && group.replica().voters().contains(to)
        && !group.replica().isDown(to)
        && status.peers().stream()
            .anyMatch(peer ->
                peer.id().equals(to)
                    && peer.silenceNanos() < node.timing().electionNanos()
                    && peer.matched() >= status.decided() - MAX_LAG);
  }
}

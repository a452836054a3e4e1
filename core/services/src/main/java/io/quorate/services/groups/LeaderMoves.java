package io.quorate.services.groups;

import io.quorate.node.Group;
import io.quorate.node.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Moves the leader of a group for an operator, and waits for the new leader.
public final class LeaderMoves {
  /// How long automatic moves of leaders are suspended after an operator has moved one. The
  /// operator may have a plan for all leaders.
  private static final long LEADERS_STAY_NANOS = 600_000_000_000L;

  private record Move(long target, Consumer<Boolean> then) {}

  private final Node<?> node;
  private final Group<?> group;
  private final List<Move> moves = new ArrayList<>();

  LeaderMoves(Node<?> node, Group<?> group) {
    this.node = node;
    this.group = group;
    group.onLeadership(_ -> onLeadership());
  }

  /// Asks for a transfer of leadership, and waits for two election timeouts or longer. A leader
  /// silently cancels the transfer after one election timeout. If the target took over at the last
  /// moment, this node learns of it within a second election timeout.
  ///
  /// @param target the node of a voter
  /// @param then takes whether the target has taken over
  public void moveTo(long target, Consumer<Boolean> then) {
    node.keepLeaders(LEADERS_STAY_NANOS);
    var leader = group.leadership().leader();
    if (leader != null && leader.node() == target) {
      then.accept(true);
      return;
    }
    var move = new Move(target, then);
    moves.add(move);
    awaitEnd(move, node.now(), 2 * node.timing().electionNanos());
    group.askForTransfer(target);
  }

  private void awaitEnd(Move move, long since, long pauseNanos) {
    node.after(
        pauseNanos,
        () -> {
          long longest =
              node.handOvers().durationNanos(group.replica().voters())
                  + node.timing().electionNanos();
          if (node.now() - since < longest && moves.contains(move)) {
            awaitEnd(move, since, node.timing().heartbeatNanos());
          } else if (moves.remove(move)) {
            move.then.accept(false);
          }
        });
  }

  /// Ends all pending transfers of leadership as soon as any node becomes the leader, and reports
  /// to each whether its target has won.
  private void onLeadership() {
    var leader = group.leadership().leader();
    if (leader != null) {
      var over = List.copyOf(moves);
      moves.clear();
      over.forEach(move -> move.then.accept(leader.node() == move.target));
    }
  }
}

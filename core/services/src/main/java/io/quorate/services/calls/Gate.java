package io.quorate.services.calls;

import io.quorate.base.accounts.Charge;
import io.quorate.base.accounts.FairQueue;
import io.quorate.base.accounts.Prices;
import io.quorate.node.Node;
import java.util.LinkedHashMap;
import java.util.Map;

/// Lets callers take turns on the node's loop. Each turn of the loop does only a limited *slice* of
/// their work, so consensus and timers never wait long. Work runs at once if no other work waits
/// and the slice is not used up.
final class Gate {
  /// The amount of callers' work that one turn of the node loop may do, in the units of [Prices].
  private static final long SHARED_SLICE = 1_000;

  /// The amount of callers' work that one turn of the node loop may do while all calls come from
  /// one user in one group. It is larger than the usual limit, because no other caller needs
  /// protection then.
  private static final long LONE_SLICE = 10_000;

  private static final long SHARED_FOR_NANOS = 1_000_000_000;

  private record Waiting(Charge charge, Runnable work) {}

  private final Node<?> node;
  private final FairQueue<Waiting> queue = new FairQueue<>();

  /// The waiting renewals of leases. They go first, for up to half of the work of each turn of the
  /// loop, because a late renewal may let a lease expire.
  private final FairQueue<Waiting> renewals = new FairQueue<>();

  /// For each connection, the number of calls whose cost is [charged afterwards][#bill], and for
  /// which the connection has yet to wait its turn.
  private final Map<Charge, Integer> debts = new LinkedHashMap<>();

  private String lastGroup = "";
  private String lastUser = "";
  private long sharedUntil = Long.MIN_VALUE;
  private long turn = -1;
  private long spent;
  private boolean isPlanned;

  Gate(Node<?> node) {
    this.node = node;
  }

  /// Notes the group and user of a call, to find out whether several callers share the node.
  void onCall(String group, String user) {
    if (!group.equals(lastGroup) || !user.equals(lastUser)) {
      sharedUntil = node.now() + SHARED_FOR_NANOS;
      if (!group.equals(lastGroup)) {
        node.table().shareUntil(sharedUntil);
      }
      lastGroup = group;
      lastUser = user;
    }
  }

  /// Lets work pass if it may run now, and then counts its price against the limit of the present
  /// turn of the loop.
  ///
  /// @return false if the work has to [#await] its turn
  boolean passes(long price) {
    boolean passes = queue.isEmpty() && renewals.isEmpty() && left() > 0;
    spent += passes ? price : 0;
    return passes;
  }

  /// Queues work to run in a later turn of the loop. The memory of its call stays charged to the
  /// caller's account until then.
  void await(Charge charge, long price, boolean isRenewal, Runnable work) {
    charge.retain().setWaiting(true);
    (isRenewal ? renewals : queue).add(charge, price, new Waiting(charge, work));
    plan();
  }

  /// Counts a call that has not waited for a turn, because it was refused. Decoding such a call
  /// costs the loop nearly as much as serving it. If the loop has used up its slice of work for
  /// this turn, the cost becomes a *debt* of the call's connection, which then waits for its turn.
  /// So a connection that floods the node is paused.
  void bill(Charge call) {
    var connection = call.ofConnection();

    if (connection.isOpen() && !passes(Prices.DECODING)) {
      connection.setWaiting(true);
      if (debts.merge(connection, 1, Integer::sum) == 1) {
        awaitDebt(connection);
      }
    }
  }

  /// Queues the next debt of a connection. A debt is the cost of a call that was [billed][#bill]
  /// without having waited for a turn. All debts of a connection share one place in the queue, so
  /// that further debts take no memory.
  private void awaitDebt(Charge connection) {
    Runnable pay =
        () -> {
          boolean isOpen = connection.ofConnection().isOpen();
          if (debts.compute(connection, (_, n) -> isOpen && n > 1 ? n - 1 : null) != null) {
            awaitDebt(connection);
          }
        };
    queue.add(connection, Prices.DECODING, new Waiting(connection.retain(), pay));
    plan();
  }

  private long left() {
    if (turn != node.turnCount()) {
      turn = node.turnCount();
      spent = 0;
    }
    return (spent < SHARED_SLICE || node.now() < sharedUntil ? SHARED_SLICE : LONE_SLICE) - spent;
  }

  private void plan() {
    if (!isPlanned) {
      isPlanned = true;
      node.after(1, this::serve);
    }
  }

  private void serve() {
    isPlanned = false;

    while (left() > 0 && !(queue.isEmpty() && renewals.isEmpty())) {
      boolean prefersRenewal = !renewals.isEmpty() && spent < left();
      var next = (prefersRenewal || queue.isEmpty() ? renewals : queue).take();
      var waiting = next.work();
      spent += next.price();
      waiting.charge.setWaiting(false);
      waiting.work.run();
      waiting.charge.release();
    }
    if (!queue.isEmpty() || !renewals.isEmpty()) {
      plan();
    }
  }
}

package io.quorate.store.etcd.commit;

import static java.util.Objects.requireNonNull;

import io.quorate.store.etcd.commit.TransactionCommands.Finish;
import io.quorate.store.etcd.commit.TransactionRecord.Prepared;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Ends the prepared transactions during a recovery in which only the replicas of one node are
/// left.
///
/// No prepared transaction may outlive such a recovery. The client's session that identifies the
/// transaction is lost, and a session of the new cluster could get the same id and commit the old
/// writes.
public final class SurvivingDecisions {
  private SurvivingDecisions() {}

  /// Returns the commands that end the prepared transactions of a group. They commit each prepared
  /// transaction that a surviving coordinator's decision names, and drop all other prepared
  /// transactions.
  ///
  /// @param all the transactions of all surviving groups, by number
  public static List<Finish> finishes(int group, Map<Integer, Transactions> all) {
    var finishes = new ArrayList<Finish>();
    for (var held : requireNonNull(all.get(group)).holding()) {
      if (held instanceof Prepared prepared) {
        var coordinator = all.get(held.id().coordinator());
        long decided = coordinator == null ? 0 : coordinator.decidedPosition(held.id(), group);
        finishes.add(new Finish(held.id(), decided == prepared.position() ? decided : 0));
      }
    }
    return finishes;
  }
}

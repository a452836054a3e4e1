package io.quorate.store.etcd.commit;

import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.TransactionCommands.Finish;
import io.quorate.store.etcd.commit.TransactionRecord.Prepared;
import io.quorate.store.etcd.commit.TransactionRecord.PreparedGroup;
import io.quorate.store.etcd.commit.VoteCommands.End;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Ends the prepared transactions during a recovery in which only the replicas of one node are
/// left.
///
/// No prepared transaction may outlive such a recovery. The client's session that identifies the
/// transaction is lost, and a session of the new cluster could get the same id and commit the old
/// writes.
public final class SurvivingDecisions {
  /// The command that ends a prepared transaction.
  public record Ending(Command command, boolean commits) {}

  private SurvivingDecisions() {}

  /// Returns the commands that end the prepared transactions of each group. They commit a prepare
  /// that a surviving record of a commit names, or on which all groups have voted yes. They drop
  /// all other prepares.
  ///
  /// @param all the transactions of all surviving groups, by number
  public static Map<Integer, List<Ending>> endings(Map<Integer, Transactions> all) {
    var endings = new TreeMap<Integer, List<Ending>>();
    all.forEach((group, own) -> {
      var ofGroup = new ArrayList<Ending>();
      for (var held : own.holding()) {
        if (held instanceof Prepared prepared) {
          var ballot = prepared.ballot();
          ofGroup.add(ballot == null ? finish(prepared, group, all) : end(ballot, all));
        }
      }
      endings.put(group, ofGroup);
    });
    return endings;
  }

  private static Ending finish(Prepared held, int group, Map<Integer, Transactions> all) {
    var coordinator = all.get(held.id().coordinator());
    boolean commits =
        coordinator != null && coordinator.decidedPosition(held.id(), group) == held.position();
    return new Ending(new Finish(held.id(), commits ? held.position() : 0).command(), commits);
  }

  private static Ending end(Ballot ballot, Map<Integer, Transactions> all) {
    var attempt = ballot.attempt();
    var votes = new ArrayList<PreparedGroup>();
    for (var each : all.entrySet()) {
      var decision = each.getValue().decision(attempt.id());
      var held = each.getValue().prepared(attempt);
      if (decision != null && decision.attempt().equals(attempt)) {
        return new Ending(decision.commandFor(ballot.group()), true);
      } else if (held != null) {
        votes.add(new PreparedGroup(each.getKey(), held.position()));
      }
    }
    var end =
        votes.size() == ballot.groups().size() ? End.commit(attempt, votes) : End.abort(attempt);
    return new Ending(end.command(), end.commits());
  }
}

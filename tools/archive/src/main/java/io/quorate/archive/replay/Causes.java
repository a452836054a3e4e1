package io.quorate.archive.replay;

import static java.util.Objects.requireNonNull;

import io.quorate.consensus.Entry;
import io.quorate.replica.apply.TailReplay;
import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.GroupChanges;
import io.quorate.store.cluster.directory.RestoreStep;
import io.quorate.store.cluster.restore.GroupLoader;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.commit.SurvivingDecisions;
import io.quorate.store.etcd.commit.TransactionCommands;
import io.quorate.store.etcd.commit.TransactionCommands.Decide;
import io.quorate.store.etcd.commit.TransactionCommands.Finish;
import io.quorate.store.etcd.commit.TransactionRecord.Committed;
import io.quorate.store.etcd.commit.TransactionRecord.Prepared;
import io.quorate.store.etcd.commit.TransactionRecord.PreparedGroup;
import io.quorate.store.etcd.commit.VoteCommands;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.session.Sessions;
import io.quorate.store.state.apply.CommandTable;
import io.quorate.store.storage.memtable.MemtableFlusher;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides whether a replay may apply an entry: only after the entries of other groups that caused
/// it.
///
/// The groups are read at slightly different times, so a mark may contain an entry without the
/// entry of another group that caused it. Such an entry waits for a later mark. This ensures that
/// wherever a replay stops, [SurvivingDecisions] can complete each transaction across groups or
/// drop it whole.
///
/// | an entry that | waits until |
/// | --- | --- |
/// | commits after votes | each group has applied its vote |
/// | decides a two-phase commit | each participant has applied its prepare |
/// | commits the prepare of a two-phase commit | the coordinator has applied the decision |
/// | forgets a decision | each participant has committed its prepare |
/// | names a restored group | that group has all its data |
/// | follows the data of a restored group | that group has its name |
///
/// Entries cannot wait for each other in a cycle, because each cause was decided before its effect
/// was proposed.
final class Causes {
  private final Map<Integer, ReplayedGroup> groups;
  private final ReplayedGroup ofDefault;

  /// Creates the checks for one replay.
  ///
  /// @param groups the groups that are currently replayed, by their numbers. No entry waits for a
  ///   group that has ended, or that the replay leaves out
  Causes(Map<Integer, ReplayedGroup> groups) {
    this.groups = groups;
    this.ofDefault = requireNonNull(groups.get(ClusterPlan.DEFAULT_GROUP));
  }

  /// Whether an entry of a group may be applied now, or must wait for its causes in other groups.
  ///
  /// @param heedsTransactions whether the steps of transactions across groups have to wait for
  ///   their causes too; false if the replayed group need not be consistent with other groups
  boolean allow(ReplayedGroup group, Entry entry, boolean heedsTransactions) {
    if (isUnnamed(group.number()) && isLoaded(group)) {
      return false;
    }
    for (var command : TailReplay.commandsOf(entry)) {
      var type = CommandTable.typeOf(command).orElse(null);
      boolean mayWait = type == GroupChanges.RESTORE || (heedsTransactions && isStepOfCommit(type));
      if (mayWait && !hasCauses(group, CommandTable.requestOf(command))) {
        return false;
      }
    }
    return true;
  }

  private static boolean isStepOfCommit(@Nullable CommandType type) {
    return type == TransactionCommands.DECIDE
        || type == TransactionCommands.FINISH
        || type == VoteCommands.END
        || type == TransactionCommands.FORGET;
  }

  private boolean hasCauses(ReplayedGroup group, @Nullable Object request) {
    return switch (request) {
      case VoteCommands.End end -> arePrepared(end.votes());
      case Decide decide -> arePrepared(decide.participants());
      case Finish finish -> finish.position() == 0 || isDecided(finish.id());
      case List<?> forgotten ->
          group.store().transactions().decisions().stream()
              .filter(each -> forgotten.contains(each.id()))
              .allMatch(this::isFinished);
      case RestoreStep.Finish(int restored) ->
          !isUnnamed(restored) || holds(restored, Causes::isLoaded);
      case null, default -> true;
    };
  }

  /// Whether the group with this number satisfies a predicate. A group that has not been created
  /// yet satisfies none, and a group that has ended or is left out of the replay satisfies all.
  private boolean holds(int number, Predicate<ReplayedGroup> test) {
    var group = groups.get(number);
    return group == null ? number <= ofDefault.store().groups().lastNumber() : test.test(group);
  }

  private boolean arePrepared(List<PreparedGroup> prepares) {
    return prepares.stream().allMatch(each -> hasApplied(each.group(), each.position()));
  }

  private boolean hasApplied(int number, long position) {
    return holds(number, group -> group.applied() >= MemtableFlusher.entryAt(position));
  }

  /// Whether the coordinator group has decided a transaction. This is read from the client's
  /// session in that group, which shows it even if the decision record was removed before the base
  /// backup. The replay must first have applied the command that opened the session, whose log
  /// position is the session's id.
  private boolean isDecided(TransactionId id) {
    return hasApplied(id.coordinator(), id.session())
        && holds(
            id.coordinator(),
            group -> group.store().subject(Sessions.class).isSettled(id.session(), id.number()));
  }

  private boolean isFinished(Committed decision) {
    return decision.participants().stream()
        .allMatch(each ->
            hasApplied(each.group(), each.position())
                && holds(
                    each.group(), group -> !hasPrepare(group, decision.id(), each.position())));
  }

  private static boolean hasPrepare(ReplayedGroup group, TransactionId id, long position) {
    return group.store().transactions().holding(id) instanceof Prepared held
        && held.position() == position;
  }

  private boolean isUnnamed(int number) {
    return ofDefault.store().groups().restores().pending().containsKey(number);
  }

  private static boolean isLoaded(ReplayedGroup group) {
    return group.store().subject(GroupLoader.class).progress().isComplete();
  }
}

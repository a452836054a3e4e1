package io.quorate.services.commit;

import static java.util.Objects.requireNonNull;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.node.requests.CallFailure;
import io.quorate.node.requests.Callback;
import io.quorate.services.commit.TransactionCommit.Share;
import io.quorate.services.peers.Step;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.Attempt;
import io.quorate.store.etcd.commit.Ballot;
import io.quorate.store.etcd.commit.TransactionRecord.PreparedGroup;
import io.quorate.store.etcd.commit.Verdict;
import io.quorate.store.etcd.commit.VoteCommands;
import io.quorate.store.etcd.commit.VoteCommands.End;
import io.quorate.store.etcd.commit.VoteCommands.Vote;
import io.quorate.store.etcd.request.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Drives one [Attempt]: asks all groups for their votes at once, and then ends the attempt in all
/// of them.
final class Voting {
  private final TransactionCommit commit;
  private final Attempt attempt;
  private final List<PreparedGroup> votes = new ArrayList<>();
  private final Map<Integer, Long> leastRevisions = new TreeMap<>();

  /// Holds the action of the timer until the votes are in. The timer itself cannot be cancelled,
  /// and must not keep the transaction's writes in memory.
  private final List<Runnable> onTimeout = new ArrayList<>();

  /// Whether this driver has chosen to commit or to abort. It never does both.
  private boolean hasChosen;

  /// Whether the coordinator has voted no because of the session. Unlike other no votes, this
  /// cannot stand for a forgotten commit.
  private boolean hasSessionRefused;

  private boolean isAborted;
  private @Nullable Outcome settled;
  private boolean isOver;

  Voting(TransactionCommit commit) {
    this.commit = commit;
    this.attempt = new Attempt(commit.id, commit.coordinator.node().random().nextLong() | 1);
  }

  /// @param found what each group has answered to the inspection, by the number of the group
  void begin(Map<Integer, Step.Inspected> found) {
    var groups = commit.shares.stream().map(each -> each.group().number()).toList();
    boolean isReserved = TransactionCommit.isReserved(found);
    for (var share : commit.shares) {
      int group = share.group().number();
      var ballot = new Ballot(attempt, group, groups, isReserved);
      long since = requireNonNull(found.get(group)).since();
      ask(share, new Vote(ballot, commit.acknowledged(), since, share.part()));
    }
  }

  private void ask(Share share, Vote vote) {
    var command = Command.of(VoteCommands.VOTE, Vote.CODEC.encode(vote));
    var call = commit.timed(share, outcome -> onAnswer(share, outcome), _ -> abort(false));
    share
        .group()
        .authorize(
            commit.caller,
            command,
            call,
            encoded -> share.group().take(new Step.ProposeUnlocked(encoded), call));
  }

  private void onAnswer(Share share, Outcome outcome) {
    int group = share.group().number();
    var verdict = Verdict.of(outcome);
    hasSessionRefused |= verdict instanceof Verdict.No(var why) && why == Failure.GIVEN_UP;
    if (hasChosen) {
      return;
    }
    switch (verdict) {
      case Verdict.Yes yes -> onYes(group, yes);
      case Verdict.Applied applied -> {
        choose();
        finish(applied.votes());
      }
      case Verdict.No(var why) -> {
        commit.onObstacle(share, new Outcome.Failed(why));
        abort(true);
      }
      case null -> {
        commit.onObstacle(share, outcome);
        abort(false);
      }
    }
  }

  private void onYes(int group, Verdict.Yes yes) {
    votes.add(new PreparedGroup(group, yes.position()));
    leastRevisions.put(group, yes.leastRevision());
    if (votes.size() == commit.shares.size()) {
      choose();
      if (commit.result.acceptsEarlyAnswer()) {
        send(End.commit(attempt, votes), commit.shares);
        commit.result.onDurable(leastRevisions);
      } else {
        finish(votes);
      }
    } else if (votes.size() == 1) {
      // The time counts from the first yes, because no key is known to be locked before it.
      onTimeout.add(() -> abort(false));
      var actions = onTimeout;
      commit
          .coordinator
          .node()
          .after(
              TransactionResolver.PATIENCE_NANOS,
              () -> List.copyOf(actions).forEach(Runnable::run));
    }
  }

  private void choose() {
    hasChosen = true;
    onTimeout.clear();
  }

  private void finish(List<PreparedGroup> all) {
    isOver = true;
    var command = End.commit(attempt, all).command();
    commit.apply(commit.shares, _ -> command, new TreeMap<>(), Bytes.EMPTY);
  }

  private static void send(End end, List<Share> to) {
    to.forEach(share -> share.group().propose(end.command(), Callback.ignored()));
  }

  /// Aborts the attempt. The client hears the outcome from its session, because another attempt may
  /// have committed.
  ///
  /// @param isRefused whether a group has recorded a no. Otherwise all groups may still vote yes,
  ///   and a resolver may commit. The driver then withdraws: it aborts in the coordinator, and in
  ///   the other groups only if that has taken effect
  private void abort(boolean isRefused) {
    if (hasChosen) {
      return;
    }
    choose();
    var end = End.abort(attempt);
    if (isRefused) {
      send(end, commit.others());
    }
    var first = commit.shares.getFirst();
    first
        .group()
        .propose(
            (isRefused ? end : end.deciding()).command(),
            commit.timed(first, outcome -> onEnded(Verdict.of(outcome), isRefused), this::fail));
    if (!commit.isRepeatedByNode()) {
      settle();
    }
  }

  private void onEnded(@Nullable Verdict inCoordinator, boolean haveOthersEnded) {
    if (inCoordinator instanceof Verdict.No) {
      if (!haveOthersEnded) {
        send(End.abort(attempt), commit.others());
      }
      isAborted = true;
      if (!commit.isRepeatedByNode()) {
        answerIfKnown();
      } else if (commit.isSettled()) {
        settle();
      } else {
        commit.abort();
      }
    } else if (inCoordinator instanceof Verdict.Applied applied && !isOver) {
      finish(applied.votes());
    } else {
      fail(CallFailure.UNKNOWN);
    }
  }

  private void settle() {
    commit.settle(
        outcome -> {
          settled = outcome;
          answerIfKnown();
        },
        this::fail);
  }

  private void answerIfKnown() {
    if (isOver || !isAborted || settled == null) {
      return;
    } else if (TransactionEnd.isForgotten(settled) && !hasSessionRefused) {
      // The attempt may have committed long ago. A client that has sent its call only once would
      // take "the session has ended" for "no effect".
      fail(CallFailure.UNKNOWN);
    } else {
      isOver = true;
      commit.answer(settled);
    }
  }

  private void fail(CallFailure why) {
    if (!isOver) {
      isOver = true;
      commit.result.onFailure(why);
    }
  }
}

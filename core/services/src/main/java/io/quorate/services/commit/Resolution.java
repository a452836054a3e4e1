package io.quorate.services.commit;

import io.quorate.base.Bytes;
import io.quorate.node.Node;
import io.quorate.node.requests.Callback;
import io.quorate.node.requests.Countdown;
import io.quorate.services.peers.Step;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.Attempt;
import io.quorate.store.etcd.commit.Ballot;
import io.quorate.store.etcd.commit.TransactionRecord.PreparedGroup;
import io.quorate.store.etcd.commit.Verdict;
import io.quorate.store.etcd.commit.VoteCommands;
import io.quorate.store.etcd.commit.VoteCommands.End;
import io.quorate.store.etcd.request.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Finds the outcome of an [Attempt] without its driver, by polling its groups. A poll makes a
/// missing vote a no. Any number of nodes may do this at the same time, also beside the driver.
final class Resolution {
  /// What a resolution has found.
  ///
  /// @param end ends the attempt in any group; null if the outcome is still open
  /// @param silent the number of a group that has not answered; 0 if there is none
  record Result(@Nullable End end, int silent) {
    boolean commits() {
      return end != null && end.commits();
    }
  }

  private final Participants participants;
  private final Ballot ballot;
  private final IntFunction<@Nullable List<Participant>> survivors;
  private final Consumer<Result> then;
  private final Map<Integer, Long> votes = new TreeMap<>();
  private final List<Integer> deleted = new ArrayList<>();
  private boolean hasNo;
  private boolean hasLostGroup;
  private int silent;
  private boolean isOver;

  private Resolution(
      Participants participants,
      Ballot ballot,
      IntFunction<@Nullable List<Participant>> survivors,
      Consumer<Result> then) {
    this.participants = participants;
    this.ballot = ballot;
    this.survivors = survivors;
    this.then = then;
  }

  /// Finds the outcome of an attempt, and has all its groups apply it.
  ///
  /// @param then runs when all groups have answered or failed
  static void end(Participants participants, Ballot ballot, Consumer<Result> then) {
    find(
        participants,
        ballot,
        _ -> null,
        result -> {
          var end = result.end;
          if (end == null) {
            then.accept(result);
            return;
          }
          var unreached = new ArrayList<Integer>();
          Countdown.forAll(
              ballot.groups(),
              (group, done) ->
                  participants.proposeUnlessDeleted(
                      group, end.command(), () -> unreached.add(group), done),
              () ->
                  then.accept(
                      unreached.isEmpty() ? result : new Result(end, unreached.getFirst())));
        });
  }

  /// Finds the outcome of an attempt, even if some of its groups have lost their quorum. It does no
  /// harm if they get it back, because a surviving replica reports only what it has applied.
  ///
  /// @param survivors returns the replicas that answer for such a group, and null for other groups
  static void find(
      Participants participants,
      Ballot ballot,
      IntFunction<@Nullable List<Participant>> survivors,
      Consumer<Result> then) {
    var resolution = new Resolution(participants, ballot, survivors, then);
    // Deletions are looked up before any group is asked. A group that answered before a deletion
    // could have committed since then, with the yes of the deleted group.
    Countdown.forAll(ballot.groups(), resolution::locate, resolution::askAll);
  }

  private void locate(int group, Runnable done) {
    if (survivors.apply(group) != null) {
      hasLostGroup = true;
      done.run();
      return;
    }
    participants.find(
        group,
        () -> onSilence(group, done),
        found -> {
          if (found == null) {
            deleted.add(group);
          }
          done.run();
        });
  }

  private void askAll() {
    Countdown.forAll(ballot.groups(), this::ask, this::askDefault);
  }

  /// `default` keeps the commits that were found when a lost group was deleted or recovered. Its
  /// other answers do not count as votes.
  private void askDefault() {
    if (isOver || (deleted.isEmpty() && !hasLostGroup)) {
      onAllAsked();
    } else {
      participants.propose(
          Node.DEFAULT_GROUP, poll(), answer(Node.DEFAULT_GROUP, _ -> {}, this::onAllAsked));
    }
  }

  private void ask(int group, Runnable done) {
    var replicas = survivors.apply(group);
    if (replicas != null) {
      var recall = new Step.RecallVote(ballot.attempt());
      Countdown.forAll(
          replicas,
          (replica, asked) ->
              replica.take(recall, answer(group, each -> count(group, each), asked)),
          done);
    } else if (deleted.contains(group)) {
      done.run();
    } else {
      participants.propose(group, poll(), answer(group, each -> count(group, each), done));
    }
  }

  private Bytes poll() {
    return Command.of(VoteCommands.POLL, Attempt.CODEC.encode(ballot.attempt())).encode();
  }

  /// Returns the callback for a group's answer. A commit ends the resolution at once, and `counted`
  /// takes each other verdict.
  private Callback<Outcome> answer(int group, Consumer<Verdict> counted, Runnable done) {
    return Callback.of(
        outcome -> {
          var verdict = Verdict.of(outcome);
          if (verdict instanceof Verdict.Applied applied) {
            conclude(End.commit(ballot.attempt(), applied.votes()));
          } else if (verdict != null) {
            counted.accept(verdict);
          } else if (!(outcome instanceof Outcome.Done)) {
            silent = group;
          }
          done.run();
        },
        _ -> onSilence(group, done));
  }

  private void onSilence(int group, Runnable done) {
    silent = group;
    done.run();
  }

  private void count(int group, Verdict verdict) {
    if (verdict instanceof Verdict.Yes yes) {
      votes.put(group, yes.position());
      return;
    }
    hasNo = true;
    // A no may stand for a forgotten commit, which a surviving replica has not applied yet. Another
    // group may still know that commit, so a recovery waits for all answers.
    if (!hasLostGroup) {
      conclude(End.abort(ballot.attempt()));
    }
  }

  private void onAllAsked() {
    int coordinator = ballot.attempt().id().coordinator();
    boolean canDecide = survivors.apply(coordinator) == null && !deleted.contains(coordinator);
    var abort = End.abort(ballot.attempt());
    if (isOver) {
      return;
    } else if (hasNo) {
      conclude(abort);
    } else if (!deleted.isEmpty() && silent == 0 && !hasLostGroup) {
      if (canDecide) {
        decide(abort);
      } else {
        conclude(abort);
      }
    } else if (votes.size() == ballot.groups().size() && canDecide) {
      var all = new ArrayList<PreparedGroup>();
      votes.forEach((group, position) -> all.add(new PreparedGroup(group, position)));
      decide(End.commit(ballot.attempt(), all));
    } else {
      conclude(null);
    }
  }

  /// Proposes an outcome to the coordinator, because the driver or another resolver may be
  /// proposing the other one.
  private void decide(End wanted) {
    int coordinator = ballot.attempt().id().coordinator();
    participants.propose(
        coordinator,
        wanted.deciding().command().encode(),
        answer(coordinator, _ -> conclude(End.abort(ballot.attempt())), () -> conclude(null)));
  }

  private void conclude(@Nullable End end) {
    if (isOver) {
      return;
    }
    isOver = true;
    var result = new Result(end, end == null ? silent : 0);
    if (end == null || !end.commits() || !hasLostGroup) {
      then.accept(result);
      return;
    }
    // The group that knows the commit may be lost next, before the others have applied it.
    silent = 0;
    participants.proposeUnlessDeleted(
        Node.DEFAULT_GROUP,
        end.command(),
        () -> silent = Node.DEFAULT_GROUP,
        () -> then.accept(new Result(end, silent)));
  }
}

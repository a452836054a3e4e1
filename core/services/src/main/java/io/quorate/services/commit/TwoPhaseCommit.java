package io.quorate.services.commit;

import io.quorate.api.errors.Failure;
import io.quorate.node.requests.Callback;
import io.quorate.node.requests.Countdown;
import io.quorate.services.commit.TransactionCommit.Share;
import io.quorate.services.contention.Hold;
import io.quorate.services.peers.Step;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.TransactionCommands;
import io.quorate.store.etcd.commit.TransactionCommands.Prepare;
import io.quorate.store.etcd.commit.TransactionRecord.PreparedGroup;
import io.quorate.store.etcd.request.Footprint;
import io.quorate.store.etcd.request.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Drives a commit as version 0.9.0 does, while a group is below
/// [io.quorate.base.FeatureLevel#VOTES]: the other groups prepare, and then the coordinator
/// decides.
///
/// Only a rolling upgrade needs this class and [Step.ProposeReserved]. Delete both once
/// [io.quorate.base.FeatureLevel#OLDEST_PEER] has reached that level.
final class TwoPhaseCommit {
  private final TransactionCommit commit;
  private final List<PreparedGroup> prepares = new ArrayList<>();
  private boolean hasFailed;

  TwoPhaseCommit(TransactionCommit commit) {
    this.commit = commit;
  }

  /// @param found what each group has answered to the inspection, by the number of the group
  void begin(Map<Integer, Step.Inspected> found) {
    if (found.values().stream().anyMatch(each -> each.holds().hasLocks())) {
      prepare(TransactionCommit.isReserved(found));
      return;
    }
    var pauses = commit.coordinator.notices().pauses();
    Countdown.forAll(
        TransactionCommit.where(commit.others(), found, Step.Holds.NOTHING_BESIDE_CLAIMS),
        (share, done) -> share.group().awaitClaims(Footprint.of(share.part()), done),
        () -> Hold.afterAll(pauses, () -> prepare(false)));
  }

  /// A transaction that has reserved all its keys waits for their readers. It is also prepared in
  /// its coordinator, because the command that decides cannot wait.
  private void prepare(boolean waits) {
    Countdown.forAll(
        waits ? commit.shares : commit.others(),
        (share, done) -> prepare(share, waits, done),
        () -> {
          if (hasFailed) {
            commit.abort();
          } else {
            commit.decide(prepares);
          }
        });
  }

  private void prepare(Share share, boolean waits, Runnable done) {
    var request = new Prepare(commit.id, commit.acknowledged(), share.part());
    var command = Command.of(TransactionCommands.PREPARE, Prepare.CODEC.encode(request));
    Callback<Outcome> call =
        commit.timed(
            share,
            outcome -> {
              onAnswer(share, outcome);
              done.run();
            },
            _ -> {
              onAnswer(share, new Outcome.Failed(Failure.GIVEN_UP));
              done.run();
            });
    share
        .group()
        .authorize(
            commit.caller,
            command,
            call,
            encoded ->
                share
                    .group()
                    .take(
                        waits
                            ? new Step.ProposeReserved(commit.id, encoded)
                            : new Step.Propose(encoded),
                        call));
  }

  private void onAnswer(Share share, Outcome outcome) {
    int group = share.group().number();
    if (!(outcome instanceof Outcome.Done prepared)) {
      hasFailed = true;
      commit.onObstacle(share, outcome);
    } else if (group != commit.id.coordinator()) {
      prepares.add(new PreparedGroup(group, prepared.position()));
    }
  }
}

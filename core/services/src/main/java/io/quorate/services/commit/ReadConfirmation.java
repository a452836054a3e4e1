package io.quorate.services.commit;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.node.requests.Callback;
import io.quorate.node.requests.Countdown;
import io.quorate.services.commit.TransactionCommit.Result;
import io.quorate.services.commit.TransactionCommit.Share;
import io.quorate.services.peers.Step;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.TransactionId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Commits a transaction across groups that only reads. The groups confirm the reads in parallel,
/// each at another moment. If no key was changed between its read and that moment, and none is
/// locked, then all reads saw the state at the start of the commit.
final class ReadConfirmation {
  /// Stands for this transaction, which has no id because it locks nothing.
  private static final TransactionId NO_ID = new TransactionId(0, 0, 0);

  private final Result result;

  /// The revision at which each group has confirmed its reads, by the number of the group.
  private final Map<Integer, Long> revisions = new TreeMap<>();

  private boolean hasFailed;

  private ReadConfirmation(Result result) {
    this.result = result;
  }

  static void begin(List<Share> shares, Result result) {
    var confirmation = new ReadConfirmation(result);
    Countdown.forAll(
        shares, confirmation::begin, () -> result.onCommitted(confirmation.revisions, Bytes.EMPTY));
  }

  private void begin(Share share, Runnable confirmed) {
    var onAnswer = result.timeStep(share.group());
    Consumer<Outcome> then =
        outcome -> {
          onAnswer.run();
          switch (outcome) {
            case Outcome.Done(long revision, _, _) -> {
              revisions.put(share.group().number(), revision);
              confirmed.run();
            }
            case Outcome.Failed(var why) when why != Failure.TRANSACTION_CONFLICT ->
                fail(() -> result.onRefused(outcome));
            default ->
                fail(() -> {
                  result.conflicts().begin(NO_ID, share);
                  result.onConflict();
                });
          }
        };
    share
        .group()
        .take(
            new Step.Confirm(share.part().reads()),
            Callback.of(
                then,
                why -> {
                  onAnswer.run();
                  fail(() -> result.onFailure(why));
                }));
  }

  private void fail(Runnable answer) {
    if (!hasFailed) {
      hasFailed = true;
      answer.run();
    }
  }
}

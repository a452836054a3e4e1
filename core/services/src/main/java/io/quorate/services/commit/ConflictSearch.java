package io.quorate.services.commit;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.node.requests.Callback;
import io.quorate.services.commit.TransactionCommit.Share;
import io.quorate.services.peers.Step;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.TransactionId;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Finds the group and the key at which one commit has met a conflict.
///
/// The search begins as soon as a group reports the conflict, because a lock may be gone by the
/// time the transaction is aborted. It writes nothing to a log, and the abort does not wait for it.
final class ConflictSearch {
  /// Where a conflict has happened.
  ///
  /// @param key empty if none was found
  record Place(Participant group, Bytes key) {}

  private boolean hasBegun;
  private @Nullable Place found;
  private Consumer<@Nullable Place> waiter = _ -> {};

  /// Whether an outcome says that a transaction has met a change or a lock of another one.
  static boolean isConflict(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Locked _ -> true;
      case Outcome.Failed(var why) -> why == Failure.TRANSACTION_CONFLICT || why == Failure.LOCKED;
      case Outcome.Settled(var answer, _) -> isConflict(answer);
      case Outcome.Done _ -> false;
    };
  }

  /// Begins the search in a group that has reported a conflict, unless another has done so before.
  void begin(TransactionId id, Share share) {
    if (hasBegun) {
      return;
    }
    hasBegun = true;
    Consumer<Bytes> end =
        key -> {
          found = new Place(share.group(), key);
          waiter.accept(found);
        };
    share
        .group()
        .take(
            new Step.Explain(id, share.part()),
            Callback.of(
                outcome ->
                    end.accept(outcome instanceof Outcome.Done done ? done.body() : Bytes.EMPTY),
                _ -> end.accept(Bytes.EMPTY)));
  }

  /// Passes the result to `then`; null if no group has reported a conflict.
  void whenEnded(Consumer<@Nullable Place> then) {
    if (hasBegun && found == null) {
      waiter = then;
    } else {
      then.accept(found);
    }
  }
}

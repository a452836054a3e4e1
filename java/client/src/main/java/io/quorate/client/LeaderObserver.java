package io.quorate.client;

import io.quorate.api.RangeResponse;
import io.quorate.client.Election.Leader;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.Promise;
import io.quorate.client.core.recipes.Changes;
import io.quorate.client.core.recipes.LockQueue;
import java.util.Optional;
import java.util.function.Consumer;

/// Reports the leaders of an [Election] until it is closed.
public final class LeaderObserver implements AutoCloseable {
  private final Subscription subscription;
  private final Consumer<Optional<Leader>> listener;
  private final Consumer<QuorateException> onFailure;

  // The fields below are used only on the client's event loop.
  private Optional<Leader> last = Optional.empty();
  private boolean hasReported;
  private boolean isFailing;

  /// Starts to observe an election. The observer reads the head of the election's queue again after
  /// each change of the queue, because any change may bring a new leader. That is simpler than
  /// tracking all candidates.
  LeaderObserver(
      Calls calls,
      LockQueue queue,
      Consumer<Optional<Leader>> listener,
      Consumer<QuorateException> onFailure) {
    this.listener = listener;
    this.onFailure = onFailure;
    this.subscription = new Subscription(calls.shell(), onFailure);
    subscription.begin(
        calls.view(), task -> Changes.follow(task, queue.head(), this::onRead, this::onError));
  }

  private Promise<Done> onRead(RangeResponse head) {
    isFailing = false;
    var leader = Election.leaderIn(head);
    if (hasReported && leader.equals(last)) {
      return Promise.done();
    }
    hasReported = true;
    last = leader;
    return subscription.tellAndWait(() -> listener.accept(leader));
  }

  private void onError(CallError why) {
    if (!isFailing) {
      isFailing = true;
      subscription.tell(() -> onFailure.accept(QuorateException.of(why)));
    }
  }

  @Override
  public void close() {
    subscription.close();
  }
}

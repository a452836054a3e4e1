package io.quorate.client;

import io.quorate.api.quorate.ReadVersionResponse;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.Promise;
import io.quorate.client.core.recipes.ChangeFeed;
import java.util.List;

/// Passes the batches of a running feed from the client's loop to the program's listener.
final class FeedEvents implements ChangeFeed.Listener {
  private final Subscription subscription;
  private final FeedListener listener;

  private FeedEvents(Subscription subscription, FeedListener listener) {
    this.subscription = subscription;
    this.listener = listener;
  }

  static Subscription begin(Calls calls, Feed feed, FeedListener listener) {
    var subscription = new Subscription(calls.shell(), listener::onEnd);
    var settings =
        new ChangeFeed.Settings(
            Wire.keys(feed.range()),
            feed.previous(),
            Shell.nanos(feed.interval()),
            feed.directory() == null ? null : Wire.keys(feed.directory()));
    var events = new FeedEvents(subscription, listener);
    return subscription.begin(
        calls.view(), task -> ChangeFeed.begin(task, settings, feed.after().byGroup(), events));
  }

  @Override
  public Promise<Done> onEvents(String group, List<io.quorate.api.mvcc.Event> events) {
    return tell(() -> listener.onEvents(group, events.stream().map(Event::of).toList()));
  }

  @Override
  public Promise<Done> onBatchEnd(ReadVersionResponse version) {
    return tell(() -> listener.onBatchEnd(new ReadVersion(version)));
  }

  @Override
  public void onInterruption(CallError why) {
    var unused = tell(() -> listener.onInterruption(QuorateException.of(why)));
  }

  @Override
  public void onEnd(CallError why, long oldest) {
    subscription.tellEnd(why, oldest);
  }

  private Promise<Done> tell(Runnable call) {
    return subscription.tellAndWait(subscription.endingOnFailure(call));
  }
}

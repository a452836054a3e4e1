package io.quorate.client;

import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.Promise;
import io.quorate.client.core.ResumingWatch;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A running watch. It ends when it or its client is closed, or with a call of
/// [WatchListener#onEnd].
public final class Watcher implements AutoCloseable {
  private final Shell shell;
  private final Subscription subscription;
  private final WatchListener listener;

  /// The running watch in the client's core. Only the client's event loop uses this field.
  private @Nullable ResumingWatch running;

  private Watcher(Shell shell, WatchListener listener) {
    this.shell = shell;
    this.subscription = new Subscription(shell, listener::onEnd);
    this.listener = listener;
  }

  static Watcher begin(Calls calls, Watch watch, WatchListener listener) {
    var watcher = new Watcher(calls.shell(), listener);
    var request = Wire.request(watch);
    watcher.subscription.begin(
        calls.view(),
        task -> watcher.running = ResumingWatch.begin(task, request, watcher.new Events()));
    if (watch.revision() == 0) {
      calls.start(task -> Objects.requireNonNull(watcher.running).begun()).awaitEndOrInterrupt();
    }
    return watcher;
  }

  /// Requests a call of [WatchListener#onProgress]. It comes once the watch has reported all past
  /// changes.
  public void requestProgress() {
    shell.post(() -> Objects.requireNonNull(running).requestProgress());
  }

  /// Ends the watch. A call of the listener may still be running, but no further one begins.
  @Override
  public void close() {
    subscription.close();
  }

  private final class Events implements ResumingWatch.Listener {
    @Override
    public void onBegin(long revision) {
      subscription.tell(subscription.endingOnFailure(() -> listener.onBegin(revision)));
    }

    @Override
    public Promise<Done> onEvents(List<io.quorate.api.mvcc.Event> events) {
      return subscription.tellAndWait(
          subscription.endingOnFailure(
              () -> listener.onEvents(events.stream().map(Event::of).toList())));
    }

    @Override
    public void onProgress(long revision) {
      subscription.tell(subscription.endingOnFailure(() -> listener.onProgress(revision)));
    }

    @Override
    public void onInterruption(CallError why) {
      subscription.tell(
          subscription.endingOnFailure(() -> listener.onInterruption(QuorateException.of(why))));
    }

    @Override
    public void onEnd(CallError why, long oldest) {
      subscription.tellEnd(why, oldest);
    }
  }
}

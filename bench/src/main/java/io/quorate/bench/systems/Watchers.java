package io.quorate.bench.systems;

import io.grpc.stub.StreamObserver;
import io.quorate.api.WatchResponse;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Counts the answers to the watches of a [Tenant]. A system that refuses or ends a watch would do
/// less work than the system that it is compared with, so a refused or ended watch aborts the
/// measurement.
public final class Watchers implements StreamObserver<WatchResponse> {
  private static final int PATIENCE_SECONDS = 120;

  private final Semaphore answered = new Semaphore(0);
  private final LongAdder events = new LongAdder();
  private volatile @Nullable String failure;

  @Override
  public void onNext(WatchResponse response) {
    if (response.getCanceled()) {
      failure = "a watch was refused or cancelled: " + response.getCancelReason();
    }
    answered.release(response.getCreated() ? 1 : 0);
    events.add(response.getEventsCount());
  }

  @Override
  public void onError(Throwable why) {
    failure = "a stream of watches has failed: " + why;
  }

  @Override
  public void onCompleted() {
    failure = "the server has ended a stream of watches";
  }

  /// The number of events so far.
  ///
  /// @throws IllegalStateException if a watch has ended
  public long events() {
    if (failure != null) {
      throw new IllegalStateException(failure);
    }
    return events.sum();
  }

  void awaitCreated(int watchers) throws InterruptedException {
    for (int second = 0; !answered.tryAcquire(watchers, 1, TimeUnit.SECONDS); second++) {
      check(second, "%s of %s watches exist".formatted(answered.availablePermits(), watchers));
    }
    events();
  }

  /// Waits until all watchers together have got this many events.
  public void awaitEvents(long expected) throws InterruptedException {
    for (int second = 0; events() < expected; second++) {
      check(second, "%s of %s events have arrived".formatted(events(), expected));
      TimeUnit.SECONDS.sleep(1);
    }
  }

  private void check(int second, String progress) {
    events();
    if (second >= PATIENCE_SECONDS) {
      throw new IllegalStateException("only " + progress);
    }
  }
}

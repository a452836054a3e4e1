package io.quorate.client;

import io.grpc.Status;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.Promise;
import io.quorate.client.core.RangeFollower;
import io.quorate.client.core.Task;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/// A copy of a range of keys in the program's memory, which follows the store until it is closed.
/// It is thread-safe.
///
/// A read calls no node, and also works during an outage. It sees the range as it was at one
/// revision, so it never sees a part of a transaction. The view goes back in time only if the
/// cluster's data are replaced.
public final class LocalView implements AutoCloseable {
  private static final Duration SHORTEST_MAX_AGE = Duration.ofMillis(100);

  /// Whether the creation of a view waits for the first load of its keys, or leaves that load to
  /// the background.
  enum FirstLoad {
    AWAITED,
    IN_BACKGROUND
  }

  private final Calls calls;
  private final KeyRange range;
  private final Subscription subscription;
  private final RangeFollower follower;
  private volatile boolean isClosed;

  LocalView(
      Calls calls,
      KeyRange range,
      Duration maxAge,
      LocalViewListener listener,
      FirstLoad firstLoad) {
    if (maxAge.compareTo(SHORTEST_MAX_AGE) < 0) {
      throw new IllegalArgumentException(
          "the maximum age of a local view must be at least 100 ms: " + maxAge);
    }
    if (!range.contains(range.key())) {
      throw new IllegalArgumentException(
          "the range of a local view is empty: its end must follow its first key");
    }
    this.calls = calls;
    this.range = range;
    this.subscription = new Subscription(calls.shell(), failure -> listener.onStale());
    var request = Wire.request(Query.of(range));
    var events = new Events(subscription, listener);
    var begun = new AtomicReference<RangeFollower>();
    long age = Shell.nanos(maxAge);
    boolean waits = firstLoad == FirstLoad.AWAITED;
    subscription.begin(
        calls.view(),
        task ->
            begun.set(
                waits
                    ? RangeFollower.begin(task, request, age, events)
                    : RangeFollower.beginRetrying(task, request, age, events)));
    try {
      this.follower =
          calls.run(task -> {
            var running = Objects.requireNonNull(begun.get());
            return waits ? whenLoaded(task, running) : Promise.of(running);
          });
    } catch (QuorateException e) {
      subscription.close();
      throw e;
    }
  }

  private static Promise<RangeFollower> whenLoaded(Task task, RangeFollower running) {
    var loaded = new Promise<RangeFollower>();
    task.onCancel(loaded, loaded::fail);
    running.loaded().map(done -> running).forwardTo(loaded);
    return loaded;
  }

  /// Returns a key with its value and revisions; empty if it does not exist.
  ///
  /// @param key the whole key, with the prefix
  /// @throws IllegalArgumentException if the key is outside the view's range
  public Optional<KeyValue> get(String key) {
    return get(ByteSequence.of(key));
  }

  /// Returns a key of any bytes, with its value and revisions; empty if it does not exist.
  public Optional<KeyValue> get(ByteSequence key) {
    if (!range.contains(key)) {
      throw new IllegalArgumentException(
          "key \"%s\" is outside the local view of \"%s\": pass the whole key, with its prefix"
              .formatted(key, range.key()));
    }
    return loaded().copy().get(Wire.bytes(key)).map(Wire::keyValue);
  }

  /// Returns all keys in their order. Later changes do not affect the list.
  public List<KeyValue> keyValues() {
    return loaded().copy().all().stream().map(Wire::keyValue).toList();
  }

  /// The number of keys.
  public int size() {
    return loaded().copy().size();
  }

  /// Returns the `RangeFollower` that holds the view's keys and keeps them current. Throws if the
  /// keys have not been loaded yet, because an empty answer would claim that they do not exist.
  private RangeFollower loaded() {
    if (!isLoaded()) {
      throw new QuorateException.Refused(
          Status.UNAVAILABLE.withDescription(
              "the local view of \"%s\" has not loaded its keys: check isLoaded(), or wait with sync(). Its listener is notified if a load fails"
                  .formatted(range.key())));
    }
    return follower;
  }

  /// Returns the revision up to which the view has all changes, or 0 before the first load.
  public long revision() {
    return follower.copy().revision();
  }

  /// Whether the keys have been loaded at least once. A view that [loads in the
  /// background][QuorateClient#localViewInBackground(String)] throws [QuorateException.Refused] at
  /// each read until then.
  public boolean isLoaded() {
    return revision() > 0;
  }

  /// Whether the view certainly has every write that was completed at least the view's maximum age
  /// ago. This is judged by the client's own clock, so the result turns false even when no node
  /// answers.
  public boolean isCurrent() {
    return !isClosed && follower.isCurrent();
  }

  /// Waits until the view has all writes that were completed before this call, by any client.
  ///
  /// @throws QuorateException if that takes longer than the client's timeout
  /// @throws IllegalStateException if the view is closed
  public void sync() {
    if (isClosed) {
      throw new IllegalStateException("the local view is closed");
    }
    calls.run(follower::sync);
  }

  /// Stops following the store. The keys can still be read, but are no longer current.
  @Override
  public void close() {
    isClosed = true;
    subscription.close();
  }

  private record Events(Subscription subscription, LocalViewListener listener)
      implements RangeFollower.Listener {
    @Override
    public Promise<Done> onChanges(List<io.quorate.api.mvcc.Event> changes) {
      return subscription.tellAndWait(
          () -> listener.onChanges(changes.stream().map(Event::of).toList()));
    }

    @Override
    public void onCurrent(boolean isCurrent) {
      subscription.tell(isCurrent ? listener::onCurrent : listener::onStale);
    }

    @Override
    public void onFailure(CallError why) {
      subscription.tell(() -> listener.onFailure(QuorateException.of(why)));
    }
  }
}

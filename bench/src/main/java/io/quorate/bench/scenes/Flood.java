package io.quorate.bench.scenes;

import com.google.protobuf.ByteString;
import io.quorate.api.quorate.OpenSessionResponse;
import io.quorate.bench.load.Generator;
import io.quorate.bench.systems.Tenant;
import io.quorate.bench.systems.Watchers;
import java.util.HashMap;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The kinds of load with which one [Tenant] tries to monopolize a node. The tenant's keys must
/// have been [filled][Tenant#fill].
public enum Flood {
  LISTS(64),
  WATCHES(4),
  LOGINS(512),
  STORED_ANSWERS(256),
  LEASES(256),
  LARGE_WRITES(64);

  private static final int WRITES_PER_SESSION = 128;
  private static final int WATCH_STREAMS = 100;
  private static final int WATCHES_PER_STREAM = 500;

  private final int inFlight;

  Flood(int inFlight) {
    this.inFlight = inFlight;
  }

  public String title() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /// Starts this flood, which continues until the returned object is closed.
  public Running begin(Tenant tenant) throws InterruptedException {
    var watchers =
        this == WATCHES ? tenant.watch("watched", WATCH_STREAMS, WATCHES_PER_STREAM) : null;
    return new Running(inFlight, requests(tenant), watchers);
  }

  private IntFunction<CompletableFuture<?>> requests(Tenant tenant) {
    return switch (this) {
      case LISTS -> _ -> tenant.list(Tenant.OBJECTS);
      case WATCHES -> _ -> tenant.put("watched", ByteString.EMPTY);
      case LOGINS -> _ -> tenant.authenticate();
      case STORED_ANSWERS -> storedAnswers(tenant);
      case LEASES -> _ -> tenant.grant(5);
      case LARGE_WRITES -> {
        var value = Tenant.random(1_000_000);
        yield number -> tenant.put("large" + number % 16, value);
      }
    };
  }

  private static IntFunction<CompletableFuture<?>> storedAnswers(Tenant tenant) {
    var sessions = new HashMap<Integer, CompletableFuture<OpenSessionResponse>>();
    return number ->
        sessions
            .computeIfAbsent(number / WRITES_PER_SESSION, _ -> tenant.openSession())
            .thenCompose(open ->
                tenant.putNumbered(
                    open.getSession(), 1 + number % WRITES_PER_SESSION, Tenant.OBJECT));
  }

  /// A running flood, which keeps requests in flight. A refused request is repeated after 100 ms,
  /// as etcd's clients do. Without that pause, the load generator would use up the cores.
  public static final class Running implements AutoCloseable {
    private final LongAdder served = new LongAdder();
    private final @Nullable Watchers watchers;
    private volatile boolean isOver;

    public Running(
        int inFlight, IntFunction<CompletableFuture<?>> requests, @Nullable Watchers watchers) {
      this.watchers = watchers;
      Thread.ofPlatform().daemon().start(() -> run(inFlight, requests));
    }

    private void run(int inFlight, IntFunction<CompletableFuture<?>> requests) {
      var pause = CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS);
      try {
        new Generator(inFlight)
            .run(
                _ -> !isOver,
                number ->
                    () ->
                        requests
                            .apply(number)
                            .thenRun(served::increment)
                            .exceptionallyAsync(_ -> null, pause));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    /// The calls that have succeeded so far.
    public long served() {
      return served.sum();
    }

    /// Returns the flood's watchers, or null unless the flood has watches.
    public @Nullable Watchers watchers() {
      return watchers;
    }

    /// Stops the flood from sending further requests. The requests in flight end when the tenant's
    /// connection is closed.
    @Override
    public void close() {
      isOver = true;
    }
  }
}

package io.quorate.bench.scenes;

import com.google.protobuf.ByteString;
import io.quorate.api.quorate.OpenSessionResponse;
import io.quorate.bench.load.Dataset;
import io.quorate.bench.load.Generator;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender;
import io.quorate.bench.systems.Tenant;
import io.quorate.bench.systems.Watchers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Measures one [Tenant] while another floods its node. It also reports how much of the flood was
/// served, because a system that refuses more has less to do.
public final class Neighbours {
  private static final String VICTIM = "victim";
  private static final String FLOODER = "flooder";
  private static final ByteString OBJECT = random(3_000);
  private static final int OBJECTS = 1_000;
  private static final int PER_SECOND = 100;
  private static final int WRITES_PER_SESSION = 128;
  private static final int WATCH_STREAMS = 100;
  private static final int WATCHES_PER_STREAM = 500;

  /// @param begin prepares the flood, and returns its requests by their numbers
  private record Flood(
      String name, int inFlight, Function<Tenant, IntFunction<CompletableFuture<?>>> begin) {}

  private static final Flood STORED_ANSWERS =
      new Flood("stored answers", 256, Neighbours::storedAnswers);

  private static final Flood WATCHES =
      new Flood("watches", 4, tenant -> _ -> tenant.put("watched", ByteString.EMPTY));

  private static final List<Flood> FLOODS =
      List.of(
          new Flood("lists", 64, tenant -> _ -> list(tenant, OBJECTS)),
          WATCHES,
          new Flood("logins", 512, tenant -> _ -> tenant.authenticate()),
          STORED_ANSWERS,
          new Flood("leases", 256, tenant -> _ -> tenant.grant(5)),
          new Flood("large writes", 64, Neighbours::largeWrites));

  private final Contender contender;
  private final Table table;
  private final Pattern rows;

  public Neighbours(Contender contender, Table table, Pattern rows) {
    this.contender = contender;
    this.table = table;
    this.rows = rows;
  }

  private static ByteString random(int length) {
    var bytes = new byte[length];
    new Random(1).nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  private static CompletableFuture<?> list(Tenant tenant, int keys) {
    return tenant
        .list(keys)
        .thenAccept(list -> Dataset.expect("listed keys", keys, list.getKvsCount()));
  }

  private static IntFunction<CompletableFuture<?>> largeWrites(Tenant tenant) {
    var value = random(1_000_000);
    return number -> tenant.put("large" + number % 16, value);
  }

  private static IntFunction<CompletableFuture<?>> storedAnswers(Tenant tenant) {
    var sessions = new HashMap<Integer, CompletableFuture<OpenSessionResponse>>();
    return number ->
        sessions
            .computeIfAbsent(number / WRITES_PER_SESSION, _ -> tenant.openSession())
            .thenCompose(open ->
                tenant.putNumbered(open.getSession(), 1 + number % WRITES_PER_SESSION, OBJECT));
  }

  public void measure(Duration warmUp, Duration length) throws IOException, InterruptedException {
    Tenant.admit(contender, List.of(VICTIM, FLOODER));
    for (var name : List.of(VICTIM, FLOODER)) {
      try (var tenant = connect(name)) {
        long end = System.nanoTime() + warmUp.toNanos() / 2;
        new Generator(64)
            .run(
                number -> number < 2 * OBJECTS || System.nanoTime() < end,
                number ->
                    () ->
                        number % 2 == 0
                            ? tenant.put(number / 2 % OBJECTS, OBJECT)
                            : tenant.list(10));
      }
    }
    try (var victim = connect(VICTIM)) {
      observe(victim, "alone", length);
    }
    for (var flood : FLOODS) {
      boolean isPossible = !contender.system.isEtcd() || !flood.equals(STORED_ANSWERS);
      if (isPossible && rows.matcher(flood.name).find()) {
        beside(flood, length);
      }
    }
  }

  private Tenant connect(String name) {
    return new Tenant(name, contender.addresses().getFirst()).logIn();
  }

  private void beside(Flood flood, Duration length) throws InterruptedException {
    var isOver = new AtomicBoolean();
    Thread thread;
    try (var victim = connect(VICTIM);
        var flooder = connect(FLOODER)) {
      var watchers =
          flood.equals(WATCHES)
              ? flooder.watch("watched", WATCH_STREAMS, WATCHES_PER_STREAM)
              : null;
      var requests = flood.begin.apply(flooder);
      var served = new LongAdder();
      long start = System.nanoTime();
      thread = Thread.ofPlatform().start(() -> run(flood, requests, served, isOver));
      try {
        observe(victim, "beside a flood of " + flood.name, length);
      } finally {
        isOver.set(true);
      }
      report(flood, served.sum(), watchers, (System.nanoTime() - start) / 1e9);
    }
    thread.join();
    Thread.sleep(length.dividedBy(2)); // the servers finish what they have taken on
  }

  private void report(Flood flood, long served, @Nullable Watchers watchers, double seconds) {
    if (served == 0) {
      throw new IllegalStateException(
          "no call of the flood of %s has succeeded".formatted(flood.name));
    }
    var row = "the flood of %s: ".formatted(flood.name);
    table.report(row + "served calls per second", contender.system, served / seconds);
    if (watchers != null) {
      table.report(row + "events per second", contender.system, watchers.events() / seconds);
    }
  }

  /// A refused request is repeated after 100 ms, as etcd's clients do. Without that pause, the
  /// generator would take the cores.
  private static void run(
      Flood flood,
      IntFunction<CompletableFuture<?>> requests,
      LongAdder served,
      AtomicBoolean isOver) {
    var pause = CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS);
    try {
      new Generator(flood.inFlight)
          .run(
              _ -> !isOver.get(),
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

  /// The victim puts and lists in turn. Each second, it renews a lease of five seconds. It logs in
  /// once, and that latency does not count.
  private void observe(Tenant victim, String how, Duration length) throws InterruptedException {
    var errors = new AtomicInteger();
    var renew = victim.lease(5, errors::incrementAndGet);
    var logins = new ArrayList<CompletableFuture<?>>();
    long requests = length.toSeconds() * PER_SECOND;
    var result =
        new Generator(PER_SECOND, Duration.ofSeconds(1).dividedBy(PER_SECOND))
            .run(
                number -> number < requests,
                number -> {
                  if (number % PER_SECOND == 0) {
                    renew.run();
                  }
                  if (number == requests / 2) {
                    logins.add(counted(victim.authenticate(), errors));
                  }
                  return () ->
                      counted(
                          number % 2 == 0 ? victim.put("own", OBJECT) : list(victim, 30), errors);
                });
    logins.forEach(CompletableFuture::join);
    table.report("a tenant %s: p99 ms".formatted(how), contender.system, result.p99() / 1e3);
    table.report(
        "a tenant %s: errors and lost leases".formatted(how), contender.system, errors.get());
  }

  private static CompletableFuture<Integer> counted(
      CompletableFuture<?> call, AtomicInteger errors) {
    return call.handle((_, error) -> errors.addAndGet(error == null ? 0 : 1));
  }
}

package io.quorate.bench.scenes;

import static java.util.Objects.requireNonNull;

import io.quorate.bench.load.Dataset;
import io.quorate.bench.load.Generator;
import io.quorate.bench.load.Result;
import io.quorate.bench.report.Report;
import io.quorate.bench.report.Rows;
import io.quorate.bench.systems.Contender.Product;
import io.quorate.bench.systems.StoreClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;

/// Small writes, reads and watches through a system's own Java client, or through ZooKeeper's.
/// There is a client for each node, and the calls rotate among the clients, so no result depends on
/// which node leads.
public final class Clients implements Workload {

  private static final List<Integer> IN_FLIGHT = List.of(1, 64, 256);
  private static final int VALUE_BYTES = 256;
  private static final int KEYS = 1_000;
  private static final int WATCHED_KEYS = 100;
  private static final int CREATIONS_IN_FLIGHT = 64;
  private static final String DATA = "/data";
  private static final String CREATED = "/created";
  private static final int PARENTS = 20;
  private static final int CHILDREN = 20;

  private enum Kind {
    CREATE("creates"),
    CHILDREN("lists of 20 children"),
    CHANGED_CHILDREN("lists of children between a create and a delete"),
    WRITE("writes"),
    LOCAL_READ("local reads"),
    UP_TO_DATE_READ("up-to-date reads"),
    WATCHED_WRITE("watched writes");

    private final String label;

    Kind(String label) {
      this.label = label;
    }
  }

  /// The kinds of calls that one scene measures.
  ///
  /// @param prefix the prefix of the names of the scene's rows
  private record Mix(String prefix, List<Kind> kinds) {
    static final Mix OWN_CLIENT =
        new Mix(
            Report.JAVA_CLIENT,
            List.of(Kind.WRITE, Kind.LOCAL_READ, Kind.UP_TO_DATE_READ, Kind.WATCHED_WRITE));
    static final Mix ZNODES =
        new Mix(
            Report.ZOOKEEPER_CLIENT,
            List.of(
                Kind.CREATE,
                Kind.WRITE,
                Kind.LOCAL_READ,
                Kind.CHILDREN,
                Kind.CHANGED_CHILDREN,
                Kind.WATCHED_WRITE));
  }

  private final Mix mix;
  private final List<StoreClient> clients;
  private final Duration time;
  private final SplittableRandom random = new SplittableRandom(42);
  private final List<String> keys = children(DATA, KEYS);

  private final List<String> parents = children("/parents", PARENTS);

  /// The znodes that the current measurement of creates has made. They are deleted after that
  /// measurement, so that the tree keeps its size.
  private final List<String> created = new ArrayList<>();

  /// The keys that each client watches.
  private final List<List<String>> watchedKeys = new ArrayList<>();

  /// For each watched key, the writes whose events are still to come.
  private final Map<String, Queue<CompletableFuture<String>>> awaited = new ConcurrentHashMap<>();

  private long changes;

  /// Creates the workload for a system's own Java clients.
  ///
  /// @param time the duration of a row
  Clients(List<StoreClient> clients, Duration time) {
    this(Mix.OWN_CLIENT, clients, time);
  }

  private Clients(Mix mix, List<StoreClient> clients, Duration time) {
    this.mix = mix;
    this.clients = clients;
    this.time = time;
  }

  public static Clients connect(Product system, List<String> addresses, Duration time)
      throws Exception {
    return new Clients(connect(system, addresses), time);
  }

  /// Creates the workload with ZooKeeper's client, whichever system serves that client.
  public static Clients ofZooKeeper(List<String> addresses, Duration time) throws Exception {
    return new Clients(Mix.ZNODES, connect(Product.ZOOKEEPER, addresses), time);
  }

  private static List<StoreClient> connect(Product system, List<String> addresses)
      throws Exception {
    var clients = new ArrayList<StoreClient>();
    for (var address : addresses) {
      clients.add(StoreClient.connect(system, address));
    }
    return clients;
  }

  private static List<String> children(String parent, int count) {
    return IntStream.range(0, count).mapToObj(number -> parent + "/" + number).toList();
  }

  @Override
  public void measureNew(Rows rows) throws Exception {
    fill();
    measure(rows);
  }

  @Override
  public void fill() throws Exception {
    create(DATA, keys);
    if (mix.kinds.contains(Kind.CHILDREN)) {
      create(CREATED, List.of());
      create("/parents", parents);
      for (var parent : parents) {
        createAll(children(parent, CHILDREN));
      }
    }
    for (var client : clients) {
      var parent = "/watched" + watchedKeys.size();
      var watched = children(parent, WATCHED_KEYS);
      watchedKeys.add(watched);
      watched.forEach(key -> awaited.put(key, new ConcurrentLinkedQueue<>()));
      create(parent, watched);
      // This read ensures that the client's node has all keys before any local read or event.
      client.readUpToDate(parent).get();
      client.watch(parent, key -> awaited(key).remove().complete(key));
    }
  }

  private void create(String parent, List<String> children) throws Exception {
    clients.getFirst().create(parent, newValue()).get();
    createAll(children);
  }

  private void createAll(List<String> children) throws InterruptedException {
    var client = clients.getFirst();
    new Generator(CREATIONS_IN_FLIGHT)
        .run(
            sent -> sent < children.size(),
            number -> () -> client.create(children.get(number), newValue()));
  }

  @Override
  public Map<String, Double> lap(Duration duration) throws InterruptedException {
    var slice = duration.dividedBy((long) mix.kinds.size() * IN_FLIGHT.size());
    var rates = new LinkedHashMap<String, Double>();
    for (var kind : mix.kinds) {
      for (int inFlight : IN_FLIGHT) {
        rates.put(name(kind, inFlight), run(kind, inFlight, slice).perSecond());
      }
    }
    return rates;
  }

  private String name(Kind kind, int inFlight) {
    return "%s%s, %s in flight".formatted(mix.prefix, kind.label, inFlight);
  }

  @Override
  public void measureWarm(Rows rows) throws Exception {
    measure(rows);
  }

  private void measure(Rows rows) throws Exception {
    for (var kind : mix.kinds) {
      for (int inFlight : IN_FLIGHT) {
        rows.measure(name(kind, inFlight), () -> run(kind, inFlight, time), Rows.Unit.RATE);
      }
    }
  }

  private Result run(Kind kind, int inFlight, Duration duration) throws InterruptedException {
    var result =
        new Generator(inFlight)
            .run(Generator.during(duration), number -> () -> send(kind, number % clients.size()));
    new Generator(Collections.max(IN_FLIGHT))
        .run(
            sent -> sent < created.size(),
            number -> () -> clients.getFirst().delete(created.get(number)));
    created.clear();
    return result;
  }

  private CompletableFuture<?> send(Kind kind, int node) {
    var client = clients.get(node);
    return switch (kind) {
      case CREATE -> {
        created.add(CREATED + "/" + created.size());
        yield client.create(created.getLast(), newValue());
      }
      case CHILDREN ->
          client
              .children(anyOf(parents))
              .thenAccept(count -> Dataset.expect("children", CHILDREN, count));
      case CHANGED_CHILDREN -> listChanged(client);
      case WRITE -> client.write(anyOf(keys), newValue());
      case LOCAL_READ -> client.readLocal(anyOf(keys)).thenAccept(Clients::checkLength);
      case UP_TO_DATE_READ -> client.readUpToDate(anyOf(keys)).thenAccept(Clients::checkLength);
      case WATCHED_WRITE -> watchedWrite(client, watchedKeys.get((node + 1) % clients.size()));
    };
  }

  /// Makes the calls with which a client takes and releases a free lock: it creates a child, lists
  /// the children, and deletes the child. Other calls in flight may change the same parent.
  private CompletableFuture<?> listChanged(StoreClient client) {
    var parent = anyOf(parents);
    var child = parent + "/changed" + ++changes;
    return client
        .create(child, newValue())
        .thenCompose(_ -> client.children(parent))
        .thenCompose(count -> {
          Dataset.expect("the least children", CHILDREN + 1, Math.min(count, CHILDREN + 1));
          return client.delete(child);
        });
  }

  /// Writes a watched key. The future completes once the write is answered, and the client of the
  /// next node has received its event.
  private CompletableFuture<?> watchedWrite(StoreClient client, List<String> watched) {
    var key = anyOf(watched);
    var event = new CompletableFuture<String>();
    awaited(key).add(event);
    return client.write(key, newValue()).thenCompose(_ -> event);
  }

  private Queue<CompletableFuture<String>> awaited(String key) {
    return requireNonNull(awaited.get(key));
  }

  private String anyOf(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /// Returns a value of random bytes, so that no system can compress it.
  private byte[] newValue() {
    var value = new byte[VALUE_BYTES];
    random.nextBytes(value);
    return value;
  }

  private static void checkLength(int length) {
    Dataset.expect("bytes of a value", VALUE_BYTES, length);
  }

  @Override
  public void close() {
    clients.forEach(StoreClient::close);
  }
}

package io.quorate.cli;

import io.quorate.client.Comparison;
import io.quorate.client.Consistency;
import io.quorate.client.Delete;
import io.quorate.client.Event;
import io.quorate.client.KeyRange;
import io.quorate.client.Put;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Watch;
import io.quorate.client.WatchListener;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Makes the calls that applications make, so that the AOT cache of a server contains the classes
/// and lambdas that they need. A node would otherwise load these during its first calls, while all
/// other calls wait. `packaging/build` runs this against a node that records the cache.
final class ServerTraining {
  /// The group that the node serves to ZooKeeper's clients.
  private static final String TREE = "tree";

  /// The number of keys that the training writes. It is large enough that the store needs a file
  /// for large values and several spans of its key index, and that a response is sent over several
  /// iterations of the node loop.
  private static final int KEYS = 600;

  private static final String VALUE = "v".repeat(3_000);
  private static final KeyRange ALL = KeyRange.prefix("objects/");

  private ServerTraining() {}

  /// Runs the training calls against a node.
  ///
  /// @param arguments the node's client address, and its port for ZooKeeper's clients
  public static void main(String[] arguments) throws IOException {
    try (var client = QuorateClient.connect(arguments[0]).within(Duration.ofMinutes(1))) {
      client.groups().create(TREE);
      client.groups().create("plain");
      for (var group : List.of(client, client.inGroup("plain"))) {
        long revision = write(group);
        read(group, revision);
        coordinate(group);
        group.maintenance().compact(group.delete(Delete.of(ALL)).revision(), true);
      }
      client.status();
      client.membership().list();
    }
    TreeTraining.run(Integer.parseInt(arguments[1]));
    for (var page : List.of("health", "readyz", "livez", "metrics", "version")) {
      try (var body =
          URI.create("http://%s/%s".formatted(arguments[0], page)).toURL().openStream()) {
        body.transferTo(OutputStream.nullOutputStream());
      }
    }
  }

  /// Creates and updates keys as Kubernetes does, while a cache follows them.
  ///
  /// @return a revision in the middle of the history
  private static long write(QuorateClient client) {
    long middle = 0;
    try (var cache = client.localView("objects/")) {
      for (int i = 0; i < KEYS; i++) {
        var key = "objects/" + i;
        var created = client.txn().when(Comparison.absent(key)).then(Put.of(key, VALUE)).commit();
        middle = i == KEYS / 2 ? created.revision() : middle;
        client.put(Put.of(key, VALUE).previous(i % 2 == 0));
      }
      client.atomically(update -> {
        update.put("objects/0", update.get("objects/1").orElseThrow().value().toString());
        return true;
      });
      cache.sync();
    }
    return middle;
  }

  private static void read(QuorateClient client, long revision) {
    var all = Query.of(ALL);
    client.get(all);
    client.get(all.limit(100).at(revision));
    client.get(all.limit(1).sorted(Query.Sort.CREATE_REVISION, false));
    for (var part : Query.Part.values()) {
      client.get(all.part(part));
    }
    for (int i = 0; i < KEYS; i += 10) {
      client.get("objects/" + i, i % 20 == 0 ? Consistency.linearizable() : Consistency.eventual());
    }
    var replayed = new CompletableFuture<Event>();
    try (var _ =
        client.watch(Watch.of(ALL).from(revision).previous(true), new FirstEvent(replayed))) {
      replayed.join();
    }
  }

  private record FirstEvent(CompletableFuture<Event> event) implements WatchListener {
    @Override
    public void onEvents(List<Event> events) {
      events.forEach(event::complete);
    }

    @Override
    public void onEnd(QuorateException failure) {
      event.completeExceptionally(failure);
    }
  }

  private static void coordinate(QuorateClient client) {
    long lease = client.leases().grant(Duration.ofMinutes(1)).id();
    client.put(Put.of("leased", "value").lease(lease));
    client.leases().renew(lease);
    client.leases().status(lease, true);
    client.leases().revoke(lease);
    client.writingPlainly().put("plain", "value");
    var lock = client.lock("lock");
    lock.lock();
    try {
      client.locks();
    } finally {
      lock.unlock();
    }
  }
}

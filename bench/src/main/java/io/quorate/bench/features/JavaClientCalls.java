package io.quorate.bench.features;

import io.quorate.client.Event;
import io.quorate.client.Found;
import io.quorate.client.KeyRange;
import io.quorate.client.Put;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Watch;
import io.quorate.client.WatchListener;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.LongAdder;

/// Makes the benchmark's calls through Quorate's Java client, with its default settings.
final class JavaClientCalls implements KeyCalls {
  private final QuorateClient client;

  JavaClientCalls(String address) {
    client = QuorateClient.builder().endpoints(address).timeout(Duration.ofMinutes(2)).build();
  }

  private static Read of(Query query, Found found) {
    return new Read(
        query.part() == Query.Part.COUNT ? found.count() : found.keyValues().size(),
        found.keyValues().stream().mapToLong(each -> each.value().length()).sum());
  }

  @Override
  public void put(String key, String value) {
    client.put(key, value);
  }

  @Override
  public Read read(Query query) {
    return of(query, client.get(query));
  }

  @Override
  public long delete(String key) {
    return client.delete(key) ? 1 : 0;
  }

  @Override
  public Read readAndPut(Query query, String key) {
    return of(
        query, (Found) client.txn().then(query, Put.of(key, "")).commit().results().getFirst());
  }

  @Override
  public void grantAndRevoke() {
    client.leases().revoke(client.leases().grant(Duration.ofMinutes(1)).id());
  }

  @Override
  public void lockAndUnlock(String name) throws InterruptedException {
    client.lock(name).acquire().close();
  }

  @Override
  public void replay(String prefix, long revision, int events) throws InterruptedException {
    var missing = new CountDownLatch(events);
    var listener =
        new WatchListener() {
          @Override
          public void onEvents(List<Event> some) {
            some.forEach(_ -> missing.countDown());
          }

          @Override
          public void onEnd(QuorateException cause) {}
        };
    try (var _ = client.watch(Watch.of(KeyRange.prefix(prefix)).from(revision), listener)) {
      KeyCalls.await(missing);
    }
  }

  @Override
  public void hash() {
    client.maintenance().hashKeyValues(0);
  }

  @Override
  public long snapshot() throws IOException {
    var bytes = new LongAdder();
    client.maintenance().snapshot((piece, _) -> bytes.add(piece.length));
    return bytes.sum();
  }

  @Override
  public long members() {
    return client.membership().list().size();
  }

  @Override
  public void close() {
    client.close();
  }
}

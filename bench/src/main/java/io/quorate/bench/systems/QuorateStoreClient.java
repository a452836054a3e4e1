package io.quorate.bench.systems;

import io.quorate.client.AsyncClient;
import io.quorate.client.ByteSequence;
import io.quorate.client.Consistency;
import io.quorate.client.KeyRange;
import io.quorate.client.Put;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// A [StoreClient] that uses Quorate's Java client with its default settings.
final class QuorateStoreClient implements StoreClient {
  private final QuorateClient client;
  private final AsyncClient linearizable;
  private final AsyncClient eventual;

  QuorateStoreClient(String address, String group) {
    client = QuorateClient.builder().endpoints(address).group(group).build();
    linearizable = client.async();
    eventual = client.reading(Consistency.eventual()).async();
  }

  @Override
  public CompletableFuture<?> write(String key, byte[] value) {
    return linearizable.put(Put.of(ByteSequence.of(key), ByteSequence.of(value)));
  }

  @Override
  public CompletableFuture<Integer> readLocal(String key) {
    return read(eventual, key);
  }

  @Override
  public CompletableFuture<Integer> readUpToDate(String key) {
    return read(linearizable, key);
  }

  private static CompletableFuture<Integer> read(AsyncClient level, String key) {
    return level
        .get(Query.of(KeyRange.single(ByteSequence.of(key))))
        .thenApply(found -> found.keyValues().getFirst().value().length());
  }

  @Override
  public void watch(String parent, Consumer<String> listener) {
    var children = KeyRange.prefix(ByteSequence.of(parent + "/"));
    var _ = client.watch(children, event -> listener.accept(event.keyValue().key().toString()));
  }

  @Override
  public void close() {
    client.close();
  }
}

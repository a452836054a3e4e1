package io.quorate.bench.systems;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.WatchOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// A [StoreClient] that uses jetcd with its default settings. With several nodes, it balances its
/// calls as etcd's Go client does.
final class EtcdStoreClient implements StoreClient {
  private static final int WATCH_SECONDS = 30;
  private static final GetOption SERIALIZABLE = GetOption.builder().withSerializable(true).build();

  private final Client client;
  private final KV keys;

  EtcdStoreClient(List<String> addresses) {
    var urls = addresses.stream().map(address -> "http://" + address).toArray(String[]::new);
    var builder = Client.builder().endpoints(urls);
    client = (urls.length > 1 ? builder.loadBalancerPolicy("round_robin") : builder).build();
    keys = client.getKVClient();
  }

  @Override
  public CompletableFuture<?> write(String key, byte[] value) {
    return keys.put(ByteSequence.from(key, UTF_8), ByteSequence.from(value));
  }

  @Override
  public CompletableFuture<Integer> readLocal(String key) {
    return read(key, SERIALIZABLE);
  }

  @Override
  public CompletableFuture<Integer> readUpToDate(String key) {
    return read(key, GetOption.DEFAULT);
  }

  private CompletableFuture<Integer> read(String key, GetOption option) {
    return keys.get(ByteSequence.from(key, UTF_8), option)
        .thenApply(response -> response.getKvs().getFirst().getValue().size());
  }

  @Override
  public void watch(String parent, Consumer<String> listener) throws Exception {
    var created = new CompletableFuture<Boolean>();
    var _ =
        client
            .getWatchClient()
            .watch(
                ByteSequence.from(parent + "/", UTF_8),
                WatchOption.builder().isPrefix(true).withCreateNotify(true).build(),
                response -> {
                  created.complete(true);
                  for (var event : response.getEvents()) {
                    listener.accept(event.getKeyValue().getKey().toString(UTF_8));
                  }
                },
                (Throwable failure) -> created.completeExceptionally(failure));
    created.get(WATCH_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public void close() {
    client.close();
  }
}

package io.quorate.bench.systems;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/// A [StoreClient] that uses ZooKeeper's client with its default settings.
final class ZooKeeperStoreClient implements StoreClient {
  private static final int SESSION_MILLIS = 30_000;
  private static final int ANY_VERSION = -1;

  private final ZooKeeper client;

  ZooKeeperStoreClient(String address) throws IOException {
    client = new ZooKeeper(address, SESSION_MILLIS, _ -> {});
  }

  @Override
  public CompletableFuture<?> create(String key, byte[] value) {
    var answer = new CompletableFuture<Integer>();
    client.create(
        key,
        value,
        ZooDefs.Ids.OPEN_ACL_UNSAFE,
        CreateMode.PERSISTENT,
        (code, _, _, _) -> complete(answer, code, key, 0),
        key);
    return answer;
  }

  @Override
  public CompletableFuture<?> write(String key, byte[] value) {
    var answer = new CompletableFuture<Integer>();
    client.setData(key, value, ANY_VERSION, (code, _, _, _) -> complete(answer, code, key, 0), key);
    return answer;
  }

  @Override
  public CompletableFuture<Integer> readLocal(String key) {
    var answer = new CompletableFuture<Integer>();
    client.getData(
        key,
        false,
        (code, _, _, value, _) -> complete(answer, code, key, value == null ? 0 : value.length),
        key);
    return answer;
  }

  /// Sends a `sync` and then a read. A session's requests take effect in their order, so the read
  /// need not wait for the answer to the `sync`, which saves a round trip.
  @Override
  public CompletableFuture<Integer> readUpToDate(String key) {
    var synced = new CompletableFuture<Integer>();
    client.sync(key, (code, _, _) -> complete(synced, code, key, 0), key);
    return synced.thenCombine(readLocal(key), (_, length) -> length);
  }

  @Override
  public CompletableFuture<Integer> children(String parent) {
    var answer = new CompletableFuture<Integer>();
    client.getChildren(
        parent,
        false,
        (code, _, _, names) -> complete(answer, code, parent, names == null ? 0 : names.size()),
        parent);
    return answer;
  }

  @Override
  public CompletableFuture<?> delete(String key) {
    var answer = new CompletableFuture<Integer>();
    client.delete(key, ANY_VERSION, (code, _, _) -> complete(answer, code, key, 0), key);
    return answer;
  }

  private static void complete(
      CompletableFuture<Integer> answer, int code, String key, int length) {
    if (code == KeeperException.Code.OK.intValue()) {
      answer.complete(length);
    } else {
      answer.completeExceptionally(KeeperException.create(KeeperException.Code.get(code), key));
    }
  }

  @Override
  public void watch(String parent, Consumer<String> listener)
      throws KeeperException, InterruptedException {
    client.addWatch(
        parent,
        event -> {
          if (event.getType() == EventType.NodeDataChanged) {
            listener.accept(event.getPath());
          }
        },
        AddWatchMode.PERSISTENT_RECURSIVE);
  }

  @Override
  public void close() {
    try {
      client.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

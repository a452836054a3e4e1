package io.quorate.bench.systems;

import io.quorate.bench.systems.Contender.Product;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// A system's own Java client with a connection to one node, called through its asynchronous API.
/// Keys are paths, such as `/data/7`.
public interface StoreClient extends AutoCloseable {
  static StoreClient connect(Product system, String address) throws Exception {
    return connect(system, address, "default");
  }

  /// Connects a system's client to one node.
  ///
  /// @param group the group to call; it is ignored by systems other than Quorate, which have no
  ///   groups
  static StoreClient connect(Product system, String address, String group) throws Exception {
    return switch (system) {
      case QUORATE, BASELINE -> new QuorateStoreClient(address, group);
      case ETCD, ETCD_MLOCK -> new EtcdStoreClient(List.of(address));
      case ZOOKEEPER -> new ZooKeeperStoreClient(address);
    };
  }

  /// etcd's client with a connection to each node. It sends each call to the next node that is up.
  static StoreClient ofEtcd(List<String> addresses) {
    return new EtcdStoreClient(addresses);
  }

  /// Writes a new key, whose parent exists.
  default CompletableFuture<?> create(String key, byte[] value) {
    return write(key, value);
  }

  /// Overwrites a key.
  CompletableFuture<?> write(String key, byte[] value);

  /// Reads the node's own state, however old it is. The result is the length of the value.
  CompletableFuture<Integer> readLocal(String key);

  /// Reads a key so that the read sees all writes that were completed before. The result is the
  /// length of the value.
  CompletableFuture<Integer> readUpToDate(String key);

  /// Counts the children of a znode by listing them. Only ZooKeeper's client supports this.
  default CompletableFuture<Integer> children(String parent) {
    throw new UnsupportedOperationException("only znodes have children");
  }

  /// Deletes a znode. The benchmark calls this only for ZooKeeper's client.
  default CompletableFuture<?> delete(String key) {
    throw new UnsupportedOperationException("only znodes are deleted");
  }

  /// Reports the key of each write below a parent, from the return of this call until [#close].
  void watch(String parent, Consumer<String> listener) throws Exception;

  @Override
  void close();
}

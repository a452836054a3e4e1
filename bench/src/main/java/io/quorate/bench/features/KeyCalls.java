package io.quorate.bench.features;

import io.quorate.client.Query;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// The features of etcd's API that the benchmark calls. Each implementation uses one client
/// interface.
interface KeyCalls extends AutoCloseable {
  /// What a read has returned.
  ///
  /// @param keys the number of keys returned, or the count if the read only counts
  record Read(long keys, long valueBytes) {}

  void put(String key, String value) throws Exception;

  Read read(Query query) throws Exception;

  /// Deletes a key, and returns the number of deleted keys.
  long delete(String key) throws Exception;

  /// Runs a query and puts a key in one transaction.
  Read readAndPut(Query query, String key) throws Exception;

  void grantAndRevoke() throws Exception;

  void lockAndUnlock(String name) throws Exception;

  /// Watches a prefix from a revision, until it has got this many events.
  void replay(String prefix, long revision, int events) throws Exception;

  void hash() throws Exception;

  /// Downloads a snapshot, and returns its size.
  long snapshot() throws Exception;

  long members() throws Exception;

  @Override
  void close();

  static void await(CountDownLatch events) throws InterruptedException {
    if (!events.await(2, TimeUnit.MINUTES)) {
      throw new IllegalStateException("%s events are missing".formatted(events.getCount()));
    }
  }
}

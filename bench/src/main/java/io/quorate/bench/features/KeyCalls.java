package io.quorate.bench.features;

import io.quorate.client.Query;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// The features of etcd's API, as one interface offers them.
interface KeyCalls extends AutoCloseable {
  /// What a read has returned.
  ///
  /// @param keys for a count, that number
  record Read(long keys, long valueBytes) {}

  void put(String key, String value) throws Exception;

  Read read(Query query) throws Exception;

  /// @return the number of deleted keys
  long delete(String key) throws Exception;

  /// One transaction.
  Read readAndPut(Query query, String key) throws Exception;

  void grantAndRevoke() throws Exception;

  void lockAndUnlock(String name) throws Exception;

  /// Watches a prefix from a revision, until it has got this many events.
  void replay(String prefix, long revision, int events) throws Exception;

  void hash() throws Exception;

  /// @return its size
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

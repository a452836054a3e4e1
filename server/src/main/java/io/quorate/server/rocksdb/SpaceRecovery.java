package io.quorate.server.rocksdb;

import java.time.Duration;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Waits while RocksDB recovers from a disk that was full for a moment.
///
/// A rewrite can take the last free space, so that a flush beside it fails. The rewrite then fails
/// too and frees that space. But RocksDB refuses all writes until it looks at the disk again, which
/// it does every five seconds.
final class SpaceRecovery {
  /// Long enough for two attempts of RocksDB. A disk that is full for longer stops the node.
  static final Duration PATIENCE = Duration.ofSeconds(12);

  private static final Logger LOG = LoggerFactory.getLogger(SpaceRecovery.class);
  private static final Duration PAUSE = Duration.ofMillis(50);

  /// A change of the database that may be repeated.
  interface Change {
    void run() throws RocksDBException;
  }

  private SpaceRecovery() {}

  /// Runs a change, and repeats it while RocksDB refuses it for lack of space.
  static void run(RocksDB database, Change change) throws RocksDBException {
    try {
      change.run();
    } catch (RocksDBException e) {
      if (!isLackOfSpace(e)) {
        throw e;
      }
      repeat(database, change, e);
    }
  }

  private static void repeat(RocksDB database, Change change, RocksDBException first)
      throws RocksDBException {
    LOG.warn(
        "the store waits up to {} s for space on the disk: {}",
        PATIENCE.toSeconds(),
        first.getMessage());
    long start = System.nanoTime();
    while (System.nanoTime() - start < PATIENCE.toNanos() && pause()) {
      // A flush that fails would delay the recovery, so an empty write asks whether it has ended.
      try (var unlogged = new WriteOptions().setDisableWAL(true);
          var nothing = new WriteBatch()) {
        database.write(unlogged, nothing);
        change.run();
        LOG.info("the store has space again, and continues");
        return;
      } catch (RocksDBException e) {
        if (!isLackOfSpace(e)) {
          throw e;
        }
      }
    }
    throw first;
  }

  /// A write that was waiting for the failed flush ends as `Incomplete`.
  private static boolean isLackOfSpace(RocksDBException e) {
    var status = e.getStatus();
    return status != null
        && (status.getSubCode() == Status.SubCode.NoSpace
            || status.getCode() == Status.Code.Incomplete);
  }

  /// @return false if the thread is interrupted
  private static boolean pause() {
    try {
      Thread.sleep(PAUSE);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}

package io.quorate.server.rocksdb;

import java.io.IOException;
import java.time.Duration;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets the store's writes wait if the disk is full for a moment.
///
/// A rewrite can take the last free space, so that a flush or an append to a value file fails. The
/// rewrite then fails too and frees that space. But RocksDB refuses all writes until it looks at
/// the disk again, which it does every five seconds.
final class SpaceRecovery {
  /// How long a write waits for space on the disk. It is long enough for two attempts of RocksDB to
  /// recover. A disk that is full for longer stops the node.
  static final Duration PATIENCE = Duration.ofSeconds(12);

  private static final Logger LOG = LoggerFactory.getLogger(SpaceRecovery.class);
  private static final Duration PAUSE = Duration.ofMillis(50);

  /// A write to the database or to a file, which may be repeated after a failure.
  interface Change<E extends Exception> {
    void run() throws E;
  }

  private SpaceRecovery() {}

  /// Runs a write to the database, and repeats it while RocksDB refuses it for lack of space.
  static void run(RocksDB database, Change<RocksDBException> change) throws RocksDBException {
    try {
      change.run();
    } catch (RocksDBException e) {
      repeat(
          e,
          () -> {
            // An empty write tests whether RocksDB has recovered, because a flush that fails would
            // delay the recovery.
            try (var unlogged = new WriteOptions().setDisableWAL(true);
                var nothing = new WriteBatch()) {
              database.write(unlogged, nothing);
            }
            change.run();
          });
    }
  }

  /// Runs a change of a file beside the database, and repeats it while the disk is full.
  static void runOnFile(Change<IOException> change) throws IOException {
    try {
      change.run();
    } catch (IOException e) {
      repeat(e, change);
    }
  }

  private static <E extends Exception> void repeat(E first, Change<E> change) throws E {
    if (!isLackOfSpace(first)) {
      throw first;
    }
    LOG.warn(
        "the store waits up to {} s for space on the disk: {}",
        PATIENCE.toSeconds(),
        first.getMessage());
    long start = System.nanoTime();
    while (System.nanoTime() - start < PATIENCE.toNanos() && pause()) {
      try {
        change.run();
        LOG.info("the store has space again, and continues");
        return;
      } catch (Exception e) {
        if (!isLackOfSpace(e)) {
          throw e;
        }
      }
    }
    throw first;
  }

  private static boolean isLackOfSpace(Exception failure) {
    if (failure instanceof RocksDBException e) {
      // The code `Incomplete` also counts as a lack of space, because a write that was waiting for
      // the failed flush ends with that code.
      var status = e.getStatus();
      return status != null
          && (status.getSubCode() == Status.SubCode.NoSpace
              || status.getCode() == Status.Code.Incomplete);
    }
    // Java has no exception type for a full disk, so the error is recognized by the text of the C
    // library.
    return failure instanceof IOException
        && String.valueOf(failure.getMessage()).contains("No space left on device");
  }

  /// Sleeps before the next attempt to write.
  ///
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

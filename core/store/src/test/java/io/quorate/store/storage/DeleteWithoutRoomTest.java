package io.quorate.store.storage;

import static io.quorate.store.StoreHarness.putOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.errors.Failure;
import io.quorate.base.FeatureLevel;
import io.quorate.store.StoreHarness;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.compaction.CompactionCommands;
import io.quorate.store.storage.engine.HeapEngines;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Large deletes of long keys on a disk that has no room for their history.
class DeleteWithoutRoomTest {
  private static final int SLICE = 2;
  private static final int KEYS = 300;
  private static final long LEASE = 7;

  private final HeapEngines engines = new HeapEngines();
  private final StoreHarness store =
      new StoreHarness(
          engines, new StoreLimits(16 << 20, 4 << 20, 16 << 20, 256, 1 << 20, 16 << 20, SLICE));

  private static String key(int number) {
    return "k/%03d/%s".formatted(number, "x".repeat(500));
  }

  @BeforeEach
  void fill() {
    store.entry(StoreHarness.raiseLevel(FeatureLevel.UNDERSTOOD));
    store.grant(LEASE, 60);
    for (int i = 0; i < 2 * KEYS; i++) {
      store.put(putOf(key(i % KEYS), "").setLease(LEASE));
    }
    store.flush();
    store.hasRoom = false;
  }

  private long deleteAll(boolean byLease) {
    long revision = (byLease ? store.revoke(LEASE) : store.delete("k/", "k0")).revision();
    store.finish();
    return revision;
  }

  private long counted() {
    return store.store.disk().space().countedBytes();
  }

  private StoreHarness.Answer compactDelete(long revision) {
    var command = Command.ofNumber(CompactionCommands.COMPACT_DELETE, revision).encode();
    return store.entry(List.of(command)).getFirst();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deleteStaysHiddenUntilThereIsRoom(boolean byLease) throws Exception {
    long before = counted();

    long revision = deleteAll(byLease);

    assertThat(counted()).isEqualTo(before);
    assertThat(store.store.disk().waitingDelete()).map(DeleteWait::revision).hasValue(revision);
    assertThat(store.all(0)).isEmpty();
    assertThat(store.all(revision - 1)).hasSize(KEYS);

    store.hasRoom = true;
    store.finish();
    assertThat(store.store.disk().hasPendingDeletes()).isFalse();
    assertThat(counted()).isGreaterThan(before);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void compactedDeleteOnlyFreesSpace(boolean byLease) throws Exception {
    deleteAll(byLease);
    store.compact(store.put(key(5), "again").revision());
    store.store.flush();

    long last = counted();
    while (store.store.disk().isPurging()) {
      store.storage.work();
      store.storage.handOver();
      store.store.disk().retryWaitingWork();
      assertThat(counted()).isLessThanOrEqualTo(last);
      last = counted();
    }

    assertThat(store.all(0)).containsExactly(key(5) + "=again");
    assertThat(counted()).isEqualTo(store.store.disk().recountedBytes()).isLessThan(1_000);
  }

  /// The deleted keys are far larger than the free space, and RocksDB writes a deletion marker for
  /// each of them.
  @Test
  void removalPausesUntilTheEngineHasFreedSpace() {
    long revision = deleteAll(false);
    store.compact(revision - 1);
    store.finish();
    store.compact(store.put("next", "").revision());
    store.store.flush();

    int rounds = 0;
    for (; store.store.disk().hasPendingDeletes(); rounds++) {
      store.store.disk().retryWaitingWork();
      while (store.storage.work() || store.storage.handOver()) {
        // Runs the storage worker until the removal pauses.
      }
    }

    assertThat(rounds).isGreaterThan(KEYS / 4);
  }

  @Test
  void manyWaitingDeletesHoldBackNoCompaction() {
    for (int i = 0; i < KEYS; i += 3) {
      store.delete(key(i), key(i + 3));
    }

    store.compact(store.put("next", "").revision());
    store.finish();

    assertThat(store.store.disk().hasPendingDeletes()).isFalse();
    assertThat(store.store.purgedVersions()).isEqualTo(2 * KEYS); // no delete has written history
  }

  @Test
  void idOfAnEndedLeaseIsGrantedWithoutWaiting() throws Exception {
    long before = counted();
    deleteAll(true);

    store.grant(LEASE, 60);
    store.finish();
    assertThat(counted()).isEqualTo(before);
    store.put(putOf(key(1), "new").setLease(LEASE));
    store.put(putOf(key(2), "new").setLease(LEASE));
    store.flush();
    store.crash("1");
    store.compact(store.delete(key(2)).revision());
    store.finish();

    assertThat(store.all(0)).containsExactly(key(1) + "=new");
    assertThat(store.leaseKeys(LEASE)).containsExactly(key(1));
    assertThat(counted()).isEqualTo(store.store.disk().recountedBytes()).isLessThan(2_000);
  }

  /// The live values of a file are copied before the file is deleted.
  @Test
  void fileOfValuesIsEvacuatedOnlyIfItsCopyFits() {
    store.hasRoom = true;
    for (int i = 0; i < 120; i++) {
      store.put("v/%d/%03d".formatted(i % 2, i), "x".repeat(100_000));
    }
    store.flush();
    store.hasRoom = false;
    store.delete("v/0", "v/1");

    store.compact(store.put("next", "").revision());
    store.finish();
    assertThat(engines.bytes()).isGreaterThan(12_000_000);

    store.hasRoom = true;
    store.flush();
    assertThat(engines.bytes()).isLessThan(8_000_000);
  }

  @Test
  void compactionAtTheDeleteNeedsOneMoreRevision() {
    long revision = deleteAll(false);
    store.compact(revision);
    store.finish();
    assertThat(store.store.disk().waitingDelete()).isPresent();

    assertThat(compactDelete(revision).revision()).isEqualTo(revision + 1);
    store.finish();

    assertThat(counted()).isZero();
    assertThat(compactDelete(revision).failure()).isEqualTo(Failure.COMPACTED);
    assertThat(store.put("next", "").revision()).isEqualTo(revision + 2);
  }

  @Test
  void furtherCompactionAddsNoRevisionIfThereIsOne() {
    long revision = deleteAll(false);
    store.put("next", "");
    store.compact(revision);

    compactDelete(revision);

    assertThat(store.store.revision()).isEqualTo(store.store.compacted()).isEqualTo(revision + 1);
  }
}

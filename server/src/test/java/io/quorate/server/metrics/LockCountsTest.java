package io.quorate.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.consensus.Point;
import io.quorate.store.StoreHarness;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.etcd.lease.LeaseCommands;
import io.quorate.store.etcd.lease.LeaseExpiry;
import io.quorate.store.etcd.lease.Lessorship;
import io.quorate.store.storage.StoreLimits;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LockCountsTest {
  private final StoreHarness harness = new StoreHarness();
  private final AllLocks all = new AllLocks();
  private CommandCounts commands = new CommandCounts(harness.store, all, Duration.ZERO);

  @BeforeEach
  void leases() {
    harness.settle();
    apply(
        Command.of(LeaseCommands.BECOME_LESSOR, Lessorship.CODEC.encode(new Lessorship(1, 7, 1))));
    for (long lease = 1; lease <= 3; lease++) {
      apply(LeaseCommands.GRANT, LeaseGrantRequest.newBuilder().setID(lease).setTTL(60).build());
    }
  }

  private void apply(Command command) {
    harness.store.apply(command.encode(), false);
    harness.index++;
    harness.store.onEntryApplied(new Point(harness.index, 1), () -> Bytes.EMPTY);
  }

  private void apply(CommandType type, MessageLite request) {
    apply(Command.of(type, Bytes.of(request.toByteArray())));
  }

  private void put(String key, long lease) {
    apply(
        KeyCommands.PUT,
        StoreHarness.putOf("quorate/lock/" + key, "owner").setLease(lease).build());
  }

  private void delete(String key, String end) {
    apply(KeyCommands.DELETE_RANGE, StoreHarness.deleteOf(key, end).build());
  }

  private void expire(Long... leases) {
    apply(
        Command.of(
            LeaseCommands.EXPIRE, LeaseExpiry.CODEC.encode(new LeaseExpiry(1, List.of(leases)))));
  }

  private void hasCounts(int held, int waiters, int lost) {
    var locks = commands.locks();
    assertThat(List.of((long) locks.held(), locks.waiters(), locks.lost()))
        .containsExactly((long) held, (long) waiters, (long) lost);
  }

  @Test
  void waitersHaveEarlierKeysBeforeThem() {
    put("a/2-1", 2);
    put("a/1-1", 1);
    put("b/1-2", 1);
    hasCounts(2, 1, 0);
    put("a/2-1", 2); // a new value does not change the place
    delete("quorate/lock/a/2-1", "");
    hasCounts(2, 0, 0);
  }

  @Test
  void readersWaitOnlyForEarlierWriters() {
    put("a/read-1", 1);
    put("a/read-2", 2);
    hasCounts(1, 0, 0);
    put("a/3-1", 3);
    put("a/read-3", 3);
    hasCounts(1, 2, 0);
    expire(1L);
    hasCounts(1, 2, 1);
    expire(2L);
    hasCounts(1, 1, 2);
  }

  @Test
  void onlyExpiredHoldersLoseTheirLocks() {
    put("a/1-1", 1);
    put("a/2-1", 2);
    put("a/1-2", 1);
    put("b/3-1", 3);
    expire(1L);
    hasCounts(2, 0, 1);
    apply(LeaseCommands.REVOKE, LeaseRevokeRequest.newBuilder().setID(3).build());
    hasCounts(1, 0, 1);
    delete("quorate/lock/a/2-1", "");
    expire(2L);
    hasCounts(0, 0, 1);
  }

  /// When a lease with many keys expires, the store does not list the deleted keys to its
  /// observers.
  @Test
  void leaseWithManyKeysExpires() {
    harness.entry(StoreHarness.raiseLevel(FeatureLevel.LARGE_DELETES.number()));
    put("a/1-1", 1);
    put("a/2-1", 2);
    put("a/1-2", 1);
    put("b/3-1", 3);
    for (int i = 0; i < StoreLimits.DEFAULT.loopKeys(); i++) {
      apply(KeyCommands.PUT, StoreHarness.putOf("k" + i, "").setLease(1).build());
    }
    harness.expire(1, 1L);
    assertThat(harness.store.disk().hasPendingDeletes()).isTrue();
    harness.settle();
    hasCounts(2, 0, 1);
  }

  @Test
  void deletedRange() {
    put("a/1-1", 1);
    put("a/2-1", 2);
    put("b/1-2", 1);
    delete("q", "r");
    hasCounts(0, 0, 0);
  }

  @Test
  void restart() {
    put("a/2-1", 2);
    put("a/1-1", 1);
    put("b/2-2", 2);
    harness.flush();
    harness.crash("1");
    commands = new CommandCounts(harness.store, new AllLocks(), Duration.ZERO);
    // These commands are applied before the counts have read the existing keys.
    expire(2L);
    put("c/3-1", 3);
    harness.settle();
    hasCounts(2, 0, 2);
  }

  @Test
  void totalsCoverAllGroups() {
    put("a/1-1", 1);
    put("a/2-1", 2);
    expire(1L);
    var second = new StoreHarness();
    second.settle();
    new CommandCounts(second.store, all, Duration.ZERO);
    second.settle();
    second.store.apply(
        Command.of(
                KeyCommands.PUT,
                Bytes.of(StoreHarness.putOf("quorate/lock/a/3-1", "owner").build().toByteArray()))
            .encode(),
        false);
    hasTotals(2, 0, 1);
    harness.store.delete();
    hasTotals(1, 0, 1); // a counter never decreases
  }

  private void hasTotals(int held, int waiters, int lost) {
    assertThat(List.of((long) all.held(), all.waiters(), all.lost()))
        .containsExactly((long) held, (long) waiters, (long) lost);
  }

  @Test
  void installedImage() throws Exception {
    put("a/1-1", 1);
    put("a/2-1", 2);
    var image = harness.image(1 << 20);
    delete("q", "r");
    put("b/1-1", 1);
    harness.install(image, "2");
    hasCounts(1, 1, 0);
    expire(1L);
    hasCounts(1, 0, 1);
  }
}

package io.quorate.store.etcd.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.LeaseRevokeRequest;
import io.quorate.base.Bytes;
import io.quorate.store.KvStore;
import io.quorate.store.StoreHarness;
import io.quorate.store.etcd.lease.LeaseCommands;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.engine.HeapEngines;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// An observer may read the history immediately after a write. Commands remain atomic: flushes and
/// reads include them completely.
class AskingObserverTest {
  private static final int AT_ONCE = 3;
  private static final int KEYS = 5;
  private static final StoreLimits LIMITS =
      new StoreLimits(16 << 20, 4 << 20, 16 << 20, 256, 1 << 20, 16 << 20, AT_ONCE);

  /// Reads the history after each write.
  private static final class Asking implements WriteObserver {
    private final KvStore store;
    final List<Long> newest = new ArrayList<>();

    Asking(KvStore store) {
      this.store = store;
    }

    @Override
    public boolean needsPrevious(Bytes key) {
      return false;
    }

    @Override
    public boolean needsPrevious() {
      return false;
    }

    @Override
    public void onWrite(WriteEvent write) {
      store.reads().history(write.revision(), History::newest, newest::add);
    }

    @Override
    public void onReplace() {}
  }

  private final StoreHarness observed = new StoreHarness(new HeapEngines(), LIMITS);
  private final StoreHarness unobserved = new StoreHarness(new HeapEngines(), LIMITS);
  private final Asking asking = new Asking(observed.store);

  @BeforeEach
  void leasesWithManyKeys() {
    for (var store : List.of(observed, unobserved)) {
      for (long lease = 1; lease <= 2; lease++) {
        store.grant(lease, 60);
        for (int i = 0; i < KEYS; i++) {
          store.put(StoreHarness.putOf("%d/%d".formatted(lease, i), "x").setLease(lease));
        }
      }
      store.settle();
    }
    observed.store.observe(asking);
  }

  private static Bytes revoke(long lease) {
    return StoreHarness.command(
        LeaseCommands.REVOKE, LeaseRevokeRequest.newBuilder().setID(lease).build());
  }

  private void isTheSame() {
    observed.settle();
    unobserved.settle();
    assertThat(observed.store.leases().ttls()).isEqualTo(unobserved.store.leases().ttls());
    assertThat(observed.store.revision()).isEqualTo(unobserved.store.revision());
    assertThat(observed.store.digest()).isEqualTo(unobserved.store.digest());
  }

  @Test
  void twoLargeRevokesInOneEntry() {
    var entry = List.of(revoke(1), revoke(2));
    assertThat(observed.entry(entry)).isEqualTo(unobserved.entry(entry));
    isTheSame();
    assertThat(asking.newest).hasSize(2);
  }

  /// A lease and its keys are deleted together.
  @Test
  void crashAfterALargeRevoke() throws Exception {
    var entry = List.of(revoke(1), revoke(2));
    var durable = new ArrayList<Integer>();
    observed.betweenCommands =
        () -> {
          observed.flush();
          durable.add(observed.store.durableState().appliedCommands());
        };
    observed.entry(entry);
    assertThat(durable).containsExactly(1, 2);

    observed.crash("1");
    unobserved.entry(entry);
    assertThat(observed.begun).isEqualTo(2);
    assertThat(observed.store.leases().ttls())
        .isEqualTo(unobserved.store.leases().ttls())
        .isEmpty();
    assertThat(observed.all(0)).isEmpty();
  }

  @Test
  void expiryOfTwoLargeLeases() {
    for (var store : List.of(observed, unobserved)) {
      store.becomeLessor(1);
      store.expire(1, 1L, 2L);
    }
    isTheSame();
    assertThat(asking.newest).containsOnly(observed.store.revision());
  }
}

package io.quorate.store.storage.space;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.FeatureLevel;
import io.quorate.store.StoreHarness;
import org.junit.jupiter.api.Test;

class SpaceAccountTest {
  private final StoreHarness in = new StoreHarness();

  private void makeDurable() {
    in.store.makeDurable(() -> {});
    in.settle();
  }

  private void assertCounted() {
    makeDurable();
    assertThat(in.store.disk().space().isCounted()).isTrue();
    assertThat(in.store.disk().space().countedBytes()).isEqualTo(in.store.disk().recountedBytes());
  }

  @Test
  void countFollowsWritesAndPurges() {
    in.put("a", "x".repeat(1_000));
    assertThat(in.store.disk().space().countedBytes()).isBetween(1_001L + 64, 1_001L + 100);
    in.delete("a");
    in.put("a", "y");
    in.compact(4);

    assertCounted();
    assertThat(in.store.disk().space().countedBytes()).isLessThan(100);
  }

  @Test
  void storeOfAnEarlierLevelIsCountedBesideWritesAndPurges() {
    in.fill("key", 10_000);
    makeDurable();
    in.crash("1");
    assertThat(in.store.disk().space().isCounted()).isFalse();
    assertThat(in.store.disk().bytesInUse()).isEqualTo(in.store.disk().bytesOnDisk());

    in.storage.work();
    in.storage.handOver();
    in.delete("key000000", "key000500");
    in.compact(in.put("later", "x").revision());

    assertCounted();
  }

  @Test
  void countIsStoredOnlyWhenNoEarlierVersionCanOpenTheStore() {
    in.entry(StoreHarness.raiseLevel(FeatureLevel.ACCOUNTS.number()));
    makeDurable();
    in.put("a", "x");
    makeDurable();

    in.crash("1");

    assertThat(in.store.disk().space().isCounted()).isTrue();
    assertCounted();
  }

  @Test
  void compressedStoreHasNoLessRoomThanItsSizeOnDiskLeaves() {
    assertThat(new SpaceAccount.Sizes(true, 900, 400, 0, 300, 0, 0).inUse()).isEqualTo(300);
    assertThat(new SpaceAccount.Sizes(true, 100, 400, 0, 300, 0, 0).inUse()).isEqualTo(100);
  }
}

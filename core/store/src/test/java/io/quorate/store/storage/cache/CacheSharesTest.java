package io.quorate.store.storage.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.store.storage.mvcc.Version;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CacheSharesTest {
  private static final CacheShares.Size WHOLE = new CacheShares.Size(256 << 10, 64 << 10);
  private static final CacheShares.Size SMALL = new CacheShares.Size(16 << 10, 4 << 10);

  private final CacheShares shares = new CacheShares(WHOLE, SMALL);
  private final CacheBudget budget = new CacheBudget(64 << 10);

  private LiveKeyCache cache(boolean isDefault) {
    var cache = new LiveKeyCache(SMALL.versionBytes(), SMALL.valueBytes(), budget);
    cache.takePartIn(shares, isDefault);
    return cache;
  }

  /// Loads the given number of keys into the cache, as often as the cache asks for it.
  private static void load(LiveKeyCache cache, int keys) {
    while (cache.needsLoading()) {
      cache.onLoadStart();
      for (int i = 0; i < keys; i++) {
        cache.onLoaded(Bytes.utf8("key" + i), new Version(2, 0, 2, 1, 0));
      }
      cache.onUse();
      cache.onLoadEnd();
    }
  }

  /// Only a cache with all versions knows that a key does not exist.
  private static boolean hasAll(LiveKeyCache cache) {
    return cache.version(Bytes.utf8("missing")) != null;
  }

  @Test
  void largeGroupGetsWhatASmallDefaultDoesNotNeed() {
    var ofDefault = cache(true);
    load(ofDefault, 10);
    var other = cache(false);
    load(other, 8_000);
    load(ofDefault, 10);
    assertThat(other.bytes()).isGreaterThan(WHOLE.versionBytes() / 2);
    assertThat(List.of(ofDefault, other)).allMatch(CacheSharesTest::hasAll);
  }

  @Test
  void largeGroupsStayWithinTheWholeAndTheBudget() {
    var all = new ArrayList<LiveKeyCache>();
    for (int i = 0; i < 30; i++) {
      all.add(cache(i == 0));
      all.forEach(cache -> load(cache, 20_000));
      assertThat(all.stream().mapToLong(LiveKeyCache::bytes).sum())
          .isLessThan((WHOLE.versionBytes() + (64 << 10)) * 5 / 4);
    }
  }

  @Test
  void deletedGroupGivesItsShareBack() {
    var ofDefault = cache(true);
    load(ofDefault, 8_000);
    var other = cache(false);
    load(other, 8_000);
    load(ofDefault, 8_000);
    assertThat(hasAll(ofDefault)).isFalse();

    other.close();
    load(ofDefault, 8_000);
    assertThat(hasAll(ofDefault)).isTrue();
  }
}

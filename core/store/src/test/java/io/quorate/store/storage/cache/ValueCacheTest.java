package io.quorate.store.storage.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.store.storage.mvcc.KeyValues;
import io.quorate.store.storage.mvcc.Version;
import org.junit.jupiter.api.Test;

class ValueCacheTest {
  private final ValueCache cache = new ValueCache(64 << 10);

  private static Bytes key(int number) {
    return Bytes.utf8("key/" + number);
  }

  private static Version version(long mod) {
    return new Version(mod, 0, mod, 1, 0);
  }

  private static Bytes record(int key, long mod) {
    return KeyValues.encode(key(key), version(mod), Bytes.utf8("value"));
  }

  private void put(int key, long mod) {
    cache.put(version(mod), record(key, mod));
  }

  private boolean has(int key, long mod) {
    var kept = cache.get(key(key), version(mod));
    assertThat(kept).isIn(null, record(key, mod));
    return kept != null;
  }

  @Test
  void keysReadOnceDoNotEvictFrequentKeys() {
    put(0, 1);
    cache.onRead(key(0));
    for (int i = 1; i < 10_000; i++) {
      put(i, i + 1);
    }
    assertThat(has(0, 1)).isTrue();
    assertThat(has(9_999, 10_000)).isTrue();
    assertThat(has(1, 2)).isFalse();
  }

  @Test
  void changedKeyStaysFrequent() {
    put(0, 1);
    cache.onRead(key(0));
    cache.onChange(key(0), version(2), record(0, 2));
    for (int i = 1; i < 10_000; i++) {
      put(i, i + 2);
    }
    assertThat(has(0, 1)).isFalse();
    assertThat(has(0, 2)).isTrue();
  }

  @Test
  void leastRecentlyReadFrequentKeyIsEvictedFirst() {
    for (int i = 0; i < 1_000; i++) {
      put(i, i + 1);
      cache.onRead(key(i));
      assertThat(has(0, 1)).isTrue();
    }
    assertThat(has(1, 2)).isFalse();
  }

  @Test
  void unreadKeyIsNotCachedWhenItChanges() {
    cache.onChange(key(0), version(2), record(0, 2));
    assertThat(has(0, 2)).isFalse();
  }

  @Test
  void keyThatChangesOftenNeedsNoFurtherFetch() {
    put(0, 1);
    put(1, 2);
    cache.onChange(key(0), version(100), record(0, 100));
    cache.onChange(key(1), version(1_000), record(1, 1_000));
    for (int i = 2; i < 100; i++) {
      put(i, 1_000 + i);
    }
    assertThat(has(0, 100)).isTrue();
    assertThat(has(1, 1_000)).as("a key that changes rarely").isFalse();
  }
}

package io.quorate.store.storage.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.store.storage.mvcc.Version;
import java.util.HashMap;
import java.util.Random;
import org.junit.jupiter.api.Test;

class VersionCacheTest {
  private static final int LONGEST = 512;

  private static Bytes key(int number) {
    return Bytes.utf8("key/" + number);
  }

  private static Version version(long mod) {
    return new Version(mod, 0, mod, 1, 0, 300);
  }

  @Test
  void cachedVersionIsTheLatest() {
    var cache = new VersionCache(16 << 10);
    var put = new HashMap<Bytes, Version>();
    var random = new Random(7);
    for (int i = 1; i < 100_000; i++) {
      var key = key(random.nextInt(2_000));
      var version =
          random.nextInt(5) == 0
              ? Version.deleted(i, 0)
              : new Version(i, random.nextInt(300), i / 2, i, random.nextLong(), i);
      cache.put(key, version);
      put.put(key, version);
      assertThat(cache.get(key)).isEqualTo(version);
      var other = key(random.nextInt(2_000));
      var kept = cache.get(other);
      if (kept != null) {
        assertThat(kept).isEqualTo(put.get(other));
      }
    }
    long known = put.keySet().stream().filter(key -> cache.get(key) != null).count();
    assertThat(known).isBetween(200L, 800L);
  }

  @Test
  void keyTakesAboutFiftyBytes() {
    int count = 100_000;
    var cache = new VersionCache(64L * count);
    for (int i = 0; i < count; i++) {
      cache.put(key(i), version(i));
    }
    int known = 0;
    for (int i = 0; i < count; i++) {
      known += cache.get(key(i)) == null ? 0 : 1;
    }
    assertThat(known).isGreaterThan(count * 99 / 100);
  }

  @Test
  void fullPageEvictsItsOldestEntry() {
    var cache = new VersionCache(1);
    cache.put(key(0), version(1));
    cache.put(key(1), version(2));
    for (int i = 2; cache.get(key(1)) != null; i++) {
      cache.put(key(i), version(i + 1));
      cache.put(key(0), version(i + 1));
    }
    assertThat(cache.get(key(0))).isNotNull();
    assertThat(cache.get(key(2))).isNotNull();
  }

  @Test
  void veryLongKeysAreNotCached() {
    var cache = new VersionCache(1);
    var longest = Bytes.of(new byte[LONGEST]);
    cache.put(longest, version(1));
    assertThat(cache.get(longest)).isEqualTo(version(1));
    var longer = Bytes.of(new byte[LONGEST + 1]);
    cache.put(longer, version(2));
    assertThat(cache.get(longer)).isNull();
    assertThat(cache.get(longest)).isEqualTo(version(1));
  }

  @Test
  void clearedCacheIsEmpty() {
    var cache = new VersionCache(1 << 10);
    cache.put(key(0), version(1));
    cache.clear();
    assertThat(cache.get(key(0))).isNull();
    cache.put(key(0), version(2));
    assertThat(cache.get(key(0))).isEqualTo(version(2));
  }
}

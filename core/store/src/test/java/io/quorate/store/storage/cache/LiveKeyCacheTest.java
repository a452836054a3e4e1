package io.quorate.store.storage.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.store.storage.memtable.Memtable;
import io.quorate.store.storage.mvcc.KeyValues;
import io.quorate.store.storage.mvcc.Version;
import org.junit.jupiter.api.Test;

class LiveKeyCacheTest {
  private static final Bytes KEY = Bytes.utf8("key");
  private static final Bytes OTHER = Bytes.utf8("other");

  private final LiveKeyCache cache = new LiveKeyCache(4 << 10, 4 << 10);

  private static Version version(long mod) {
    return new Version(mod, 0, mod, 1, 0);
  }

  private static Bytes record(Bytes key, long mod) {
    return KeyValues.encode(key, version(mod), Bytes.utf8("value"));
  }

  private void flush(Bytes key, long mod) {
    var memtable = new Memtable();
    memtable.add(version(mod), record(key, mod), null);
    cache.onFlush(memtable.newest());
  }

  @Test
  void slowReadDoesNotRestoreAnOldVersion() {
    cache.onFetchStart(KEY);
    cache.onFetchStart(OTHER);
    flush(KEY, 7);
    cache.onFetched(KEY, version(3), record(KEY, 3));
    cache.onFetched(OTHER, version(4), record(OTHER, 4));
    assertThat(cache.version(KEY)).isEqualTo(version(7));
    assertThat(cache.version(OTHER)).isEqualTo(version(4));
    assertThat(cache.keyValue(OTHER, version(4))).isEqualTo(record(OTHER, 4));
  }

  @Test
  void slowReadDoesNotRestoreAnOldVersionAfterManyChanges() {
    cache.onFetchStart(KEY);
    var memtable = new Memtable();
    for (int i = 0; i <= 10_000; i++) {
      var key = i == 0 ? KEY : Bytes.utf8("key/" + i);
      memtable.add(version(i + 5), record(key, i + 5), null);
    }
    cache.onFlush(memtable.newest());
    cache.onFetched(KEY, version(3), null);
    assertThat(cache.version(KEY)).isNull();
  }

  @Test
  void completeCacheKnowsThatOtherKeysAreMissing() {
    assertThat(cache.needsLoading()).isTrue();
    cache.onLoadStart();
    flush(KEY, 7);
    cache.onLoaded(KEY, version(3));
    cache.onLoaded(OTHER, version(4));
    assertThat(cache.version(Bytes.utf8("none"))).isNull();
    cache.onLoadEnd();
    assertThat(cache.needsLoading()).isFalse();
    assertThat(cache.version(KEY)).isEqualTo(version(7));
    assertThat(cache.version(OTHER)).isEqualTo(version(4));
    assertThat(cache.version(Bytes.utf8("none"))).isNotNull().matches(Version::isDelete);
    assertThat(cache.version(Bytes.of(new byte[1_000]))).isNull();
  }

  @Test
  void incompleteCacheKnowsNothingOfOtherKeys() {
    cache.onLoadStart();
    cache.onLoadEnd();
    for (int i = 0; i < 1_000; i++) {
      flush(Bytes.utf8("key/" + i), i + 1);
    }
    assertThat(cache.version(Bytes.utf8("none"))).isNull();
    assertThat(cache.needsLoading()).isFalse();
  }

  @Test
  void missingKeyIsCached() {
    assertThat(cache.version(KEY)).isNull();
    cache.onFetchStart(KEY);
    cache.onFetched(KEY, null, null);
    assertThat(cache.version(KEY)).isNotNull().matches(Version::isDelete);
  }

  @Test
  void fetchedRecordIsUpdatedByLaterChanges() {
    cache.onFetchStart(KEY);
    cache.onFetched(KEY, version(3), record(KEY, 3));
    flush(KEY, 7);
    assertThat(cache.keyValue(KEY, version(3))).isNull();
    assertThat(cache.keyValue(KEY, version(7))).isEqualTo(record(KEY, 7));
  }
}

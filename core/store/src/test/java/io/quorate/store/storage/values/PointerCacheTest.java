package io.quorate.store.storage.values;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.store.storage.mvcc.Layout;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PointerCacheTest {
  private static final int LIMIT = 3 << 20;

  private final PointerCache cache = new PointerCache(LIMIT);
  private final PointerCache.Part part = cache.of(1);

  /// Returns the engine's key for the change with this number, as if each revision had ten changes.
  private static Bytes key(int number) {
    return Layout.revision(number / 10, number % 10);
  }

  private static Pointer pointer(int number) {
    return new Pointer(1 + number / 1_000, 3_000L * number, 3_000 + number % 7);
  }

  private long hits(int count) {
    return IntStream.range(0, count).filter(i -> pointer(i).equals(part.get(key(i)))).count();
  }

  @Test
  void growsWithItsEntriesUpToItsLimit() {
    IntStream.range(0, 10_000).forEach(i -> part.put(key(i), pointer(i)));
    assertThat(hits(10_000)).isGreaterThan(9_700);
    assertThat(cache.bytes()).isLessThan(LIMIT / 4);

    IntStream.range(0, 1_000_000).forEach(i -> part.put(key(i), pointer(i)));
    assertThat(cache.bytes()).isEqualTo(LIMIT);
    assertThat(hits(1_000_000)).isGreaterThan(LIMIT / 16 * 9 / 10);
  }

  @Test
  void storesHaveTheirOwnEntries() {
    part.put(key(1), pointer(1));
    cache.of(2).put(key(1), pointer(2));
    cache.of(2).remove(key(1));

    assertThat(part.get(key(1))).isEqualTo(pointer(1));
    assertThat(cache.of(2).get(key(1))).isNull();
  }
}

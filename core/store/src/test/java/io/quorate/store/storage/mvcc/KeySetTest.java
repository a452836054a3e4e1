package io.quorate.store.storage.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeySetTest {
  private final Random random = new Random(1);

  private KeyRange range() {
    var ends = List.of("", "", "\0", "b", "c", "d", "e", "f");
    return KeyRange.of(
        Bytes.utf8(Character.toString('a' + random.nextInt(7))),
        Bytes.utf8(ends.get(random.nextInt(ends.size()))));
  }

  @Test
  void unionHasTheKeysOfItsRangesOnce() {
    for (int i = 0; i < 5_000; i++) {
      var ranges = Stream.generate(this::range).limit(random.nextInt(5)).toList();
      var union = new KeySet(ranges);
      var query = range();
      assertThat(union.overlaps(query)).isEqualTo(ranges.stream().anyMatch(query::overlaps));
      Predicate<KeyRange> hasKey = range -> range.contains(query.from());
      assertThat(union.ranges().stream().filter(hasKey))
          .hasSize(ranges.stream().anyMatch(hasKey) ? 1 : 0);
    }
  }
}

package io.quorate.server.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.quorate.base.FeatureLevel;
import io.quorate.store.StoreHarness;
import io.quorate.store.storage.StoreLimits;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each copy of a value needs an array, so the allocated bytes count the copies. The harness does
/// all work on the test's thread.
class ListCopiesTest {
  private static final int TOTAL_BYTES = 12_000_000;

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(ints = {15_000, 120_000, 300_000})
  void listAllocatesLittleMoreThanItsResponse(int valueBytes) throws Exception {
    try (var engines = new RocksEngines(directory)) {
      var store = new StoreHarness(engines, StoreLimits.DEFAULT);
      store.entry(StoreHarness.raiseLevel(FeatureLevel.VALUE_FILES.number()));
      var expected = new ArrayList<String>();
      for (int i = 1_000; i < 1_000 + TOTAL_BYTES / valueBytes; i++) {
        // Some values are too small for files.
        var value = String.valueOf(i).repeat(i % 10 == 0 ? 1 : valueBytes / 4);
        store.put("key" + i, value);
        expected.add("key" + i + "=" + value);
      }
      store.flush();
      assertThat(store.all(0)).isEqualTo(expected);

      var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
      long before = threads.getCurrentThreadAllocatedBytes();
      long response = store.range("key", "kez").body().length();
      assertThat(threads.getCurrentThreadAllocatedBytes() - before)
          .isBetween(response, response * 3 / 2);
    }
  }
}

package io.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.Self;
import io.quorate.node.settings.LogBudgets;
import io.quorate.store.storage.StoreLimits;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryPlanTest {
  private static final long MIB = 1 << 20;

  private static MemoryPlan plan(String cacheSize, long heapMib, int nodes) {
    var flags = new Flags(ServerFlags.all());
    flags.read(List.of("--cache-size=" + cacheSize), Map.of());
    return MemoryPlan.of(flags, heapMib * MIB, nodes);
  }

  private static long sumOf(MemoryPlan plan) {
    var caches = plan.caches();
    var log = plan.log();
    return plan.clientBytes()
        + plan.store().versionCacheBytes()
        + plan.store().valueCacheBytes()
        + caches.otherGroups()
        + caches.pointers()
        + plan.store().spanCacheBytes()
        + 2 * plan.store().memtableBytes()
        + log.undecided()
        + log.unapplied()
        + log.early()
        + log.windows();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({"a server, 1", "an embedded node, 2", "quorate dev, 3", "quorate dev --nodes 9, 9"})
  void sharesLeaveAnEighthOfTheHeapFree(String process, int nodes) {
    for (long heapMib = 64L * nodes; heapMib < 1 << 20; heapMib += heapMib / 8) {
      for (var cacheSize : List.of("auto", "32MiB", "256MiB")) {
        assertThat(nodes * sumOf(plan(cacheSize, heapMib, nodes)))
            .as("%s with %s MiB and the cache size %s", process, heapMib, cacheSize)
            .isLessThanOrEqualTo(heapMib * MIB / 8 * 7);
      }
    }
  }

  @Test
  void largeHeapHasTheFullLimits() {
    var plan = plan("auto", 1024, 1);
    assertThat(plan.clientBytes()).isEqualTo(512 * MIB);
    assertThat(plan.log()).isEqualTo(LogBudgets.of(Self.Limits.DEFAULT));
    assertThat(plan.store().memtableBytes()).isEqualTo(StoreLimits.DEFAULT.memtableBytes());
  }

  @Test
  void serverTakesItsPartOfThisProcess() {
    var memory = ServerConfig.parse(List.of(), Map.of(), 3).storage().memory();
    assertThat(memory.clientBytes()).isEqualTo(Runtime.getRuntime().maxMemory() / 3 / 2);
  }
}

package io.quorate.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.move.copy.Comparison;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ComparisonTest {
  private final World world = new World();

  private String compare(LongSupplier revisions) {
    var result = new StringBuilder();
    return world.command(migration ->
        result.append(
            Comparison.of(migration.etcd(), migration.target(), revisions, migration.log())
                .describe()))
        + result;
  }

  /// The group has the keys `a` and `c`, and etcd has had other writes.
  private static String against(Consumer<FakeEtcd> writes) {
    var test = new ComparisonTest();
    var etcd = test.world.etcd;
    var empty = etcd.image();
    List.of("a", "c", "c").forEach(etcd::put);
    test.world.follow();
    etcd.restore(empty);
    writes.accept(etcd);
    etcd.revision = 4;
    return test.compare(() -> 4);
  }

  private static String against(String... puts) {
    return against(etcd -> List.of(puts).forEach(etcd::put));
  }

  @Test
  void firstDifferenceIsNamedWithoutValues() {
    assertThat(against("a", "c", "c")).endsWith("equal at revision 4, with 2 keys");
    assertThat(against()).endsWith("only Quorate has the key a");
    assertThat(against("a")).endsWith("only Quorate has the key c");
    assertThat(against("a", "b")).endsWith("only etcd has the key b");
    assertThat(against("0")).endsWith("only etcd has the key 0");
    assertThat(against("a", "c"))
        .contains("the key c has version 1", "but version 2")
        .doesNotContain("v3");
  }

  @Test
  void etcdWalksThroughEachKeyOnceAlsoIfItCompactsMeanwhile() {
    var etcd = world.etcd;
    IntStream.range(0, 300).forEach(number -> etcd.put("key" + number));
    world.follow();
    etcd.walkedKeys = 0;
    world.afterStep =
        _ -> {
          if (etcd.walkedKeys > 50 && etcd.compacted < 0) {
            etcd.put("last");
            etcd.compact();
          }
        };

    assertThat(world.dryRun())
        .contains("ok: etcd and Quorate are equal at revision 302, with 301 keys");
    assertThat(etcd.walkedKeys).isEqualTo(301);
  }
}

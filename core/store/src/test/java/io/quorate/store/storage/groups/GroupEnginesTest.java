package io.quorate.store.storage.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.engine.EngineSuite;
import io.quorate.store.storage.engine.Engines;
import io.quorate.store.storage.engine.HeapEngines;
import org.junit.jupiter.api.Test;

class GroupEnginesTest extends EngineSuite {
  private final HeapEngines disk = new HeapEngines();

  /// Returns the engines of the tested group. Two other groups share them, with the same keys, and
  /// are stored before and after the tested group.
  @Override
  protected Engines place() {
    return place(new GroupEngines(disk));
  }

  private static Engines place(GroupEngines groups) {
    for (int neighbour : new int[] {6, 8}) {
      put(groups.of(neighbour).open("1"), "a");
      put(groups.of(neighbour).open("1"), "b");
    }
    return groups.of(7);
  }

  @Override
  protected Engines crash(Engines place, Engine running) {
    return place(new GroupEngines(disk));
  }

  private static void put(Engine engine, String key) {
    for (var family : Family.values()) {
      var batch = new Batch();
      batch.put(family, Bytes.utf8(key), Bytes.utf8("value"));
      engine.write(batch);
    }
  }

  @Test
  void directoriesAreSeparate() {
    var groups = new GroupEngines(new HeapEngines());
    var one = groups.of(2);
    put(one.open("1"), "a");
    put(one.open("17-3"), "b");
    put(groups.of(3).open("1"), "c");
    assertThat(one.list()).containsExactly("1", "17-3");
    one.delete("1");
    assertThat(one.list()).containsExactly("17-3");
    assertThat(one.open("1").get(Family.IDX, Bytes.utf8("a"))).isNull();
    assertThat(one.open("17-3").get(Family.IDX, Bytes.utf8("b"))).isNotNull();
    groups.deleteRemains(2, 3);
    assertThat(one.list()).isEmpty();
    assertThat(groups.of(3).open("1").get(Family.REV, Bytes.utf8("c"))).isNotNull();
  }
}

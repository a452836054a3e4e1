package io.quorate.store.storage.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.replica.ports.DiskRoom;
import io.quorate.store.StoreHarness;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.engine.EngineException;
import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.engine.HeapEngines;
import io.quorate.store.storage.mvcc.Layout;
import io.quorate.store.storage.mvcc.Meta;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The migration of a large group from the shared engine to a separate one.
class EngineCopyTest {
  private static final GroupEngines.Limits LIMITS = new GroupEngines.Limits(2_000, 200, 2);
  private static final int LEVEL = FeatureLevel.SEPARATE_ENGINES.number();
  private static final int KEYS = 60;
  private static final String SEPARATE = "group-7-1";

  private static final class CrashException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private static final class Disk implements HeapEngines.Medium, DiskRoom {
    final Random random = new Random(1);
    int writesLeft = Integer.MAX_VALUE;
    long free = Long.MAX_VALUE;
    Runnable beforeRead = () -> {};

    @Override
    public void onWrite(String what) {
      if (writesLeft-- == 0) {
        throw new CrashException();
      }
    }

    @Override
    public void onRead() {
      var once = beforeRead;
      beforeRead = () -> {};
      once.run();
    }

    @Override
    public int batchesFound(int written) {
      return random.nextInt(written + 1);
    }

    @Override
    public long freeBytes() {
      return free;
    }

    @Override
    public long reserveBytes() {
      return 0;
    }
  }

  private final Disk disk = new Disk();
  private final List<String> log = new ArrayList<>();
  private HeapEngines engines = new HeapEngines(disk);
  private GroupEngines groups = new GroupEngines(engines, LIMITS, log::add);

  private Engine open(int group) {
    return groups.of(group, disk).open("1");
  }

  private Engine afterCrash() {
    groups = new GroupEngines(engines, LIMITS, log::add);
    return open(7);
  }

  private static Bytes key(int number) {
    return Bytes.utf8("key" + number);
  }

  private static Engine filled(Engine engine, int level) {
    var batch = new Batch();
    Meta.putFeatureLevel(batch, level);
    for (var family : Family.values()) {
      for (int i = 0; i < KEYS; i++) {
        batch.put(family, key(i), Bytes.utf8("first value"));
      }
    }
    engine.write(batch);
    engine.sync();
    return engine;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void smallGroupMigratesIfItWritesLongKeys(boolean isLong) {
    var limits = new GroupEngines.Limits(1 << 20, 1 << 20, 2);
    var engine = filled(new GroupEngines(engines, limits, log::add).of(7).open("1"), LEVEL);
    var batch = new Batch();
    for (int i = 0; i < 2; i++) {
      var key = "k".repeat(Layout.LONG_KEY_BYTES - (isLong ? 0 : 1)) + i;
      batch.put(Family.IDX, Bytes.utf8(key), Bytes.EMPTY);
    }
    engine.write(batch);

    while (engine.needsTidying()) {
      engine.tidy();
    }
    assertThat(engines.list().contains(SEPARATE)).isEqualTo(isLong);
  }

  private static Batch changes(Random random, int count) {
    var batch = new Batch();
    for (int i = 0; i < count; i++) {
      var family = List.of(Family.values()).get(random.nextInt(3));
      var key = key(random.nextInt(2 * KEYS));
      if (random.nextInt(3) == 0) {
        batch.remove(family, key);
      } else {
        batch.put(family, key, Bytes.utf8("value " + random.nextInt()));
      }
    }
    return batch;
  }

  private static List<String> entries(EngineView view) {
    var all = new ArrayList<String>();
    for (var family : Family.values()) {
      try (var cursor = view.cursor(family, Bytes.EMPTY, null)) {
        for (; cursor.isValid(); cursor.next()) {
          all.add(family + " " + cursor.key() + "=" + cursor.value());
        }
      }
    }
    return all;
  }

  private static void tidy(Engine engine) {
    while (engine.needsTidying()) {
      engine.tidy();
    }
  }

  private static boolean isSeparate(Engine engine) {
    try (var files = engine.export()) {
      return files != null;
    }
  }

  @Test
  void crashAtAnyWriteLosesNothingThatWasSyncedAndLeavesNoRemains() {
    for (int crashes = 0; ; crashes++) {
      engines = new HeapEngines(disk);
      disk.writesLeft = Integer.MAX_VALUE;
      var engine = filled(afterCrash(), LEVEL);
      var model = filled(new HeapEngines().open("1"), LEVEL);
      var possible = new ArrayList<>(List.of(entries(model)));
      var random = new Random(crashes);
      disk.writesLeft = crashes;
      try {
        while (engine.needsTidying()) {
          engine.tidy();
          var batch = changes(random, 5);
          model.write(batch);
          possible.add(entries(model));
          engine.write(batch);
          assertThat(entries(engine)).isEqualTo(entries(model));
          if (random.nextInt(4) == 0) {
            engine.sync();
            possible.subList(0, possible.size() - 1).clear();
          }
        }
        assertThat(isSeparate(engine)).isTrue();
        assertThat(crashes).isGreaterThan(40);
        return;
      } catch (CrashException e) {
        disk.writesLeft = Integer.MAX_VALUE;
        var again = afterCrash();
        var found = entries(again);
        assertThat(possible).as("after crash %s", crashes).contains(found);
        tidy(again);
        assertThat(isSeparate(again)).isTrue();
        assertThat(entries(again)).isEqualTo(found);
        assertThat(entries(engines.open("1"))).noneMatch(entry -> entry.contains("key"));
      }
    }
  }

  @Test
  void migrationEndsAlthoughMoreIsAppendedThanAStepCopies() {
    var engine = filled(open(7), LEVEL);
    int steps = 0;
    for (; engine.needsTidying() && steps < 100; steps++) {
      engine.tidy();
      var batch = new Batch();
      for (int i = 0; i < 10; i++) {
        batch.put(Family.REV, Bytes.utf8("later %03d %s".formatted(steps, i)), key(i));
        batch.put(Family.REV, Bytes.utf8("later %03d %s+".formatted(steps, i)), key(i));
      }
      engine.write(batch);
    }
    assertThat(steps).isLessThan(30);
  }

  @ParameterizedTest
  @ValueSource(strings = {"get", "getAll", "durable"})
  void readThatMeetsTheEndOfTheMigrationFindsItsEntry(String kind) {
    var engine = filled(open(7), LEVEL);
    Function<Bytes, @Nullable Bytes> read =
        switch (kind) {
          case "durable" -> engine::durable;
          case "get" -> key -> engine.get(Family.IDX, key);
          default -> key -> engine.getAll(Family.IDX, List.of(key)).getFirst();
        };
    disk.beforeRead = () -> tidy(engine);
    assertThat(read.apply(key(1))).isEqualTo(Bytes.utf8("first value"));
    assertThat(isSeparate(engine)).isTrue();
  }

  @Test
  void snapshotKeepsItsStateThroughTheMigration() {
    var engine = filled(open(7), LEVEL);
    var before = entries(engine);
    try (var snapshot = engine.snapshot()) {
      tidy(engine);
      engine.write(changes(new Random(1), 50));
      assertThat(entries(snapshot)).isEqualTo(before);
    }
  }

  @Test
  void migrationWaitsForTheFeatureLevelAndLeavesItForEarlierVersions() {
    var engine = filled(open(7), LEVEL - 1);
    assertThat(engine.needsTidying()).isFalse();
    var raise = new Batch();
    Meta.putFeatureLevel(raise, LEVEL);
    engine.write(raise);
    tidy(engine);
    assertThat(engines.list()).contains(SEPARATE);
    var asAnEarlierVersionSeesIt = new PartView(engines.open("1"), new Location(7, "1").prefix());
    assertThat(Meta.featureLevel(asAnEarlierVersionSeesIt)).isEqualTo(LEVEL);
  }

  @Test
  void idleStoreMigratesWhenItsTurnComes() {
    var first = filled(open(7), LEVEL);
    first.tidy();
    var idle = new StoreHarness(groups.of(8), StoreLimits.DEFAULT);
    idle.entry(StoreHarness.raiseLevel(LEVEL));
    for (int i = 0; i < KEYS; i++) {
      idle.put("key" + i, "x".repeat(100));
    }
    idle.flush();
    idle.finish();
    tidy(first);
    assertThat(engines.list()).doesNotContain("group-8-1");
    idle.finish();
    assertThat(engines.list()).contains("group-8-1");
  }

  @Test
  void onlyTheStorageWorkerWritesForANewStore() {
    filled(groups.of(7).open("remains"), LEVEL);
    var store = new StoreHarness(groups.of(7), StoreLimits.DEFAULT);
    store.store.deleteRemains();
    assertThat(groups.of(7).list()).containsExactly("remains");
    store.settle();
    assertThat(groups.of(7).list()).containsExactly("1");
  }

  @Test
  void migrationWaitsForRoomAndGivesItBack() {
    disk.free = 1_000;
    var engine = filled(open(7), LEVEL);
    var before = entries(engine);
    long bytes = engine.bytesOnDisk();
    assertThat(engine.needsTidying()).isFalse();

    disk.free = 100_000;
    for (int i = 0; i < 5; i++) {
      engine.tidy();
    }
    assertThat(engines.list()).contains(SEPARATE);
    assertThat(engine.bytesOnDisk()).as("what a quota sees").isEqualTo(bytes);
    disk.free = 0;
    tidy(engine);
    assertThat(engines.list()).doesNotContain(SEPARATE);

    disk.free = 100_000;
    tidy(engine);
    assertThat(isSeparate(engine)).isTrue();
    assertThat(entries(engine)).isEqualTo(before);
    assertThat(log)
        .extracting(line -> line.replaceAll(".*" + SEPARATE + " |,.*", ""))
        .containsExactly(
            "waits for room on the disk", "begins", "is cancelled", "begins", "is complete");
  }

  @Test
  void groupsMigrateOneAtATimeUpToTheLimit() {
    var first = filled(open(7), LEVEL);
    var second = filled(open(8), LEVEL);
    var third = filled(open(9), LEVEL);
    first.tidy();
    assertThat(second.needsTidying()).isFalse();
    List.of(first, second, third).forEach(EngineCopyTest::tidy);
    assertThat(engines.list()).containsExactly("1", SEPARATE, "group-8-1");

    first.close();
    groups.of(7).delete("1");
    tidy(third);
    assertThat(engines.list()).containsExactly("1", "group-8-1", "group-9-1");
  }

  @Test
  void groupThatIsClosedInItsMigrationLetsTheNextOneBegin() {
    var first = filled(open(7), LEVEL);
    var second = filled(open(8), LEVEL);
    first.tidy();
    first.close();
    tidy(second);
    assertThat(engines.list()).containsExactly("1", "group-8-1");
  }

  @Test
  void crashAtAnyWriteOfADeletionLeavesNoRemains() {
    for (int crashes = 0; ; crashes++) {
      engines = new HeapEngines(disk);
      disk.writesLeft = Integer.MAX_VALUE;
      var engine = filled(afterCrash(), LEVEL);
      tidy(engine);
      engine.close();
      disk.writesLeft = crashes;
      try {
        groups.deleteRemains(7, 8);
        assertThat(engines.list()).containsExactly("1");
        assertThat(crashes).isGreaterThan(3);
        return;
      } catch (CrashException e) {
        disk.writesLeft = Integer.MAX_VALUE;
        afterCrash().close();
        groups.deleteRemains(7, 8);
        assertThat(engines.list()).containsExactly("1");
        assertThat(groups.of(7).list()).isEmpty();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void missingOrEmptyEngineIsDamage(boolean isEmpty) {
    tidy(filled(open(7), LEVEL));
    engines.delete(SEPARATE);
    if (isEmpty) {
      engines.open(SEPARATE).close();
    }
    assertThatThrownBy(this::afterCrash)
        .isInstanceOfSatisfying(EngineException.class, e -> assertThat(e.isDamage()).isTrue())
        .hasMessageContaining("groups/" + SEPARATE);
  }

  @Test
  void engineThatHasOutlivedItsMarkerIsNotReused() {
    var first = filled(open(7), LEVEL);
    first.write(changes(new Random(1), 50));
    tidy(first);
    engines.delete("1");

    var replayed = filled(afterCrash(), LEVEL);
    var before = entries(replayed);
    tidy(replayed);
    assertThat(isSeparate(replayed)).isTrue();
    assertThat(entries(replayed)).isEqualTo(before);
  }

  @Test
  void damageCancelsOnlyTheMigration() {
    var engine = filled(open(7), LEVEL);
    engine.tidy();
    disk.beforeRead =
        () -> {
          throw EngineException.damage("a bad block");
        };
    tidy(engine);
    engine.write(changes(new Random(1), 50));

    assertThat(engine.needsTidying()).isFalse();
    assertThat(engines.list()).containsExactly("1");
    assertThat(log.getLast()).endsWith("is cancelled until the next start: a bad block");
  }
}

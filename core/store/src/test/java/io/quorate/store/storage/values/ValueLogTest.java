package io.quorate.store.storage.values;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.replica.ports.DiskRoom;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.engine.EngineException;
import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.engine.Engines;
import io.quorate.store.storage.engine.HeapEngines;
import io.quorate.store.storage.groups.GroupEngines;
import io.quorate.store.storage.mvcc.Layout;
import io.quorate.store.storage.mvcc.Meta;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ValueLogTest {
  private static final int VALUE = 100;
  private static final int RECORD = Records.HEAD + VALUE;

  /// Small sizes: an append to a value file needs four values, and a file ends after twenty.
  private static final ValueLog.Sizes SIZES = new ValueLog.Sizes(VALUE, 4 * VALUE, 20 * RECORD);

  private static final class Crash extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private final Random random = new Random(1);
  private int writesUntilCrash = Integer.MAX_VALUE;
  private int reads;

  private final HeapEngines.Medium medium =
      new HeapEngines.Medium() {
        @Override
        public void onWrite(String what) {
          if (writesUntilCrash-- <= 0) {
            throw new Crash();
          }
        }

        @Override
        public void onRead() {
          reads++;
        }

        @Override
        public int batchesFound(int written) {
          return random.nextInt(written + 1);
        }
      };

  private Engines place = new HeapEngines(medium);
  private final PointerCache.Part pointers = PointerCache.small();
  private Engine inner = place.open("1");
  private ValueLog log = ValueLog.open(inner, SIZES, pointers);

  private void open() {
    inner = place.open("1");
    log = ValueLog.open(inner, SIZES, pointers);
  }

  private void openAt(FeatureLevel level) {
    open();
    raise(level);
  }

  private void raise(FeatureLevel level) {
    var batch = new Batch();
    Meta.putFeatureLevel(batch, level.number());
    log.write(batch);
    log.sync();
  }

  private static Bytes key(long revision) {
    return Layout.revision(revision, 0);
  }

  private static Bytes value(long revision) {
    return Bytes.utf8("%010d".formatted(revision).repeat(VALUE / 10));
  }

  private void put(long from, long to) {
    var batch = new Batch();
    LongStream.range(from, to).forEach(each -> batch.put(Family.REV, key(each), value(each)));
    Meta.putRevisions(batch, new Meta.Revisions(to - 1, -1));
    log.write(batch);
  }

  private void remove(long to, LongPredicate which) {
    var batch = new Batch();
    LongStream.range(0, to).filter(which).forEach(each -> batch.remove(Family.REV, key(each)));
    log.write(batch);
  }

  private void tidy() {
    while (log.needsTidying()) {
      log.tidy();
    }
  }

  private int readsOfAllValues(EngineView.Cursor cursor) {
    int before = reads;
    try (cursor) {
      for (; cursor.isValid(); cursor.next()) {
        assertThat(cursor.value()).isEqualTo(value(Layout.mod(cursor.key())));
      }
    }
    return reads - before;
  }

  @Test
  void scanJoinsTheRecordsThatItsReadsCut() {
    raise(FeatureLevel.VALUE_FILES);
    var values = new ArrayList<Bytes>();
    var batch = new Batch();
    for (int i = 0; i < 200; i++) {
      values.add(Bytes.utf8(("v" + i).repeat(100 + random.nextInt(i % 9 == 0 ? 60_000 : 3_000))));
      batch.put(Family.REV, key(i), values.getLast());
    }
    log.write(batch);
    remove(200, each -> each % 7 == 0);

    try (var scan = log.scan(Family.REV, Bytes.EMPTY, null)) {
      for (int i = 1; i < 200; i += i % 7 == 6 ? 2 : 1, scan.next()) {
        assertThat(scan.value()).isEqualTo(values.get(i));
      }
      assertThat(scan.isValid()).isFalse();
    }
  }

  @Test
  void scanReadsEachFileInFewSteps() {
    raise(FeatureLevel.VALUE_FILES);
    for (int first = 0; first < 100; first += 20) {
      put(first, first + 20);
    }
    remove(100, each -> each % 10 == 3);

    int single = readsOfAllValues(log.cursor(Family.REV, Bytes.EMPTY, null));
    int ahead = readsOfAllValues(log.scan(Family.REV, Bytes.EMPTY, null));
    assertThat(single - ahead).as("90 reads of files, less two for each file").isEqualTo(80);
  }

  private List<Optional<String>> defragment() {
    return defragment(Long.MAX_VALUE);
  }

  private List<Optional<String>> defragment(long maxBytes) {
    log.convert(maxBytes);
    var results = new ArrayList<Optional<String>>();
    log.defragment(results::add);
    tidy();
    return results;
  }

  /// Checks all values, and returns their revisions.
  private static List<Long> read(EngineView view) {
    var found = new ArrayList<Long>();
    try (var cursor = view.cursor(Family.REV, Bytes.EMPTY, null)) {
      for (; cursor.isValid(); cursor.next()) {
        long revision = Layout.mod(cursor.key());
        assertThat(cursor.value()).isEqualTo(value(revision));
        assertThat(view.get(Family.REV, key(revision))).isEqualTo(value(revision));
        found.add(revision);
      }
    }
    assertThat(view.getAll(Family.REV, found.stream().map(ValueLogTest::key).toList()))
        .isEqualTo(found.stream().map(ValueLogTest::value).toList());
    return found;
  }

  private long fileBytes() {
    return inner.folder().list().stream().mapToLong(inner.folder()::length).sum();
  }

  private void damage(String name, UnaryOperator<Bytes> change) {
    var content = inner.folder().read(name, 0, Integer.MAX_VALUE);
    inner.folder().delete(name);
    inner.folder().append(name, 0, change.apply(content));
  }

  private static UnaryOperator<Bytes> flip(int at) {
    return content -> {
      var bytes = content.toArray();
      bytes[at] ^= 1;
      return Bytes.of(bytes);
    };
  }

  private static void assertDamage(Runnable action) {
    assertThatThrownBy(action::run)
        .isInstanceOfSatisfying(EngineException.class, e -> assertThat(e.isDamage()).isTrue())
        .hasMessageContaining("1.values");
  }

  /// The groups take turns, as on the storage thread. One copying step of each group would together
  /// exceed the disk space that is granted for copies.
  @Test
  void manyGroupsOnAFullDiskCopyOneFileAtATime() {
    int groups = 60;
    int perFile = 200;
    var logs = new ArrayList<ValueLog>();
    LongSupplier used =
        () ->
            logs.stream()
                .map(ValueLog::folder)
                .mapToLong(folder -> folder.list().stream().mapToLong(folder::length).sum())
                .sum();
    var disk =
        new DiskRoom() {
          @Override
          public long freeBytes() {
            return groups * (perFile + 10L) * RECORD + reserveBytes() - used.getAsLong();
          }

          @Override
          public long reserveBytes() {
            return 4L * perFile * RECORD;
          }
        };
    for (int group = 0; group < groups; group++) {
      log =
          ValueLog.open(
              new HeapEngines(medium).open("1"),
              new ValueLog.Sizes(VALUE, 4 * VALUE, (long) perFile * RECORD, disk),
              PointerCache.small());
      logs.add(log);
      raise(FeatureLevel.VALUE_FILES);
      put(0, perFile);
      put(perFile, perFile + 10);
      remove(perFile, revision -> revision % 4 != 0);
    }
    long before = used.getAsLong();

    while (logs.stream().anyMatch(ValueLog::needsTidying)) {
      for (var each : logs) {
        each.tidy();
        assertThat(used.getAsLong() - before).isLessThan(disk.grantOf(DiskRoom.Purpose.VALUE_COPY));
      }
    }

    assertThat(used.getAsLong()).isLessThan(before / 3);
    assertThat(logs).allMatch(each -> read(each).size() == perFile / 4 + 10);
  }

  @Test
  void largeBatchGoesToAFile() {
    openAt(FeatureLevel.VALUE_FILES);
    put(0, 10);

    assertThat(fileBytes()).isEqualTo(10 * RECORD);
    assertThat(Pointer.in(inner.get(Family.REV, key(3))))
        .isEqualTo(new Pointer(1, 3 * RECORD, RECORD));
    assertThat(read(log)).hasSize(10);
    assertThat(log.diskUse().live()).isEqualTo(inner.diskUse().live() + 10 * RECORD);
  }

  @Test
  void smallBatchesAreMovedTogether() {
    openAt(FeatureLevel.VALUE_FILES);
    for (int i = 0; i < 4; i++) {
      assertThat(log.needsTidying()).isFalse();
      put(i, i + 1);
    }
    assertThat(fileBytes()).isZero();

    tidy();

    assertThat(fileBytes()).isEqualTo(4 * RECORD);
    assertThat(read(log)).hasSize(4);
  }

  @Test
  void earlierVersionsCanReadAStoreBelowTheLevel() {
    openAt(FeatureLevel.LARGE_DELETES);
    put(0, 10);
    assertThat(defragment()).containsExactly(Optional.empty());

    assertThat(read(inner)).hasSize(10);
    assertThat(inner.folder().list()).isEmpty();
  }

  @Test
  void oldValuesAreConvertedUpToALimit() {
    openAt(FeatureLevel.LARGE_DELETES);
    put(0, 50);
    log.sync();
    openAt(FeatureLevel.VALUE_FILES);

    assertThat(defragment(log.bytesOnDisk() + 10 * RECORD)).containsExactly(Optional.empty());
    assertThat(fileBytes()).isEqualTo(12 * RECORD);

    assertThat(defragment()).containsExactly(Optional.empty());
    assertThat(fileBytes()).isEqualTo(50 * RECORD);
    assertThat(read(log)).hasSize(50);
  }

  @Test
  void fileIsEvacuatedWhenAQuarterIsDead() {
    openAt(FeatureLevel.VALUE_FILES);
    put(0, 20);
    remove(5, _ -> true);
    assertThat(log.needsTidying()).isFalse();

    remove(6, _ -> true);
    tidy();

    assertThat(inner.folder().list()).containsExactly("2.values");
    assertThat(fileBytes()).isEqualTo(14 * RECORD);
    assertThat(read(log)).hasSize(14);
  }

  @Test
  void defragmentationFreesEveryDeadValue() {
    openAt(FeatureLevel.VALUE_FILES);
    put(0, 20);
    put(20, 30);
    remove(30, each -> each % 10 == 0);

    assertThat(defragment()).containsExactly(Optional.empty());

    assertThat(fileBytes()).isEqualTo(27 * RECORD);
    assertThat(read(log)).hasSize(27);
  }

  @Test
  void keyThatABatchRemovesTwiceCountsOnce() {
    openAt(FeatureLevel.VALUE_FILES);
    put(0, 4);
    var batch = new Batch();
    LongStream.of(0, 0, 1, 1).forEach(each -> batch.remove(Family.REV, key(each)));
    log.write(batch);
    tidy();

    assertThat(read(log)).containsExactly(2L, 3L);
  }

  @Test
  void snapshotAndCursorKeepTheirFiles() {
    openAt(FeatureLevel.VALUE_FILES);
    put(0, 20);
    put(20, 40);
    var snapshot = log.snapshot();
    remove(20, _ -> true);
    tidy();
    var cursor = log.cursor(Family.REV, Bytes.EMPTY, null);
    remove(40, _ -> true);
    tidy();

    assertThat(read(snapshot)).hasSize(40);
    snapshot.close();
    tidy();
    assertThat(inner.folder().list()).containsExactly("2.values");
    assertThat(cursor.value()).isEqualTo(value(20));
    cursor.close();
    tidy();
    assertThat(inner.folder().list()).isEmpty();
  }

  @Test
  void wrongHintsAreIgnored() {
    openAt(FeatureLevel.VALUE_FILES);
    put(0, 5);
    pointers.put(key(0), new Pointer(1, RECORD, RECORD));
    pointers.put(key(1), new Pointer(1, RECORD, RECORD - 1));
    pointers.put(key(2), new Pointer(1, 100 * RECORD, RECORD));
    pointers.put(key(3), new Pointer(9, 0, RECORD));
    pointers.put(key(9), new Pointer(1, 0, RECORD));

    assertThat(read(log)).hasSize(5);
    assertThat(log.get(Family.REV, key(9))).isNull();
  }

  @Test
  void everyFlippedBitOfARecordIsFound() {
    openAt(FeatureLevel.VALUE_FILES);
    put(0, 4);
    for (int at = 0; at < RECORD; at++) {
      damage("1.values", flip(at));
      assertDamage(() -> log.get(Family.REV, key(0)));
      damage("1.values", flip(at));
    }
  }

  /// The positions are in the checksum, the length, the key and the value of a live record.
  @ParameterizedTest
  @ValueSource(ints = {0, 4, 7, 15, 50})
  void evacuationDoesNotHideDamage(int at) {
    openAt(FeatureLevel.VALUE_FILES);
    put(0, 20);
    remove(20, each -> each >= 10);
    damage("1.values", flip(at));

    assertDamage(this::tidy);
    assertThat(inner.folder().list()).contains("1.values");
  }

  @Test
  void damageOfADeadRecordDoesNoHarm() {
    for (int at = 0; at <= Records.HEAD; at++) {
      place = new HeapEngines(medium);
      openAt(FeatureLevel.VALUE_FILES);
      put(0, 20);
      remove(10, _ -> true);
      damage("1.values", flip(at));

      tidy();

      assertThat(inner.folder().list()).containsExactly("2.values");
      assertThat(read(log)).hasSize(10);
    }
  }

  @Test
  void shortOrMissingFileIsFoundAtTheStart() {
    openAt(FeatureLevel.VALUE_FILES);
    put(0, 4);
    log.sync();

    damage("1.values", content -> content.slice(0, content.length() - 1));
    assertDamage(this::open);
    inner.folder().delete("1.values");
    assertDamage(this::open);
  }

  /// Crashes at each write in turn, in a store of its own and in one that groups share.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void crashLosesNoSyncedValueAndLeavesNoFile(boolean isShared) {
    boolean hasCrashed = true;
    for (int attempt = 0; hasCrashed; attempt++) {
      var disk = new HeapEngines(medium);
      place = isShared ? new GroupEngines(disk).of(1) : disk;
      openAt(FeatureLevel.VALUE_FILES);
      put(0, 30);
      log.sync();
      writesUntilCrash = attempt / 10;
      try {
        put(30, 40);
        put(40, 43);
        put(43, 46);
        remove(46, each -> each % 2 == 1);
        tidy();
        hasCrashed = false;
      } catch (Crash e) {
        // The store is opened again below, as after a restart.
      }
      writesUntilCrash = Integer.MAX_VALUE;
      place = isShared ? new GroupEngines(disk).of(1) : disk;
      open();

      assertThat(read(log)).containsAll(LongStream.range(0, 15).map(i -> 2 * i).boxed().toList());
      put(50, 60);
      tidy();
      assertThat(read(log)).contains(59L);
      remove(60, _ -> true);
      tidy();
      assertThat(inner.folder().list()).isEmpty();
    }
  }

  /// Whatever a crash leaves of a deleted group must be readable, and deletable again.
  @Test
  void deletedGroupTakesItsFilesAlong() {
    boolean hasCrashed = true;
    for (int attempt = 0; hasCrashed; attempt++) {
      var disk = new HeapEngines(medium);
      var groups = new GroupEngines(disk);
      for (int group : List.of(1, 2)) {
        place = groups.of(group);
        openAt(FeatureLevel.VALUE_FILES);
        put(0, 20);
        put(20, 30);
        log.sync();
      }
      writesUntilCrash = attempt / 10;
      try {
        groups.of(1).delete("1");
        hasCrashed = false;
      } catch (Crash e) {
        // The store is opened again below, as after a restart.
      }
      writesUntilCrash = Integer.MAX_VALUE;
      groups = new GroupEngines(disk);
      place = groups.of(1);
      open();
      assertThat(read(log).size()).isIn(0, 30);

      groups.deleteRemains(1, 2);

      assertThat(inner.folder().list()).isEmpty();
      place = groups.of(2);
      open();
      assertThat(read(log)).hasSize(30);
    }
  }

  @Test
  void snapshotKeepsNoFileThatWasWrittenLater() {
    openAt(FeatureLevel.VALUE_FILES);
    put(0, 20);
    try (var snapshot = log.snapshot();
        var _ = snapshot.cursor(Family.REV, Bytes.EMPTY, null)) {
      for (int from = 20; from < 200; from += 20) {
        put(from, from + 20);
        remove(from + 20, _ -> true);
        tidy();
      }

      assertThat(inner.folder().list()).containsExactly("1.values");
      assertThat(log.diskUse().held()).isEqualTo(20 * RECORD);
      assertThat(read(snapshot)).hasSize(20);
    }
  }

  @Test
  void valuesThatACrashHasCutOffAreFreed() {
    openAt(FeatureLevel.VALUE_FILES);
    put(0, 5);
    log.sync();
    inner.folder().append("1.values", 5 * RECORD, Bytes.of(new byte[5 * RECORD]));

    open();
    tidy();

    assertThat(fileBytes()).isEqualTo(5 * RECORD);
    assertThat(read(log)).hasSize(5);
  }

  /// Under full load, flushes and evacuations take turns, and a flush is larger than a step.
  @Test
  void evacuationsKeepUpWithOneTurnForEachFlush() {
    int keys = 8_000;
    int flushed = 50;
    log = ValueLog.open(inner, new ValueLog.Sizes(VALUE, 4 * VALUE, 400 * RECORD), pointers);
    raise(FeatureLevel.VALUE_FILES);
    var revisions = LongStream.range(0, keys).toArray();

    for (long next = 0; next < 4L * keys; next += flushed) {
      put(next, next + flushed);
      var superseded = new Batch();
      for (int i = 0; i < flushed && next >= keys; i++) {
        int key = random.nextInt(keys);
        superseded.remove(Family.REV, key(revisions[key]));
        revisions[key] = next + i;
      }
      log.write(superseded);
      log.tidy();

      var folder = inner.folder();
      assertThat(folder.list().stream().mapToLong(folder::length).sum())
          .isLessThan(3L * keys * RECORD / 2);
    }
  }
}

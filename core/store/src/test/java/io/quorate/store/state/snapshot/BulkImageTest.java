package io.quorate.store.state.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.store.StoreHarness;
import io.quorate.store.cluster.directory.Publication;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.Engines;
import io.quorate.store.storage.engine.Folder;
import io.quorate.store.storage.engine.HeapEngines;
import io.quorate.store.storage.groups.GroupEngines;
import io.quorate.store.storage.mvcc.Keys;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BulkImageTest {
  private static final int PIECE = 200;

  private final HeapEngines disk = new HeapEngines();
  private final Folder files = disk.open("1").folder();
  private final StoreHarness store = filled(disk, FeatureLevel.UNDERSTOOD);

  private static StoreHarness filled(Engines engines, int level) {
    var filled = new StoreHarness(engines, ImageTest.SMALL);
    filled.entry(StoreHarness.raiseLevel(level));
    for (int i = 0; i < 80; i++) {
      filled.put("k" + i % 60, "value " + i);
    }
    filled.flush();
    return filled;
  }

  private static List<Bytes> contents(Folder folder) {
    return folder.list().stream()
        .map(name -> folder.read(name, 0, (int) folder.length(name)))
        .toList();
  }

  @Test
  void valueFilesArriveAsTheyAre() throws Exception {
    var other = new StoreHarness();

    other.install(store.imageForReplica(PIECE), "2");

    assertThat(other.all(0)).isEqualTo(store.all(0));
    var copies = other.engines.open("2").folder();
    assertThat(copies.list()).hasSizeGreaterThan(3).isEqualTo(files.list());
    assertThat(contents(copies)).isEqualTo(contents(files));
  }

  @Test
  void installationReportsItsBufferUntilTheImageEnds() throws Exception {
    var installation = new StoreHarness().store.install("2");
    var pieces = store.imageForReplica(PIECE);

    installation.add(pieces.getFirst());
    assertThat(installation.bufferedBytes()).isBetween(1L, (long) pieces.getFirst().length());

    for (var piece : pieces.subList(1, pieces.size())) {
      installation.add(piece);
    }
    assertThat(installation.bufferedBytes()).isZero();
  }

  /// A replica may need an image before its group has raised the feature level.
  @ParameterizedTest
  @ValueSource(ints = {0, 3, 7, 11, 17})
  void storeWithALowLevelIsCopiedAndRisesAlike(int level) throws Exception {
    for (boolean sendsFiles : List.of(true, false)) {
      var old = filled(new HeapEngines(), level);
      old.hasRoom = sendsFiles;
      var other = new StoreHarness(new HeapEngines(), ImageTest.SMALL);
      other.install(old.imageForReplica(PIECE), "2");
      assertThat(other.store.featureLevel()).isEqualTo(level);

      for (var each : List.of(old, other)) {
        each.entry(
            List.of(
                new Publication(1, "", List.of(), "", FeatureLevel.UNDERSTOOD).command(),
                StoreHarness.raiseLevel(FeatureLevel.UNDERSTOOD).getLast()));
        each.put("k1", "later");
        each.flush();
      }
      other.crash("2");
      other.settle();
      assertThat(other.store.featureLevel()).isEqualTo(FeatureLevel.UNDERSTOOD);
      assertThat(other.all(0)).isEqualTo(old.all(0));
      assertThat(other.store.disk().space().countedBytes())
          .isEqualTo(old.store.disk().recountedBytes());
    }
  }

  @Test
  void everyDamagedByteOfALiveValueStopsTheSender() {
    var name = files.list().getFirst();
    var intact = contents(files).getFirst();
    for (int at = 0; at < intact.length(); at++) {
      var damaged = intact.toArray();
      damaged[at] ^= 4;
      files.delete(name);
      files.append(name, 0, Bytes.of(damaged));
      store.crash("1");
      store.settle();

      assertThatThrownBy(() -> store.imageForReplica(PIECE))
          .hasMessageContaining(name + " is damaged");
    }
  }

  /// A crash tears an append. The next change of the file records its whole length.
  @Test
  void tornEndOfAFileDoesNoHarm() throws Exception {
    for (var name : files.list()) {
      files.append(name, files.length(name), Bytes.utf8("\0\0\0\0\0\0\0\1torn bytes of a record"));
    }
    store.crash("1");
    store.compact(store.delete("k45").revision());
    store.flush();
    var other = new StoreHarness();

    other.install(store.imageForReplica(PIECE), "2");

    assertThat(other.store.digest()).isEqualTo(store.store.digest());
    assertThat(contents(other.engines.open("2").folder()))
        .anyMatch(file -> file.toUtf8().endsWith("torn bytes of a record"));
  }

  private static boolean has(List<Bytes> pieces, int kind) {
    return pieces.stream()
        .skip(1)
        .anyMatch(piece -> piece.length() > PieceChain.HEAD && piece.at(PieceChain.HEAD) == kind);
  }

  @Test
  void engineFilesArriveInPlaceOfEntries() throws Exception {
    var pieces = store.imageForReplica(PIECE);
    var other = new StoreHarness();
    other.install(pieces, "2");
    other.crash("2");

    assertThat(has(pieces, BulkImage.ENGINE_FILE)).isTrue();
    assertThat(has(pieces, BulkImage.FIRST_FAMILY)).isFalse();
    assertThat(other.store.digest()).isEqualTo(store.store.digest());
  }

  @Test
  void spansArriveWithTheImage() {
    assertThat(has(store.imageForReplica(1), BulkImage.SPAN)).isTrue();
  }

  @Test
  void senderWithoutRoomKeepsNoFiles() {
    store.hasRoom = false;
    assertThat(has(store.imageForReplica(PIECE), BulkImage.ENGINE_FILE)).isFalse();
  }

  /// A receiver with a full disk waits for an image without dead entries, because it takes less
  /// space.
  @Test
  void filesWithManyDeadEntriesAreNotSent() {
    store.delete("k1", "k6");
    store.compact(store.put("last", "value").revision());
    store.settle();
    store.flush();
    assertThat(has(store.imageForReplica(PIECE), BulkImage.ENGINE_FILE)).isFalse();
  }

  private static final class CountedReads implements HeapEngines.Medium {
    int reads;

    @Override
    public void onRead() {
      reads++;
    }

    @Override
    public void onWrite(String what) {}

    @Override
    public int batchesFound(int written) {
      return 0;
    }
  }

  @Test
  void receiverFillsItsCacheOnlyAfterSomeSeconds() throws Exception {
    var medium = new CountedReads();
    var other = new StoreHarness(new HeapEngines(medium), StoreLimits.DEFAULT);
    other.settle();
    var installation = other.store.install("2");
    for (var piece : store.imageForReplica(PIECE)) {
      installation.add(piece);
    }
    installation.finish();
    other.store.switchTo(installation);

    medium.reads = 0;
    for (int second = 0; second < 5; second++) {
      other.reader.work();
      assertThat(medium.reads).isZero();
      other.store.disk().retryWaitingWork();
    }
    other.reader.work();
    assertThat(medium.reads).as("a step for each key").isGreaterThan(60);
  }

  /// The storage worker, which would scan the spans, does not run before the count.
  @Test
  void firstCountOfTheReceiverNeedsNoScan() throws Exception {
    var medium = new CountedReads();
    var other = new StoreHarness(new HeapEngines(medium), ImageTest.SMALL);
    store.settle();
    var installation = other.store.install("2");
    for (var piece : store.imageForReplica(PIECE)) {
      installation.add(piece);
    }
    installation.finish();
    var filled = ((StoreInstallation) installation).take().engine();
    var spans = ((StoreInstallation) installation).spans().toSpans(store.store.revision());
    var keys = spans.view(filled).keys();
    medium.reads = 0;

    assertThat(keys.count(StoreHarness.parsed(StoreHarness.rangeOf("k", "l")).keys(), Keys.NEWEST))
        .isEqualTo(60);
    assertThat(medium.reads).isLessThan(20);
  }

  @Test
  void crashAmongEngineFilesLeavesTheOldStateAndNoRemains() throws Exception {
    var pieces = store.imageForReplica(PIECE);
    for (int writes = 0; ; writes++) {
      var medium = new Crashing();
      var old = new StoreHarness(new HeapEngines(medium), ImageTest.SMALL);
      old.put("old", "state");
      old.flush();
      medium.writesLeft = writes;
      try {
        var installation = old.store.install("2");
        for (var piece : pieces) {
          installation.add(piece);
        }
        installation.finish();
        assertThat(writes).isGreaterThan(15);
        return;
      } catch (CrashException e) {
        old.crash("1");
        old.store.deleteRemains();
        old.settle();
        assertThat(old.all(0)).containsExactly("old=state");
        assertThat(old.engines.list()).containsExactly("1");
      }
    }
  }

  private static final class CrashException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /// Crashes at a write, and loses all batches that were not synced.
  private static final class Crashing implements HeapEngines.Medium {
    int writesLeft = Integer.MAX_VALUE;

    @Override
    public void onWrite(String what) {
      if (writesLeft-- == 0) {
        throw new CrashException();
      }
    }

    @Override
    public int batchesFound(int written) {
      return 0;
    }
  }

  /// The group shares its engine with other groups, so the remains of an unfinished installation
  /// must be found in the shared engine.
  @ParameterizedTest
  @ValueSource(ints = {15, 16})
  void crashAtAnyWriteLeavesTheOldStateAndNoRemains(int level) throws Exception {
    var pieces = filled(new HeapEngines(), level).imageForReplica(PIECE);
    int crashes = 0;
    while (true) {
      var medium = new Crashing();
      var shared = new HeapEngines(medium);
      var old = new StoreHarness(new GroupEngines(shared).of(7), ImageTest.SMALL);
      old.put("old", "state");
      old.flush();
      var before = entriesAndFiles(shared);
      old = new StoreHarness(new GroupEngines(shared).of(7), ImageTest.SMALL);
      medium.writesLeft = crashes++;
      try {
        var installation = old.store.install("2");
        for (var piece : pieces) {
          installation.add(piece);
        }
        installation.finish();
        break;
      } catch (CrashException e) {
        var again = new StoreHarness(new GroupEngines(shared).of(7), ImageTest.SMALL);
        again.store.deleteRemains();
        again.settle();
        assertThat(again.all(0)).containsExactly("old=state");
        again.flush();
        assertThat(entriesAndFiles(shared)).as("after crash %s", crashes).isEqualTo(before);
      }
    }
    assertThat(crashes).isGreaterThan(15);
  }

  private static List<Object> entriesAndFiles(HeapEngines shared) {
    var engine = shared.open("1");
    var all = new ArrayList<Object>(engine.folder().list());
    for (var family : Engine.Family.values()) {
      try (var cursor = engine.cursor(family, Bytes.EMPTY, null)) {
        for (; cursor.isValid(); cursor.next()) {
          all.add(cursor.key());
        }
      }
    }
    return all;
  }
}

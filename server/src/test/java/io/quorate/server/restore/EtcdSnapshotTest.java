package io.quorate.server.restore;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.server.config.UsageException;
import io.quorate.store.state.snapshot.StoreImage;
import io.quorate.store.state.snapshot.StoreImport;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.HeapEngines;
import io.quorate.store.storage.mvcc.Meta;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Reads a snapshot that etcd 3.7.4 wrote: 60 puts and 4 deletes with a compaction at revision 20,
/// a lease, three users and a role.
class EtcdSnapshotTest {
  private static final int PAGE = 4096;

  @TempDir Path directory = Path.of("");
  private byte[] original = new byte[0];

  @BeforeEach
  void load() throws IOException {
    try (var in =
        new GZIPInputStream(requireNonNull(getClass().getResourceAsStream("etcd-3.7.4.db.gz")))) {
      original = in.readAllBytes();
    }
  }

  private SnapshotFile file(byte[] content, boolean skipHashCheck) throws IOException {
    var path = Files.write(directory.resolve("snapshot.db"), content);
    return new SnapshotFile(path, skipHashCheck, Progress.NONE);
  }

  @Test
  void pipeAndStandardInputAreRefusedAtOnce() throws Exception {
    var pipe = directory.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    for (var path : List.of(pipe, Path.of("-"))) {
      assertThatThrownBy(new SnapshotFile(path)::check)
          .hasMessageContaining("save it to a file first");
    }
  }

  @Test
  void summaryHasTheRevisionsAndProgressRises() throws IOException {
    var path = Files.write(directory.resolve("snapshot.db"), original);
    var percents = new ArrayList<Long>();
    Progress progress =
        (step, done, total) -> {
          if (step == Progress.Step.CHECKING) {
            percents.add(100 * done / total);
          }
        };
    var status = new SnapshotFile(path, false, progress).check();
    assertThat(status.isOfEtcd()).isTrue();
    assertThat(status.summary().head().newest()).isEqualTo(65);
    assertThat(status.summary().head().compacted()).isEqualTo(20);
    assertThat(percents).isSorted().startsWith(0L);
    assertThat(percents.getLast()).isBetween(50L, 100L);
  }

  @Test
  void everyCutIsRefused() throws IOException {
    for (int length = 0; length < original.length; length += length % PAGE < 40 ? 1 : 509) {
      assertThatThrownBy(file(Arrays.copyOf(original, length), false)::check)
          .isInstanceOf(UsageException.class);
    }
    for (int length = 0; length < original.length - 32; length += 512) {
      assertThatThrownBy(file(Arrays.copyOf(original, length), true)::check)
          .isInstanceOf(UsageException.class);
    }
  }

  @Test
  void laterStorageVersionIsRefused() throws IOException {
    var text = new String(original, StandardCharsets.ISO_8859_1);
    assertThat(text).contains("storageVersion3.7.0");
    var later = text.replace("storageVersion3.7.0", "storageVersion3.9.0");
    assertThatThrownBy(file(later.getBytes(StandardCharsets.ISO_8859_1), true)::check)
        .hasMessageContaining("storage version 3.9.0");
  }

  @Test
  void unfinishedCompactionIsLeftToTheNode() throws IOException {
    var text = new String(original, StandardCharsets.ISO_8859_1);
    var scheduled = "scheduledCompactRev" + "\0".repeat(7);
    var later = text.replace(scheduled + (char) 20, scheduled + (char) 50);
    var file = file(later.getBytes(StandardCharsets.ISO_8859_1), true);
    try (var engine = new HeapEngines().open("1")) {
      importInto(engine, file, file.check());
      assertThat(Meta.revisions(engine)).isEqualTo(new Meta.Revisions(65, 50));
      assertThat(Meta.purgeProgress(engine).done()).isEqualTo(20);
    }
  }

  private static void importInto(Engine engine, SnapshotFile file, SnapshotFile.Status status) {
    var store = new StoreImport(engine);
    var content = file.importInto(store.sink(), status);
    store.finish(Bytes.EMPTY, content.revisions(), content.purged(), content.users());
  }

  /// A damaged file without a checksum is refused, or gives a store from which an image can be
  /// read. `-Dfuzz.seeds` and `-Dfuzz.from` choose other seeds.
  @Test
  void randomDamageNeverCrashesTheReader() throws IOException {
    long from = Long.getLong("fuzz.from", 0);
    long seeds = Long.getLong("fuzz.seeds", 1_000);
    long refused = 0;
    for (long seed = from; seed < from + seeds; seed++) {
      var file = file(damaged(new Random(seed)), true);
      try {
        importAndRead(file, file.check());
      } catch (UsageException e) {
        refused++;
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
    assertThat(refused).isBetween(seeds / 10, seeds - seeds / 10);
  }

  private static void importAndRead(SnapshotFile file, SnapshotFile.Status status) {
    try (var engine = new HeapEngines().open("1")) {
      importInto(engine, file, status);
      try (var image = new StoreImage(engine.snapshot(), same -> same)) {
        for (var piece = image.next(PAGE); piece != null; piece = image.next(PAGE)) {
          assertThat(piece.length()).isPositive();
        }
      }
    }
  }

  /// Prefers the starts of pages, where the offsets are. Meta pages get a fitting checksum.
  private byte[] damaged(Random random) {
    var bytes = original.clone();
    var numbers = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    int pages = bytes.length / PAGE;
    int[] extremes = {0, 1, -1, pages, PAGE, Integer.MAX_VALUE, Integer.MIN_VALUE, 1 << 24};
    for (int count = 1 + random.nextInt(4); count > 0; count--) {
      int page = random.nextInt(pages) * PAGE;
      int at = page + random.nextInt(random.nextBoolean() ? 96 : PAGE);
      switch (random.nextInt(6)) {
        case 0 -> bytes[at] = (byte) (bytes[at] ^ (1 << random.nextInt(8)));
        case 1 -> bytes[at] = (byte) random.nextInt(256);
        case 2 -> numbers.putInt(at & ~3, extremes[random.nextInt(extremes.length)]);
        case 3 -> numbers.putInt(at & ~3, random.nextInt(pages));
        case 4 -> Arrays.fill(bytes, at, page + PAGE, (byte) 0);
        default ->
            System.arraycopy(original, random.nextInt(pages) * PAGE + 8, bytes, page + 8, PAGE - 8);
      }
    }
    for (int meta = 16; meta < 2 * PAGE; meta += PAGE) {
      numbers.putLong(meta + 56, BoltFile.fnv1a(Bytes.of(bytes, meta, 56)));
    }
    return bytes;
  }
}

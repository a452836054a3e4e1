package io.quorate.simulation.scenarios.archive;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.archive.format.Archives;
import io.quorate.archive.format.Catalog;
import io.quorate.archive.format.FileKind;
import io.quorate.archive.replay.Extraction;
import io.quorate.archive.replay.Moments;
import io.quorate.archive.upload.Bucket;
import io.quorate.archive.upload.Upload;
import io.quorate.archive.write.Archiver;
import io.quorate.archive.write.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Tests the copy of an archive in a bucket.
class UploadTest extends ArchiveScenario {
  /// An in-memory bucket that counts the calls that change it, and can fail at one of them.
  private final class MemoryBucket implements Bucket {
    final NavigableMap<String, byte[]> files = new TreeMap<>();
    final Set<String> read = new TreeSet<>();
    int changesLeft = -1;

    @Override
    public SortedMap<String, Long> list() {
      var sizes = new TreeMap<String, Long>();
      files.forEach((name, content) -> sizes.put(name, (long) content.length));
      return sizes;
    }

    @Override
    public InputStream read(String name, long offset) throws IOException {
      var content = files.get(name);
      if (content == null) {
        throw new UnreadableException("it does not exist");
      }
      read.add(name);
      return new ByteArrayInputStream(content, (int) offset, content.length);
    }

    private void change() throws IOException {
      if (changesLeft-- == 0) {
        throw new IOException("the test has cut the link");
      }
    }

    @Override
    public void put(String name, InputStream content, long length) throws IOException {
      change();
      files.put(name, content.readNBytes((int) length));
    }

    @Override
    public void copy(String local, String name) throws IOException {
      change();
      files.put(name, backup.files.read(local, 0).readAllBytes());
    }

    @Override
    public void delete(List<String> names) throws IOException {
      for (var name : names) {
        change();
        files.remove(name);
      }
    }
  }

  private final MemoryBucket bucket = new MemoryBucket();

  private Upload open(long retentionMillis) throws IOException {
    return new Upload(end().archive(), bucket, retentionMillis, LIMITS.fileMillis(), _ -> {});
  }

  private Status.End end() {
    return requireNonNull(backup.status().end());
  }

  /// @return whether the bucket has the newest moment
  private boolean sendAll(Upload upload) throws IOException {
    upload.sendLog(end());
    while (upload.sendRest()) {
      assertThat(copy().problems()).isEmpty();
    }
    return upload.sendLog(end()) && !upload.sendRest();
  }

  private Catalog copy() throws IOException {
    return Catalog.read(Archives.in(bucket, end().archive().compression()).getFirst());
  }

  private String lastValuesInBucket() throws IOException {
    var catalog = copy();
    try (var last = Extraction.of(backup.ports(), catalog, new Moments(catalog).latest(), null)) {
      return values(last);
    }
  }

  @Test
  void copyCountsOnlyWithABase() throws Exception {
    start(ONE_BASE);
    write("a", "1");
    var upload = open(HOUR);

    assertThat(upload.sendLog(end())).isFalse();
    assertThat(copy().problems()).isEmpty();
    assertThat(sendAll(upload)).isTrue();
    assertThat(lastValuesInBucket()).isEqualTo("a=1");
  }

  @Test
  void remainsOfInterruptedUploadsDoNotCount() throws Exception {
    start(ONE_BASE);
    write("a", "1");
    sendAll(open(HOUR));
    var base = files(FileKind.BASE).getFirst();
    bucket.files.compute(base, (_, whole) -> Arrays.copyOf(requireNonNull(whole), 100));
    bucket.files.put(base + ".0123abcd.partial", new byte[1]);

    var upload = open(HOUR);

    assertThat(upload.sendLog(end())).isFalse();
    assertThat(sendAll(upload)).isTrue();
    assertThat(lastValuesInBucket()).isEqualTo("a=1");
    assertThat(bucket.files.keySet()).noneMatch(name -> name.endsWith(".partial"));
  }

  @Test
  void logGoesOnWhileTheNextBaseIsNotUploaded() throws Exception {
    start(ONE_BASE);
    var upload = open(HOUR);
    sendAll(upload);
    requestBase();
    write("a", "1");

    assertThat(upload.sendLog(end())).isTrue();
    assertThat(copy().problems()).isEmpty();
    assertThat(lastValuesInBucket()).isEqualTo("a=1");
  }

  @Test
  void restoreFetchesOnlyTheFilesOfItsMoment() throws Exception {
    start(ONE_BASE);
    write("a", "1");
    requestBase();
    long time = write("a", "2");
    write("a", "3");
    write("a", "4");
    sendAll(open(HOUR));
    bucket.read.clear();

    var catalog = copy();
    try (var extraction = Extraction.at(backup.ports(), catalog, time, null)) {
      assertThat(values(extraction)).isEqualTo("a=2");
      long first = catalog.generations().getLast().number();
      // The newest log file is read too, because it has the revisions that the restored group must
      // exceed.
      var needed =
          LongStream.concat(
              LongStream.rangeClosed(first, extraction.id().point().file()),
              LongStream.of(end().file()));
      assertThat(bucket.read.stream().filter(name -> name.endsWith(".log")))
          .containsExactlyElementsOf(
              needed.mapToObj(each -> catalog.archive().name(FileKind.LOG, each)).toList());
    }
  }

  @Test
  void copyIsRestorableWhereverTheUploadAndTheExpiryAreCutOff() throws Exception {
    start(new Archiver.Settings(HOUR, 2_000, LIMITS));
    sendAll(open(HOUR));
    var before = new TreeMap<>(bucket.files);
    for (var value : List.of("1", "2", "3")) {
      write("a", value);
    }
    boolean isCutOff = true;
    for (int changes = 0; isCutOff; changes++) {
      bucket.files.clear();
      bucket.files.putAll(before);
      bucket.changesLeft = changes;
      isCutOff = catchThrowable(() -> sendAll(open(3_000))) instanceof IOException;
      bucket.changesLeft = -1;

      assertThat(copy().problems()).as("after %s changes", changes).isEmpty();
      assertThat(lastValuesInBucket()).matches("|a=[123]");
      assertThat(sendAll(open(3_000))).isTrue();
      assertThat(lastValuesInBucket()).isEqualTo("a=3");
      assertThat(copy().generations()).hasSizeBetween(2, 4);
      assertThat(copy().generations().getFirst().from()).isLessThan(backup.now() - 3_000);
      assertThat(bucket.files.keySet()).allMatch(name -> name.matches(".*\\.(log|base|index)"));
    }
  }

  @Test
  void copyOutlivesTheLocalRetentionAndAStepOfTheClock() throws Exception {
    start(new Archiver.Settings(0, 2_000, LIMITS));
    var upload = open(HOUR);
    for (int i = 0; i < 100; i++) {
      backup.stepClock(i == 50 ? 1_000 * HOUR : 0);
      world.run(SECOND / 10);
      sendAll(upload);
    }

    assertThat(files(FileKind.BASE)).hasSizeLessThan(3);
    assertThat(copy().generations()).hasSizeGreaterThan(3);
    assertThat(copy().generations().getFirst().number()).isOne();
  }

  @Test
  void lostFileOfTheCopyIsUploadedAgain() throws Exception {
    start(ONE_BASE);
    write("a", "1");
    var upload = open(HOUR);
    sendAll(upload);
    bucket.files.remove(files(FileKind.LOG).get(1));

    upload.compareWithBucket();

    assertThat(upload.sendLog(end())).isFalse();
    assertThat(sendAll(upload)).isTrue();
    assertThat(lastValuesInBucket()).isEqualTo("a=1");
  }

  @Test
  void indexRevealsThatTheNewestFileIsMissing() throws Exception {
    start(ONE_BASE);
    write("a", "1");
    sendAll(open(HOUR));
    var newest = end().archive().name(FileKind.LOG, end().file());
    bucket.files.remove(newest);

    assertThatThrownBy(this::lastValuesInBucket).hasMessageContaining(newest + " is missing");
  }

  /// The volume of the archive is restored from a snapshot.
  @Test
  void olderStateOfTheDirectoryDoesNotOverwriteTheCopy() throws Exception {
    start(ONE_BASE);
    var older = backup.files.disk().image();
    write("a", "1");
    sendAll(open(HOUR));
    backup.kill();
    backup.files.disk().restore(older);
    start(ONE_BASE);
    world.run(10 * SECOND);

    assertThatThrownBy(() -> open(HOUR)).hasMessageContaining("Nothing is uploaded");
  }
}

package io.quorate.simulation.scenarios.archive;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.archive.format.ArchiveException;
import io.quorate.archive.format.Catalog;
import io.quorate.archive.format.FileKind;
import io.quorate.archive.format.Frames;
import io.quorate.archive.format.LogPoint;
import io.quorate.archive.format.Mark;
import io.quorate.archive.format.MomentId;
import io.quorate.archive.format.Position;
import io.quorate.archive.replay.Verification;
import io.quorate.archive.write.Archiver;
import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.node.Node;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that a damaged archive gives no wrong state, names the file, and names a moment that is
/// left.
class DamageTest extends ArchiveScenario {
  private final NavigableMap<LogPoint, String> states = new TreeMap<>();
  private Map<String, Bytes> intact = new TreeMap<>();

  /// Two generations, with several log files each.
  @BeforeEach
  void archive() throws Exception {
    start(new Archiver.Settings(HOUR, 6_000, LIMITS));
    for (var value : List.of("1", "2", "3")) {
      write("a", value);
    }
    backup.kill();
    intact = new TreeMap<>(backup.files.disk().image());
    intact.keySet().removeIf(name -> name.endsWith(".current"));
    states.put(new LogPoint(0, 0), "");
    var moments = new ArrayList<>(backup.marks().keySet());
    for (var generation : backup.catalog().generations()) {
      moments.add(generation.at(new LogPoint(generation.number(), 0))); // its base
    }
    for (var id : moments) {
      states.put(id.point(), valuesAt(id));
    }
    assertThat(files(FileKind.BASE)).hasSize(2);
  }

  private void replace(String name, @Nullable Bytes content) {
    var image = new TreeMap<>(intact);
    image.compute(name, (_, _) -> content);
    backup.files.disk().restore(image);
  }

  private Bytes flipped(String name, int offset) {
    var bytes = requireNonNull(intact.get(name)).toArray();
    bytes[offset] ^= 1;
    return Bytes.of(bytes);
  }

  /// Asserts that the damaged file is reported, and that either the last moment can be restored, or
  /// the error names an earlier one that can.
  private void assertIsNamedAndHarmless(String name) throws IOException {
    assertThat(backup.problems()).as(name).isNotEmpty().allMatch(problem -> problem.contains(name));
    try {
      assertThat(lastValues()).as(name).isEqualTo("a=3");
    } catch (ArchiveException e) {
      var message = String.valueOf(e.getMessage());
      assertThat(message).contains(name);
      var last = MomentId.parse(message.substring(message.lastIndexOf(' ') + 1)).orElseThrow();
      assertThat(valuesAt(last)).as(message).isEqualTo(states.floorEntry(last.point()).getValue());
    }
  }

  private String newestLog() throws IOException {
    return files(FileKind.LOG).getLast();
  }

  @Test
  void flippedBitIsFound() throws Exception {
    var newest = newestLog();
    for (var name : intact.keySet()) {
      int length = requireNonNull(intact.get(name)).length();
      for (int offset = 0; offset < length && !name.equals(newest); offset += 1 + length / 7) {
        replace(name, flipped(name, offset));
        assertThat(Catalog.check(backup.catalog().archive(), _ -> {}).problemTexts())
            .anyMatch(problem -> problem.contains(name));
        assertIsNamedAndHarmless(name);
      }
    }
  }

  /// Each frame has a valid checksum, so only the positions show that a mark is out of place.
  @Test
  void markThatGoesBackIsFound() throws Exception {
    var newest = newestLog();
    int lastGroup = requireNonNull(backup.catalog().open()).positions().lastGroup();
    var back = new Mark.Chunk(Node.DEFAULT_GROUP, new Position(1, 0, 0), 0, Bytes.EMPTY);
    var mark =
        new Mark(
            requireNonNull(backup.catalog().open()).until(),
            0,
            lastGroup,
            List.of(back),
            List.of());
    var frame = Frames.encode(Mark.CODEC.encode(mark), backup.catalog().archive().compression());
    replace(newest, requireNonNull(intact.get(newest)).concat(frame));
    assertThat(backup.problems())
        .isNotEmpty()
        .allMatch(problem -> problem.contains(newest) && problem.contains("does not continue"));
    assertThat(backup.catalog().problemTexts()).singleElement().asString().contains(newest);

    // Marks behind the wrong one could never be replayed, so the command must save a new base.
    start(ONE_BASE);
    write("a", "4");
    assertThat(lastValues()).isEqualTo("a=4");
  }

  /// The newest log file is left out, because nothing can tell that it is missing.
  @Test
  void missingOrShortenedFileIsFound() throws Exception {
    var newest = newestLog();
    for (var name : intact.keySet()) {
      if (!name.equals(newest)) {
        replace(name, null);
        assertIsNamedAndHarmless(name);
        var content = requireNonNull(intact.get(name));
        replace(name, content.slice(0, content.length() - 1));
        assertIsNamedAndHarmless(name);
      }
    }
  }

  @Test
  void tornEndCostsOnlyItsLastFrame() throws Exception {
    var newest = newestLog();
    var content = requireNonNull(intact.get(newest));
    var marks = List.copyOf(backup.marks().keySet());
    for (int length = 0; length < content.length(); length++) {
      replace(newest, content.slice(0, length));
      assertThat(backup.catalog().problems()).isEmpty();
    }
    assertThat(backup.marks().keySet())
        .containsExactlyElementsOf(marks.subList(0, marks.size() - 1));

    start(ONE_BASE);
    write("a", "4");
    assertThat(lastValues()).isEqualTo("a=4");
    assertThat(backup.problems()).isEmpty();
  }

  private void flipInPlace(String name) {
    var file = backup.files.disk().open(name);
    var one = new byte[1];
    file.read(40, one, 0, 1);
    one[0] ^= 1;
    file.write(40, one, 0, 1);
    file.force();
  }

  @ParameterizedTest
  @CsvSource({"BASE, 1, true", "BASE, 1, false", "LOG, 2, true", "LOG, 2, false", "LOG, 1, true"})
  void runningCommandHoldsBackItsMetricUntilANewBase(FileKind kind, int fromEnd, boolean isLost)
      throws Exception {
    start(ONE_BASE);
    var name = files(kind).reversed().get(fromEnd - 1);
    backup.stallBases(true);
    if (isLost) {
      backup.files.lose(name);
    } else {
      flipInPlace(name);
    }
    long damaged = backup.now();
    write("a", "4");
    world.run(5 * SECOND);
    assertThat(backup.log)
        .anyMatch(line -> line.startsWith(name) && line.contains("not protected"));
    assertThat(backup.markTime()).isLessThan(damaged + 1_500);

    backup.stallBases(false);
    awaitMark();
    assertThat(lastValues()).isEqualTo("a=4");
  }

  @Test
  void skippedBaseIsReported() throws Exception {
    var newest = files(FileKind.BASE).getLast();
    for (var content : Arrays.asList(flipped(newest, 40), null)) {
      replace(newest, content);
      backup.log.clear();

      assertThat(lastValues()).isEqualTo("a=3");
      assertThat(backup.log).anyMatch(line -> line.startsWith("skipped: " + newest));
    }
  }

  @Test
  void olderBaseInPlaceOfANewerOneIsNamedAndSkipped() throws Exception {
    var bases = files(FileKind.BASE);
    replace(bases.getLast(), intact.get(bases.getFirst()));
    assertIsNamedAndHarmless(bases.getLast());
    assertThat(lastValues()).isEqualTo("a=3");
  }

  @Test
  void generationThatExpiresDuringAVerificationIsNoDamage() throws Exception {
    var catalog = backup.catalog();
    backup.files.lose(files(FileKind.BASE).getFirst());

    var result = Verification.of(backup.ports(), catalog, _ -> true);

    assertThat(result.problems()).isEmpty();
    assertThat(result.intervals()).hasSize(1);
  }

  /// The test changes a value in the log but keeps all checksums and revisions valid, so that only
  /// the hash can reveal the change.
  @Test
  void hashFindsAReplayThatDiffersFromTheNextBase() throws Exception {
    assertThat(Verification.of(backup.ports(), backup.catalog(), each -> each == 1).intervals())
        .extracting(Verification.Interval::compared)
        .containsExactly(3);
    requestBaseAfter("the right value");
    var archive = backup.catalog().archive();
    var image = new TreeMap<>(backup.files.disk().image());
    for (var name : files(FileKind.LOG)) {
      var changed = new WireWriter();
      try (var frames = new Frames(archive, name, 0, requireNonNull(image.get(name)).length())) {
        while (frames.hasNext()) {
          var text = new String(frames.next().toArray(), StandardCharsets.ISO_8859_1);
          var content = text.replace("right", "wrong").getBytes(StandardCharsets.ISO_8859_1);
          changed.raw(Frames.encode(Bytes.of(content), archive.compression()));
        }
      }
      image.put(name, changed.toBytes());
    }
    backup.files.disk().restore(image);

    assertThat(backup.problems())
        .singleElement()
        .asString()
        .contains("the replay of group a reaches a state", "that differs");
  }

  private void requestBaseAfter(String value) throws IOException {
    start(ONE_BASE);
    write("a", value);
    requestBase();
    backup.kill();
  }

  @Test
  void commandClosesDamageOfTheNewestFileWithANewBase() throws Exception {
    var newest = newestLog();
    replace(newest, flipped(newest, 30));
    var damaged = backup.files.disk().durable(newest);

    start(ONE_BASE);
    write("a", "4");

    assertThat(backup.log).anyMatch(line -> line.contains(newest + " is damaged"));
    assertThat(lastValues()).isEqualTo("a=4");
    assertThat(backup.files.disk().durable(newest)).isEqualTo(damaged);
  }
}

package io.quorate.simulation.scenarios.archive;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.archive.format.ArchiveException;
import io.quorate.archive.format.FileKind;
import io.quorate.archive.replay.Extraction;
import io.quorate.archive.replay.Verification;
import io.quorate.archive.write.Archiver;
import io.quorate.base.Bytes;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests that a damaged archive gives no wrong state, names the file, and names a moment that is
/// left.
class DamageTest extends ArchiveScenario {
  private final NavigableMap<Long, String> states = new TreeMap<>();
  private Map<String, Bytes> intact = new TreeMap<>();

  /// Two generations, with several log files each.
  @BeforeEach
  void archive() throws Exception {
    start(new Archiver.Settings(HOUR, 6_000, LIMITS));
    for (var value : List.of("1", "2", "3")) {
      write("a", value);
    }
    backup.kill();
    intact = backup.files.disk().image();
    for (long time : backup.marks()) {
      states.put(time, valuesAt(time));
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

  /// The last moment is restored, or else the error leads to an earlier one.
  private void assertIsNamedAndHarmless(String name) throws IOException {
    assertThat(Verification.of(backup.ports(), backup.catalog()).problems())
        .as(name)
        .isNotEmpty()
        .allMatch(problem -> problem.contains(name));
    try {
      assertThat(valuesAt(Extraction.LATEST)).as(name).isEqualTo("a=3");
    } catch (ArchiveException e) {
      var message = String.valueOf(e.getMessage());
      assertThat(message).contains(name);
      long last = Instant.parse(message.substring(message.lastIndexOf(' ') + 1)).toEpochMilli();
      assertThat(valuesAt(last)).as(message).isEqualTo(states.floorEntry(last).getValue());
    }
  }

  private String newestLog() {
    return files(FileKind.LOG).getLast();
  }

  @Test
  void flippedBitIsFound() throws Exception {
    var newest = newestLog();
    for (var name : intact.keySet()) {
      int length = requireNonNull(intact.get(name)).length();
      for (int offset = 0; offset < length && !name.equals(newest); offset += 1 + length / 7) {
        replace(name, flipped(name, offset));
        assertIsNamedAndHarmless(name);
      }
    }
  }

  /// Nothing can tell that the newest file is missing.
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
    var marks = backup.marks();
    for (int length = 0; length < content.length(); length++) {
      replace(newest, content.slice(0, length));
      assertThat(backup.catalog().problems()).isEmpty();
    }
    assertThat(backup.marks()).isEqualTo(marks.subList(0, marks.size() - 1));

    start(ONE_BASE);
    write("a", "4");
    assertThat(valuesAt(Extraction.LATEST)).isEqualTo("a=4");
    assertThat(Verification.of(backup.ports(), backup.catalog()).problems()).isEmpty();
  }

  @Test
  void commandClosesDamageOfTheNewestFileWithANewBase() throws Exception {
    var newest = newestLog();
    replace(newest, flipped(newest, 30));
    var damaged = backup.files.disk().durable(newest);

    start(ONE_BASE);
    write("a", "4");

    assertThat(backup.log).anyMatch(line -> line.contains(newest + " is damaged"));
    assertThat(valuesAt(Extraction.LATEST)).isEqualTo("a=4");
    assertThat(backup.files.disk().durable(newest)).isEqualTo(damaged);
  }
}

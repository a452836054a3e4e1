package io.quorate.simulation.scenarios.archive;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.archive.format.FileKind;
import io.quorate.archive.write.Archiver;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that steps of the backup host's clock lose no moment, and select no wrong one.
class ClockTest extends ArchiveScenario {
  private static final long MONTH = 720 * HOUR;

  private void step(long millis, boolean whileStopped, Archiver.Settings settings) {
    if (whileStopped) {
      backup.kill();
    }
    backup.stepClock(millis);
    if (whileStopped) {
      start(settings);
    }
    world.run(SECOND);
  }

  @Test
  void momentAfterACorrectedStepIsFoundByItsTime() throws Exception {
    start(ONE_BASE);
    long early = write("a", "early");
    step(MONTH, false, ONE_BASE);
    step(-MONTH, false, ONE_BASE);
    long late = write("a", "late");
    write("a", "ruined");

    assertThat(valuesAt(early)).isEqualTo("a=early");
    assertThat(valuesAt(late)).isEqualTo("a=late");
    assertThat(backup.catalog().steps()).hasSize(2);
    assertThat(backup.status().clockSteps()).isEqualTo(2);
    assertThat(backup.markTime()).isBetween(backup.now() - 11_000, backup.now());
    assertThat(backup.log).anyMatch(line -> line.contains("has stepped ahead by 2592000 s"));
  }

  /// If the clock was behind and then stepped forward, the restore points before the step may
  /// contain writes from after the requested time.
  @Test
  void timeThatTheClockHasSkippedIsRefused() {
    start(ONE_BASE);
    long skipped = write("a", "1") + HOUR / 2;
    step(HOUR, false, ONE_BASE);

    assertThatThrownBy(() -> valuesAt(skipped)).hasMessageContaining("has stepped from");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void repeatedTimeListsBothMoments(boolean whileStopped) throws Exception {
    start(ONE_BASE);
    long first = write("a", "first");
    step(-10_000, whileStopped, ONE_BASE);
    write("a", "second");
    world.run(10 * SECOND);

    assertThat(valuesOfChoices(() -> valuesAt(first))).containsExactly("a=first", "a=second");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void stepAheadExpiresNothingAndCausesNoBase(boolean whileStopped) throws Exception {
    var settings = new Archiver.Settings(HOUR, HOUR, LIMITS);
    start(settings);
    write("a", "1");
    requestBase();

    step(MONTH, whileStopped, settings);
    write("a", "2");

    assertThat(files(FileKind.BASE)).hasSize(2);
    assertThat(backup.catalog().generations().getFirst().number()).isOne();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void stepBackStopsNeitherBasesNorTheRetention(boolean whileStopped) throws Exception {
    var settings = new Archiver.Settings(6_000, 3_000, LIMITS);
    start(settings);
    step(-MONTH, whileStopped, settings);
    world.run(15 * SECOND);

    assertThat(backup.catalog().generations())
        .hasSizeBetween(2, 4)
        .allMatch(each -> each.from() < backup.now());
  }
}

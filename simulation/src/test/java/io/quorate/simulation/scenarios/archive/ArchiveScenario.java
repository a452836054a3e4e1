package io.quorate.simulation.scenarios.archive;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.archive.format.ArchiveException;
import io.quorate.archive.format.FileKind;
import io.quorate.archive.format.MomentId;
import io.quorate.archive.replay.Extraction;
import io.quorate.archive.write.Archiver;
import io.quorate.simulation.scenarios.fixtures.TransactionScenario;
import io.quorate.simulation.workloads.archive.SimulatedBackup;
import io.quorate.simulation.world.Draw;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/// Three groups, and a continuous backup of them.
abstract class ArchiveScenario extends TransactionScenario {
  static final long HOUR = 3_600_000;
  static final Archiver.Limits LIMITS = new Archiver.Limits(100, 1_000, 1 << 20, 1 << 30);
  static final Archiver.Settings ONE_BASE = new Archiver.Settings(HOUR, HOUR, LIMITS);

  private static final Pattern MOMENT = Pattern.compile("--moment (\\S+)");

  final SimulatedBackup backup = new SimulatedBackup(world, scenario.caller(), new Draw(1));

  void start(Archiver.Settings settings) {
    backup.start(settings);
    awaitMark();
  }

  /// Waits until the archive has everything that is acknowledged by now.
  void awaitMark() {
    long written = backup.now() + 200; // a follower hears of a decision with the next heartbeat
    assertThat(world.runUntil(() -> backup.markTime() > written, SECOND / 10, 60 * SECOND))
        .as("a mark, after %s", backup.log)
        .isTrue();
  }

  /// Writes a key, and gives a time at which the archive has it.
  long write(String group, String value) {
    done(put(0, group, "k", value));
    world.run(SECOND);
    long time = backup.now();
    world.run(2 * SECOND);
    return time;
  }

  /// The values of each group at a time, such as `a=1 b=2`. It leaves out empty groups.
  String valuesAt(long time) throws IOException {
    try (var extraction = backup.extract(time)) {
      return values(extraction);
    }
  }

  String valuesAt(MomentId id) throws IOException {
    try (var extraction = backup.extract(id)) {
      return values(extraction);
    }
  }

  String lastValues() throws IOException {
    return valuesAt(backup.latest());
  }

  /// Runs an action that must fail, and returns the values at each restore point that its error
  /// message offers.
  List<String> valuesOfChoices(ThrowingCallable action) throws IOException {
    var failure = catchThrowableOfType(ArchiveException.class, action);
    assertThat(failure).as("the error").isNotNull();
    var values = new ArrayList<String>();
    for (var id : MOMENT.matcher(String.valueOf(failure.getMessage())).results().toList()) {
      values.add(valuesAt(MomentId.parse(id.group(1)).orElseThrow()));
    }
    return values;
  }

  /// Asks for a base as `quorate backup base` does, and waits for it.
  void requestBase() throws IOException {
    int before = backup.catalog().generations().size();
    backup.files.touch(backup.catalog().archive().name(FileKind.WANTED, 0));
    world.run(2 * SECOND);
    assertThat(backup.catalog().generations()).hasSize(before + 1);
  }

  static String values(Extraction extraction) throws IOException {
    var values = new StringJoiner(" ");
    SimulatedBackup.restore(extraction, 0)
        .forEach((group, found) ->
            found
                .getKvsList()
                .forEach(kv -> values.add(group + "=" + kv.getValue().toStringUtf8())));
    return values.toString();
  }

  /// Writes so much that the journals drop their older files.
  void fillJournals() {
    for (int i = 0; i < 60; i++) {
      done(put(0, "b", "k", "x".repeat(8_000)));
      world.run(SECOND / 20);
    }
  }

  List<String> files(FileKind kind) throws IOException {
    var archive = backup.catalog().archive();
    var numbers = archive.among(backup.files.list(), kind).keySet();
    return numbers.stream().map(number -> archive.name(kind, number)).toList();
  }
}

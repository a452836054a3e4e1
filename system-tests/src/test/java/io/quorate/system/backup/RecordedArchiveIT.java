package io.quorate.system.backup;

import static io.quorate.system.backup.RunningBackup.command;
import static io.quorate.system.backup.RunningBackup.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Cluster;
import io.quorate.system.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Reads the first recorded archive of format 1. `ReleasedDataIT` has the archive of each release.
@Tag(Suite.DATA)
class RecordedArchiveIT {
  private static final Path RECORDED = Path.of("src/test/resources/archives/format-1");

  @TempDir Path home = Path.of("");

  private Path copy() throws IOException {
    var copy = Files.createDirectory(home.resolve("copy"));
    try (var files = Files.list(RECORDED)) {
      for (var file : files.toList()) {
        Files.copy(file, copy.resolve(file.getFileName()));
      }
    }
    return copy;
  }

  @Test
  @Tag(Suite.DOOR)
  void lastMomentIsRestored() throws Exception {
    assertThat(json("verify", RECORDED).getAsJsonArray("generations")).hasSizeGreaterThan(1);
    command("extract", RECORDED, home.resolve("last")).success();
    try (var cluster = Cluster.of(1, "recorded-archive")) {
      cluster.restore(1, home.resolve("last")).success();
      RecordedArchive.checkLastMoment(cluster.startAll().endpoint(1));
    }
  }

  @Test
  void earlierMomentsAreFound() throws Exception {
    assertThat(command("changes", RECORDED, "order/", "--prefix", "--group=orders").success())
        .containsPattern("--group orders --moment \\S+:2r3,");
    assertThat(
            json(
                    "extract",
                    RECORDED,
                    home.resolve("one"),
                    "--group=orders",
                    "--revision=3",
                    "--bump-revision=0")
                .toString())
        .contains("\"revision\":3,\"newRevision\":3,");
  }

  @Test
  void damagedFileIsNamedWithTheLastMoment() throws Exception {
    var copy = copy();
    var first = copy.resolve("0000000002.log");
    var bytes = Files.readAllBytes(first);
    bytes[bytes.length / 2] ^= 1;
    Files.write(first, bytes);
    var firstMoment =
        json("list", RECORDED)
            .getAsJsonArray("generations")
            .get(0)
            .getAsJsonObject()
            .get("firstMoment")
            .getAsString();

    var verified = command("verify", copy);
    var listed = command("list", copy);
    var changes = command("changes", copy, "color");
    var extracted =
        command(
            "extract",
            copy,
            home.resolve("out"),
            "--moment=" + firstMoment.replace(":1.1.0", ":1.3.0"));

    assertThat(List.of(verified.exit(), listed.exit(), changes.exit(), extracted.exit()))
        .containsOnly(1);
    assertThat(verified.out()).contains("0000000002.log is damaged");
    assertThat(List.of(listed.err(), changes.err(), extracted.err()))
        .allMatch(each -> each.contains("0000000002.log is damaged"));
    assertThat(home).isDirectoryNotContaining(each -> !each.equals(copy));
    command(
            "extract",
            copy,
            home.resolve("out"),
            "--moment=" + extracted.err().replaceFirst("(?s).*--moment ", "").strip())
        .success();
  }

  @Test
  void damagedEndOfAnotherArchiveIsReportedBecauseTokensMayRepeat() throws Exception {
    var copy = copy();
    Files.writeString(copy.resolve("1-abcdef-0000000001.base"), "not a base");

    var extracted = command("extract", copy, home.resolve("out"), "--cluster=5de5");

    assertThat(extracted.err()).contains("fencing tokens may repeat");
    assertThat(extracted.exit()).isEqualTo(3);
  }

  @Test
  void searchOutsideTheArchiveFails() throws Exception {
    var changes = command("changes", RECORDED, "color", "--since=2999-01-01");

    assertThat(changes.err()).contains("no moment in that time");
    assertThat(changes.exit()).isOne();
  }

  @Test
  void olderBaseReplacesADamagedOneWithItsOwnExitCode() throws Exception {
    var copy = copy();
    var newest = copy.resolve("0000000004.base");
    var bytes = Files.readAllBytes(newest);
    bytes[40] ^= 1;
    Files.write(newest, bytes);

    var extracted = command("extract", copy, home.resolve("out"));

    assertThat(extracted.err()).contains("0000000004.base is damaged");
    assertThat(extracted.exit()).isEqualTo(3);
    assertThat(home.resolve("out")).isNotEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --at=yesterday            | 2 | --at must be a time
          --at=2001-01-01 10:00     | 1 | It begins at
          --at=2999-01-01T00:00Z    | 1 | which can be restored is --at
          --moment=14:05            | 2 | A time belongs in --at
          --moment=1-abcdef:1.1.0   | 1 | belongs to the archive 1-abcdef
          --cluster=xyz             | 2 | no archive of cluster xyz
          --group=typo              | 1 | no group typo
          --revision=999            | 1 | does not have revision 999
          --bump-revision=-1        | 2 | --bump-revision must be
          --work-dir=/no/such/place | 2 | See --work-dir
          """)
  void wrongOptionLeavesNothing(String option, int exit, String advice) throws Exception {
    var ran = command("extract", RECORDED, home.resolve("out"), option);

    assertThat(ran.err()).contains(advice);
    assertThat(ran.exit()).isEqualTo(exit);
    assertThat(home).isEmptyDirectory();
  }
}

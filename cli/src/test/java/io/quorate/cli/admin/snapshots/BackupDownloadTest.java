package io.quorate.cli.admin.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.output.Output;
import io.quorate.client.Snapshot;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a failed save of all groups leaves behind.
class BackupDownloadTest {
  @TempDir Path folder;

  private static void failInTheFirstGroup(Path directory) throws IOException {
    try (var backup = new BackupDownload(directory, new Output())) {
      backup.begin("default").take(new byte[10], 10);
    }
  }

  @Test
  void onlyADirectoryThatTheSaveHasCreatedIsDeleted() throws IOException {
    failInTheFirstGroup(folder.resolve("new"));
    assertThat(folder).isEmptyDirectory();
    failInTheFirstGroup(folder);
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void directoryWithASnapshotStaysUsableThroughFurtherFailures() throws IOException {
    var directory = folder.resolve("new");
    try (var backup = new BackupDownload(directory, new Output())) {
      backup.begin("default").take(new byte[10], 0);
      backup.end("default", new Snapshot(10, "", ""));
    }
    failInTheFirstGroup(directory);
    assertThat(directory.toFile().list())
        .containsExactlyInAnyOrder("default.db", "groups.txt.part");
  }
}

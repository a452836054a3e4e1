package io.quorate.server.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScratchDirectoryTest {
  @Test
  void onlyAbandonedDirectoriesAreDeleted(@TempDir Path parent) throws Exception {
    var abandoned = Files.createDirectories(parent.resolve("work-1/content/store"));
    var locked = Files.createDirectories(parent.resolve("work-2/content"));
    var ofTheUser = Files.createDirectories(parent.resolve("work-notes"));
    var target = Files.createDirectories(parent.resolve("other/content"));
    Files.createSymbolicLink(parent.resolve("work-link"), parent.resolve("other"));
    Path own;
    try (var _ = DirectoryLock.take(parent.resolve("work-2"));
        var first = new ScratchDirectory(parent, "work-");
        var _ = new ScratchDirectory(parent, "work-")) {
      own = first.content();
      assertThat(own).exists();
    }
    assertThat(abandoned).doesNotExist();
    assertThat(own.getParent()).doesNotExist();
    assertThat(locked).exists();
    assertThat(ofTheUser).isEmptyDirectory();
    assertThat(target).exists();
  }
}

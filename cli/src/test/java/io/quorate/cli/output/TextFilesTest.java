package io.quorate.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TextFilesTest {
  @TempDir Path directory;

  @Test
  void readerOfTheOldFileSeesItWhole() throws IOException {
    var file = directory.resolve("page.html");
    TextFiles.write(file, "first");
    try (var reader = Files.newInputStream(file)) {
      TextFiles.write(file, "2nd");
      assertThat(reader).hasContent("first");
    }
    assertThat(file).hasContent("2nd");
    assertThat(directory.toFile().list()).containsExactly("page.html");
  }

  @Test
  void linkStaysALink() throws IOException {
    var file = Files.writeString(directory.resolve("page.html"), "first");
    var link = Files.createSymbolicLink(directory.resolve("link"), file);
    TextFiles.write(link, "second");
    assertThat(link).isSymbolicLink();
    assertThat(file).hasContent("second");
  }
}

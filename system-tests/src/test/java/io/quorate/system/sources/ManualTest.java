package io.quorate.system.sources;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Releases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that readers can find the pages of the manual.
class ManualTest {
  private static final Path DOCS = Path.of("..", "docs");

  @ParameterizedTest
  @ValueSource(strings = {"guides", "operations", "reference", "internals"})
  void indexLinksEachPage(String folder) throws IOException {
    var index = Files.readString(DOCS.resolve("README.md"));

    assertThat(Markdown.pages(DOCS.resolve(folder)))
        .isNotEmpty()
        .allSatisfy(page -> assertThat(index).contains("(" + DOCS.relativize(page) + ")"));
  }

  /// Each release in `compat/released/list` must have recorded data.
  @Test
  void eachReleaseIsRecorded() throws Exception {
    try (var recorded = Files.list(Releases.DATA)) {
      assertThat(recorded.map(each -> each.getFileName().toString()))
          .containsExactlyInAnyOrderElementsOf(Releases.COMMITS.keySet());
    }
  }
}

package io.quorate.system.sources;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Built;
import io.quorate.system.Releases;
import io.quorate.system.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that readers can find the pages of the manual.
@Tag(Suite.SOURCES)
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

  /// Messages, alerts and charts of released versions name these pages and sections.
  @ParameterizedTest
  @CsvSource({
    "operations.md, When something fails",
    "operations.md, A full disk",
    "operations.md, A group without a quorum",
    "operations.md, A lost quorum",
    "operations.md, --force-new-cluster",
    "reliability.md, Corruption check",
    "move-from-etcd.md, guides/move-from-etcd.md",
    "zookeeper.md, guides/zookeeper.md",
    "tls.md, operations/tls.md",
    "kubernetes.md, operations/kubernetes.md",
    "packaging.md, operations/packaging.md"
  })
  void releasedReferencesStillLeadToTheirSubject(String page, String subject) {
    assertThat(DOCS.resolve(page)).content().contains(subject);
  }

  /// Each release of the list has its data, and the manual names its commit.
  @Test
  void eachReleaseIsRecorded() throws Exception {
    try (var recorded = Files.list(Releases.DATA)) {
      assertThat(recorded.map(each -> each.getFileName().toString()))
          .containsExactlyInAnyOrderElementsOf(Releases.COMMITS.keySet());
    }
    var manual = Files.readString(Built.ROOT.resolve("docs/reliability.md"));
    Releases.COMMITS.forEach((version, commit) ->
        assertThat(manual).contains("| %s (commit `%s`) |".formatted(version, commit)));
  }
}

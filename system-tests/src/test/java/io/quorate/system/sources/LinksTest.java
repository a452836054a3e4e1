package io.quorate.system.sources;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks the relative links and anchors of all Markdown pages.
class LinksTest {
  private static final Path ROOT = Path.of("..");

  @Test
  void linksHaveTargets() throws IOException {
    assertThat(Markdown.pages(ROOT)).hasSizeGreaterThan(30);
    assertThat(Markdown.deadLinks(ROOT)).isEmpty();
  }

  @Test
  void deadLinksAreFound(@TempDir Path folder) throws IOException {
    Files.writeString(
        folder.resolve("a.md"),
        """
        # etcd's `flags`

        [good](#etcds-flags), [good](a.md), [outside](https://example.org/b.md#c)
        [no file](b.md), [no heading](a.md#comment)

        ```sh
        # comment
        [code](c.md)
        ```
        """);
    assertThat(Markdown.deadLinks(folder)).containsExactly("a.md: b.md", "a.md: a.md#comment");
  }
}

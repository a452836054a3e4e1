package io.quorate.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;

/// A page of the manual, whose commands the tests run.
public enum Page {
  CONTINUOUS_BACKUP("docs/operations/continuous-backup.md"),
  ERASURE("docs/operations/data-at-rest.md"),
  SECURITY("docs/operations/security.md"),
  KUBERNETES("docs/operations/kubernetes.md"),
  PYTHON_AND_GO("docs/guides/python-and-go.md"),
  SYSTEMD("docs/operations/systemd.md");

  private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

  private final String path;

  Page(String path) {
    this.path = path;
  }

  /// The one block of commands that contains a text.
  public String block(String text) throws IOException {
    var blocks =
        BLOCK
            .matcher(Files.readString(Built.ROOT.resolve(path)))
            .results()
            .map(block -> block.group(1))
            .filter(block -> block.contains(text))
            .toList();
    assertThat(blocks).as("blocks of %s with \"%s\"", path, text).hasSize(1);
    return blocks.getFirst();
  }
}

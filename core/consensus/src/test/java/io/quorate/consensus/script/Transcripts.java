package io.quorate.consensus.script;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Plays the transcripts of a protocol. A transcript lists commands, and below each command exactly
/// what the members must do. `-Dtranscripts.rewrite=true` updates the files; review the changes.
public final class Transcripts {
  private final Path directory;
  private final Dialect dialect;

  /// @param dialect the protocol; its name is the name of the folder
  public Transcripts(Dialect dialect) {
    this.directory =
        root()
            .resolve("core/consensus/src/test/resources/io/quorate/consensus")
            .resolve(dialect.protocol().name());
    this.dialect = dialect;
  }

  /// The root of the project. The tests of mutants run these transcripts from another module.
  private static Path root() {
    var folder = Path.of("").toAbsolutePath();
    while (!Files.exists(folder.resolve(".mvn"))) {
      folder = requireNonNull(folder.getParent(), "the root of the project");
    }
    return folder;
  }

  public List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(".txt"))
          .sorted()
          .toList();
    }
  }

  public void check(String name) throws IOException {
    var file = directory.resolve(name);
    var expected = Files.readString(file);
    var played = play(expected);
    if (Boolean.getBoolean("transcripts.rewrite")) {
      Files.writeString(file, played);
    } else {
      assertThat(played).isEqualTo(expected);
    }
  }

  private String play(String transcript) {
    var scene = new Scene(dialect);
    var played = new StringBuilder();
    transcript
        .lines()
        .forEach(line -> {
          if (line.startsWith("> ")) {
            played.append(line).append('\n').append(scene.run(line.substring(2)));
          } else if (!line.startsWith("  ")) {
            played.append(line).append('\n');
          }
        });
    return played.toString();
  }
}

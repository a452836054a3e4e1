package io.quorate.system.sources;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.config.Version;
import io.quorate.system.Built;
import io.quorate.system.Cluster;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs `.build/set-version` on a copy of the files that name the version.
class SetVersionTest {
  private static final String VERSION = Pattern.quote(Version.QUORATE);

  /// The version after a space or a quote is a part of a sentence, or of the table of feature
  /// levels. It means the release, and stays.
  private static final String IN_A_SENTENCE =
      ".*(?<![vV]ersion:|QUORATE =)[ (]\"?" + VERSION + ".*";

  @TempDir Path copy;

  private String shell(Path directory, String command) throws Exception {
    return Cluster.run(new ProcessBuilder("sh", "-c", command).directory(directory.toFile()))
        .success();
  }

  @Test
  void onlySentencesKeepTheOldVersion() throws Exception {
    var search =
        "grep -rIF %s --exclude='go.*' --exclude='package-lock.json'".formatted(Version.QUORATE)
            + " --exclude-dir=.git --exclude-dir=target --exclude-dir=node_modules";
    shell(
        Built.ROOT,
        search
            + " -l . | xargs cp --parents -t '%s' .build/set-version compat/released/list"
                .formatted(copy));
    var sentences = shell(copy, search + " .").lines().filter(line -> line.matches(IN_A_SENTENCE));
    var expected = sentences.toList();

    shell(copy, "! .build/set-version 0.1.0 && ! .build/set-version '1.2.3\\c'");
    shell(copy, ".build/set-version 9.8.7");

    assertThat(expected).anyMatch(line -> line.startsWith("./CHANGELOG.md"));
    assertThat(shell(copy, search + " .").lines()).containsExactlyInAnyOrderElementsOf(expected);
    assertThat(shell(copy, "grep -rlF 9.8.7 ."))
        .contains("./pom.xml", "Version.java", "Chart.yaml", "bin/quorate", "java-client.md");
  }
}

package io.quorate.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/// The released versions, from `compat/released/list`.
public final class Releases {
  /// The commit of each version, oldest first.
  public static final SequencedMap<String, String> COMMITS = read();

  /// The directory that has a subdirectory for each version, with the files that
  /// `compat/released/write` has recorded.
  public static final Path DATA = Path.of("src/test/resources/released").toAbsolutePath();

  private Releases() {}

  private static SequencedMap<String, String> read() {
    var commits = new LinkedHashMap<String, String>();
    try (var lines = Files.lines(Built.ROOT.resolve("compat/released/list"))) {
      lines
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .map(line -> line.split(" +", 2))
          .forEach(fields -> commits.put(fields[0], fields[1]));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Collections.unmodifiableSequencedMap(commits);
  }

  public static String last() {
    return COMMITS.lastEntry().getKey();
  }

  /// Returns the given version and all later releases.
  public static List<String> since(String version) {
    assertThat(COMMITS).containsKey(version);
    return COMMITS.keySet().stream().dropWhile(each -> !each.equals(version)).toList();
  }

  public static Path data(String version) {
    return DATA.resolve(version);
  }

  /// The release that has written a file in [#DATA].
  public static String versionOf(Path recording) {
    return recording.getParent().getFileName().toString();
  }

  /// Returns the root of a built checkout. The first call for a version takes minutes. Only the
  /// [last][#last] release runs beside this build; tests of older ones use their [#data].
  public static Path build(String version) throws IOException, InterruptedException {
    var script = Built.ROOT.resolve("compat/released/build").toString();
    return Path.of(
        Cluster.run(new ProcessBuilder(script, version), Programs.INSTALL_TIME).success());
  }
}

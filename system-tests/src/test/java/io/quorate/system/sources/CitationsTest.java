package io.quorate.system.sources;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks that every id cited in the sources is explained in `docs`.
class CitationsTest {
  private static final Path ROOT = Path.of("..");
  private static final Path LIST = ROOT.resolve("docs/internals/etcd-behaviour.md");
  private static final Set<String> TEXT = Set.of("java", "js", "md", "proto", "sh", "txt", "yml");

  private static final Path TESTING = ROOT.resolve("docs/internals/testing.md");

  private static final Pattern ENTRY = Pattern.compile("(?m)^\\| etcd-(\\w+) \\|");

  /// One or more facts with the same prefix. Ids of `docs/internals/testing.md`, such as `L7`, may
  /// follow, except after a fact about locks.
  private static final Pattern CITATION =
      Pattern.compile(
          "\\betcd-(L\\d+(?:(?:, | to )L\\d+)*|[ACFGHJMP]?\\d+(?:(?:, | to"
              + " )[ACFGHJMP]?\\d+)*)\\b(?![.]\\d)");

  /// The first cell of a row of invariants.
  private static final Pattern LISTED_INVARIANTS =
      Pattern.compile("(?m)^\\| ([CPRZ]\\d+(?:, [CPRZ]\\d+)*) \\|");

  private static final Pattern CITED_INVARIANT = Pattern.compile("\\b([CPRZ]\\d{1,2})\\b");

  private static final Pattern OF_SIMULATED_MODULES =
      Pattern.compile(".*/(consensus|replica|node|simulation)/src/main/.*\\.java");

  private static final Pattern LINE_BREAK = Pattern.compile("\\s*\n\\s*(?:///?|#)?\\s*");

  @Test
  void citationsMatchTheLists() throws IOException {
    var cited = new TreeMap<String, Path>();
    for (var file : texts()) {
      var text = LINE_BREAK.matcher(Files.readString(file)).replaceAll(" ");
      CITATION
          .matcher(text)
          .results()
          .flatMap(match -> Stream.of(match.group(1).split(", ", -1)))
          .flatMap(CitationsTest::range)
          .forEach(id -> cited.putIfAbsent(id, file));
    }
    var listed = new TreeSet<String>();
    ENTRY.matcher(Files.readString(LIST)).results().forEach(entry -> listed.add(entry.group(1)));

    var unlisted = new TreeMap<>(cited);
    unlisted.keySet().removeAll(listed);
    assertThat(unlisted).as("cited, but missing in %s", LIST).isEmpty();
    listed.removeAll(cited.keySet());
    assertThat(listed).as("listed in %s, but cited nowhere: remove them", LIST).isEmpty();
  }

  @Test
  void citedInvariantsAreListed() throws IOException {
    var listed = new TreeSet<String>();
    for (var row : LISTED_INVARIANTS.matcher(Files.readString(TESTING)).results().toList()) {
      listed.addAll(List.of(row.group(1).split(", ", -1)));
    }
    assertThat(listed).as("invariants of %s", TESTING).hasSizeGreaterThan(50);
    var unlisted = new TreeMap<String, Path>();
    for (var file : texts()) {
      boolean isDocumentation = file.startsWith(ROOT.resolve("docs/protocols"));
      if (isDocumentation || OF_SIMULATED_MODULES.matcher(file.toString()).matches()) {
        var text = CITATION.matcher(Files.readString(file)).replaceAll("");
        CITED_INVARIANT
            .matcher(text)
            .results()
            .map(cited -> cited.group(1))
            .filter(id -> !listed.contains(id))
            .forEach(id -> unlisted.putIfAbsent(id, file));
      }
    }
    assertThat(unlisted).as("cited, but missing in %s", TESTING).isEmpty();
  }

  /// The ids of `M10 to M12`, or a single one.
  private static Stream<String> range(String ids) {
    var ends = ids.split(" to ", -1);
    var letter = ends[0].replaceAll("\\d", "");
    return IntStream.rangeClosed(number(ends[0]), number(ends[ends.length - 1]))
        .mapToObj(number -> letter + number);
  }

  private static int number(String id) {
    return Integer.parseInt(id.replaceAll("\\D", ""));
  }

  private static List<Path> texts() throws IOException {
    var texts = new ArrayList<Path>();
    Files.walkFileTree(
        ROOT,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            var name = folder.getFileName().toString();
            boolean isSource =
                folder.equals(ROOT)
                    || !(name.startsWith(".") || Set.of("target", "node_modules").contains(name));
            return isSource ? FileVisitResult.CONTINUE : FileVisitResult.SKIP_SUBTREE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            var name = file.getFileName().toString();
            if (TEXT.contains(name.substring(name.lastIndexOf('.') + 1)) && !file.equals(LIST)) {
              texts.add(file);
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return texts;
  }
}

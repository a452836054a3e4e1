package io.quorate.system.sources;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Built;
import io.quorate.system.Programs;
import io.quorate.system.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that some command runs each test with all its variants.
@Tag(Suite.SOURCES)
class TagsTest {
  /// The tags that have a part of their own in `.ci/full` or `.ci/release`.
  private static final List<String> PARTS =
      List.of(
          "sweeps",
          "mutants",
          Suite.MANUAL,
          Suite.FAULTS,
          Suite.UPGRADE,
          Suite.JUDGE,
          Suite.SOAK,
          Programs.TAG,
          Suite.ZOOKEEPER,
          Suite.DEPLOYMENT);

  private static final List<String> OF_THE_SIMULATOR = List.of("sweeps", "mutants");

  private static final Pattern TAG = Pattern.compile("(?m)^ *@Tag\\((.*)\\)");
  private static final Pattern TAG_AROUND_TESTS =
      Pattern.compile("@(Before|After)\\w+\\s+@Tag|@Tag\\(.*\\)\\s+@(Before|After)");
  private static final Pattern VARIES =
      Pattern.compile("(Suite|Variants)\\.(isFull|PROTOCOLS|protocols)\\b");
  private static final Pattern READS_PAGES = Pattern.compile("\\.md\"|Markdown\\.pages");

  private static final Map<Path, String> SOURCES = new TreeMap<>();

  @BeforeAll
  static void read() throws IOException {
    for (var file : Sources.matching(Built.ROOT, ".*/src/test/java/.*(Test|IT|Suite)\\.java")) {
      SOURCES.put(Built.ROOT.relativize(file), Files.readString(file));
    }
    assertThat(SOURCES).hasSizeGreaterThan(300);
  }

  /// A constant of `Suite` has the name of its tag.
  private static List<String> tagsOf(String source) {
    return TAG.matcher(source)
        .results()
        .map(tag -> tag.group(1).replace("Programs.TAG", Programs.TAG))
        .map(tag -> tag.replace("Variants.TAG", Suite.VARIANTS))
        .map(tag -> tag.replaceAll("Suite\\.|\"", "").toLowerCase(Locale.ROOT))
        .toList();
  }

  /// JUnit ignores a tag there, so its part would silently lack the test.
  @Test
  void noTagIsAtAMethodThatRunsAroundTests() {
    SOURCES.forEach((file, source) ->
        assertThat(TAG_AROUND_TESTS.matcher(source).find()).as("%s", file).isFalse());
  }

  /// A part runs either unit tests or system tests, and some only those of a few modules. It would
  /// not find other tests with its tag. `.ci/inputs` does not follow a tag to the subclasses.
  @Test
  void eachTagIsAtATestThatItsPartFinds() {
    SOURCES.forEach((file, source) -> {
      var name = file.toString();
      var allowed = new ArrayList<>(List.of(Suite.VARIANTS));
      if (name.endsWith("IT.java")) {
        allowed.addAll(PARTS);
        allowed.removeAll(OF_THE_SIMULATOR);
        allowed.addAll(List.of(Suite.SMOKE, Suite.DOOR, Suite.LINT, Suite.TIMING));
        allowed.addAll(List.of(Suite.DATA, Suite.SAFETY));
      } else {
        allowed.add("slow");
      }
      if (name.matches("simulation/.*Test.java") && tagsOf(source).contains("slow")) {
        allowed.addAll(OF_THE_SIMULATOR);
      }
      if (name.matches("(bench|core|server|cli|system-tests)/.*Test.java")) {
        allowed.add(Suite.SOURCES);
      }
      assertThat(tagsOf(source)).as("%s", file).isSubsetOf(allowed);
    });
  }

  @Test
  void fullRunSelectsEachTestThatHasVariants() {
    var selected = new ArrayList<>(PARTS);
    selected.addAll(List.of(Suite.VARIANTS, Suite.DATA, Suite.SAFETY));
    SOURCES.forEach((file, source) -> {
      if (VARIES.matcher(source).find()) {
        assertThat(tagsOf(source)).as("%s", file).containsAnyElementsOf(selected);
      }
    });
  }

  /// Otherwise `.ci/inputs` would keep the result of the test's part after an edit of the page.
  @Test
  void eachTestThatReadsPagesSaysSo() {
    SOURCES.forEach((file, source) -> {
      if (READS_PAGES.matcher(source).find()) {
        assertThat(tagsOf(source))
            .as("%s", file)
            .containsAnyOf(Suite.SOURCES, Suite.MANUAL, Programs.TAG, Suite.DEPLOYMENT);
      }
    });
  }

  @Test
  void fullRunHasEachPart() throws IOException {
    assertThat(Files.readString(Built.ROOT.resolve(".ci/parts")))
        .contains("tagged='%s'".formatted(String.join(" ", PARTS)));
  }
}

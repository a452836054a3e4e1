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
import org.junit.jupiter.api.Test;

/// Checks that some command runs each test with all its variants.
class TagsTest {
  /// The tags that have a part of their own in `.ci/full`.
  private static final List<String> PARTS =
      List.of(
          "sweeps",
          "mutants",
          Suite.FAULTS,
          Suite.UPGRADE,
          Suite.JUDGE,
          Suite.SOAK,
          Programs.TAG,
          Suite.ZOOKEEPER);

  private static final Pattern TAG = Pattern.compile("(?m)^ *@Tag\\((.*)\\)");
  private static final Pattern VARIES =
      Pattern.compile("(Suite|Variants)\\.(isFull|PROTOCOLS|protocols)\\b");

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

  @Test
  void eachTagIsKnown() {
    var known = new ArrayList<>(PARTS);
    known.addAll(List.of(Suite.SMOKE, "slow", Suite.FULL, Suite.VARIANTS, Suite.TIMING));
    SOURCES.forEach((file, source) -> assertThat(tagsOf(source)).as("%s", file).isSubsetOf(known));
  }

  @Test
  void fullRunSelectsEachTestThatHasVariants() {
    var selected = new ArrayList<>(PARTS);
    selected.add(Suite.VARIANTS);
    SOURCES.forEach((file, source) -> {
      if (VARIES.matcher(source).find()) {
        assertThat(tagsOf(source)).as("%s", file).containsAnyElementsOf(selected);
      }
    });
  }

  @Test
  void fullRunHasEachPart() throws IOException {
    assertThat(Files.readString(Built.ROOT.resolve(".ci/parts")))
        .contains("tagged='%s'".formatted(String.join(" ", PARTS)));
  }
}

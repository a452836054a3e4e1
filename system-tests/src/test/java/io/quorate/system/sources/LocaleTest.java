package io.quorate.system.sources;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Checks that no module formats numbers by the machine's locale, as `%d` and `%f` do. Error Prone
/// does the same for charsets and for changes of case.
class LocaleTest {
  private static final Path ROOT = Path.of("..");
  private static final Pattern MODULE = Pattern.compile("<module>(.*)</module>");
  private static final Pattern STATEMENT_END = Pattern.compile("[;{]\n");
  private static final Pattern NUMBER = Pattern.compile("%[-#+,($.\\d]*[dfeEgG]");
  private static final Pattern WITHOUT_LOCALE =
      Pattern.compile("\\.formatted\\(|(\\.printf|String\\.format)\\((?!\\s*Locale\\.ROOT)");

  /// Matches a format string that is in a variable, and so may contain any conversion.
  private static final Pattern UNKNOWN_FORMAT =
      Pattern.compile("\\w\\s*\\.formatted\\(|(\\.printf|String\\.format)\\(\\s*\\w+,");

  private static boolean usesTheLocale(String statement) {
    return UNKNOWN_FORMAT.matcher(statement).find()
        || (NUMBER.matcher(statement).find() && WITHOUT_LOCALE.matcher(statement).find());
  }

  @Test
  void usesOfTheLocaleAreDetected() {
    assertThat(List.of("\"n%d\".formatted(1)", "out.printf(\"%,.1f\", x)", "line.formatted(1)"))
        .allMatch(LocaleTest::usesTheLocale);
    assertThat(List.of("\"n%s\".formatted(1)", "String.format(Locale.ROOT, \"%d\", 1)"))
        .noneMatch(LocaleTest::usesTheLocale);
  }

  @Test
  void noModuleFormatsByTheLocale() throws IOException {
    var sources = new ArrayList<Path>();
    for (var module :
        MODULE.matcher(Files.readString(ROOT.resolve("pom.xml"))).results().toList()) {
      if (module.group(1).equals("packaging")) {
        continue; // it has only scripts of the build
      }
      try (var files = Files.walk(ROOT.resolve(module.group(1), "src"))) {
        files
            .filter(file -> file.toString().matches(".*/src/main/.*\\.java"))
            .forEach(sources::add);
      }
    }
    assertThat(sources).isNotEmpty();
    var found = new ArrayList<String>();
    for (var file : sources) {
      STATEMENT_END
          .splitAsStream(Files.readString(file))
          .filter(LocaleTest::usesTheLocale)
          .forEach(statement -> found.add(file + ": " + statement.strip()));
    }
    assertThat(found).as("use %s for numbers, or Locale.ROOT").isEmpty();
  }
}

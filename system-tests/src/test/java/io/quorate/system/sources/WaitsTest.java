package io.quorate.system.sources;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Built;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Checks that no test has a limit of its own for an event that must come. Such a limit is too
/// short on some busy host. A wait for an event that must not come is given in milliseconds.
class WaitsTest {
  private static final Pattern OWN_LIMIT =
      Pattern.compile(
          String.join(
              "|",
              "\\.(get|poll|await\\w*|waitFor|tryLock|succeedsWithin)\\(\\s*\\d+,"
                  + " (TimeUnit\\.)?SECONDS",
              "\\.(atMost|awaitReady|waitFor|succeedsWithin)\\(\\s*Duration\\.of(Seconds|Minutes)\\(\\d",
              "setSoTimeout\\(\\d",
              "Duration PATIENCE ?="));

  /// The examples are projects of their own, and the simulator has a virtual clock.
  private static final String CHECKED =
      "(server|cli|java/[^/]+|system-tests)/src/test/java/.*(?<!/WaitsTest)\\.java";

  @Test
  void testsWaitWithTheCommonPatience() throws IOException {
    var tests = Sources.matching(Built.ROOT, CHECKED);
    assertThat(tests).hasSizeGreaterThan(200);
    var found = new ArrayList<String>();
    for (var test : tests) {
      OWN_LIMIT
          .matcher(Files.readString(test))
          .results()
          .forEach(wait -> found.add(test.getFileName() + ": " + wait.group()));
    }
    assertThat(found).as("waits that should use io.quorate.test.Patience").isEmpty();
  }
}

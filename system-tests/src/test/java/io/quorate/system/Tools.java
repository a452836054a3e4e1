package io.quorate.system;

import static org.assertj.core.api.Assertions.fail;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Assumptions;

/// External programs that tests need. If one is missing, the tests that need it are skipped with a
/// warning. With `CI=true`, they fail.
public final class Tools {
  private static final Set<String> printed = new HashSet<>();

  private Tools() {}

  public static Optional<Path> onPath(String program) {
    for (var directory : System.getenv("PATH").split(File.pathSeparator, -1)) {
      var path = Path.of(directory, program);
      if (Files.isExecutable(path)) {
        return Optional.of(path);
      }
    }
    return Optional.empty();
  }

  /// Skips the current test because a program is missing, or fails it in CI. This method never
  /// returns.
  ///
  /// @param remedy how to install the program
  public static AssertionError missing(String program, String remedy) {
    var line = doWithout(program, remedy);
    Assumptions.abort(line);
    return new AssertionError(line);
  }

  /// Warns that a program is missing, for a test that then leaves out one of its parts. In CI, it
  /// fails the test instead.
  ///
  /// @return the warning
  public static String doWithout(String program, String remedy) {
    var line = "NO %s: tests against it cannot run; %s".formatted(program, remedy);
    if ("true".equals(System.getenv("CI"))) {
      fail(line);
    }
    tell(line);
    return line;
  }

  private static synchronized void tell(String line) {
    if (printed.add(line)) {
      System.err.println("!!! " + line);
    }
  }
}

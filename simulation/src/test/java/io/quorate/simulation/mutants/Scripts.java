package io.quorate.simulation.mutants;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.platform.engine.CancellationToken;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherExecutionRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// Runs tests of any module with the code of a mutant.
final class Scripts {
  /// See `Scenario`.
  private static final String UNWATCHED = "scenarios.unwatched";

  private final MutantLoader loader;

  Scripts(MutantLoader loader) {
    this.loader = loader;
  }

  /// The names of the failing tests: the method and the display name of parameterized ones. Only
  /// assertions of the test itself and errors of production code count, because the invariant
  /// checks are disabled. A failure before the scenario begins does not count.
  ///
  /// @param test a test class
  List<String> failing(String test) throws ClassNotFoundException {
    return failing(List.of(selectClass(loader.loadClass(test))), name -> false);
  }

  /// The same up to the first test whose name contains `name`. If a test method has exactly this
  /// name, only this method runs.
  List<String> failing(String test, String name) throws ClassNotFoundException {
    var type = loader.loadClass(test);
    var named =
        Stream.of(type.getDeclaredMethods())
            .filter(method -> method.getName().equals(name))
            .map(method -> selectMethod(type, method))
            .toList();
    return failing(
        named.isEmpty() ? List.of(selectClass(type)) : named, failing -> failing.contains(name));
  }

  private static List<String> failing(
      List<? extends DiscoverySelector> selectors, Predicate<String> isLast) {
    var token = CancellationToken.create();
    var failures = new Failures(token, isLast);
    var request = LauncherDiscoveryRequestBuilder.request().selectors(selectors).build();
    System.setProperty(UNWATCHED, "true");
    try {
      LauncherFactory.create()
          .execute(
              LauncherExecutionRequestBuilder.request(request)
                  .cancellationToken(token)
                  .listeners(failures)
                  .build());
    } finally {
      System.clearProperty(UNWATCHED);
    }
    if (failures.played == 0) {
      throw new IllegalStateException("no tests in " + selectors);
    }
    return failures.names;
  }

  private static final class Failures implements TestExecutionListener {
    final List<String> names = new ArrayList<>();
    int played;

    private final CancellationToken token;
    private final Predicate<String> isLast;

    /// @param token is cancelled after a failure whose name fulfils `isLast`
    Failures(CancellationToken token, Predicate<String> isLast) {
      this.token = token;
      this.isLast = isLast;
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
      played += test.isTest() ? 1 : 0;
      // A test that an assumption has skipped also has a throwable.
      if (result.getStatus() == TestExecutionResult.Status.FAILED
          && result.getThrowable().filter(thrown -> !isBeforeItBegan(thrown)).isPresent()) {
        names.add(test.getLegacyReportingName() + " " + test.getDisplayName());
        if (isLast.test(names.getLast())) {
          token.cancel();
        }
      }
    }

    private static boolean isBeforeItBegan(Throwable thrown) {
      return Stream.of(thrown.getStackTrace())
          .anyMatch(frame ->
              frame.getClassName().endsWith(".Scenario") && frame.getMethodName().equals("begin"));
    }
  }
}

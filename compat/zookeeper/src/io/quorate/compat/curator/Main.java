package io.quorate.compat.curator;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.ClassNameFilter;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/// Runs Curator's own tests of its recipes. They mostly wait, so several classes run at a time.
public final class Main {
  private static final String PARALLEL = "junit.jupiter.execution.parallel.";

  /// Some tests race with Curator's own threads. Its build repeats a failed test as often.
  private static final int REPEATS = 2;

  private Main() {}

  /// @param arguments the file of the tests that are left out, and a pattern for the names of
  ///   classes
  public static void main(String[] arguments) throws IOException {
    var leftOut = Files.readAllLines(Path.of(arguments[0]));
    var request =
        LauncherDiscoveryRequestBuilder.request()
            .selectors(DiscoverySelectors.selectPackage("org.apache.curator.framework.recipes"))
            .filters(
                ClassNameFilter.includeClassNamePatterns(arguments[1]),
                (PostDiscoveryFilter) test -> FilterResult.includedIf(!isLeftOut(test, leftOut)))
            .configurationParameter(PARALLEL + "enabled", "true")
            .configurationParameter(PARALLEL + "mode.classes.default", "concurrent")
            .configurationParameter(PARALLEL + "config.strategy", "fixed")
            .configurationParameter(PARALLEL + "config.fixed.parallelism", "8")
            .configurationParameter(PARALLEL + "config.fixed.max-pool-size", "8");
    var result = run(request);
    long passed = result.getTestsSucceededCount();
    for (int i = 0; i < REPEATS && result.getTotalFailureCount() > 0; i++) {
      var failed = LauncherDiscoveryRequestBuilder.request();
      for (var failure : result.getFailures()) {
        var test = failure.getTestIdentifier();
        System.out.println("Repeated: " + test.getUniqueId());
        failed.selectors(DiscoverySelectors.selectUniqueId(test.getUniqueId()));
      }
      result = run(failed);
      passed += result.getTestsSucceededCount();
    }
    System.out.printf("%s tests passed, %s failed%n", passed, result.getTotalFailureCount());
    Runtime.getRuntime().halt(result.getTotalFailureCount() == 0 ? 0 : 1);
  }

  private static TestExecutionSummary run(LauncherDiscoveryRequestBuilder request) {
    request.configurationParameter("junit.jupiter.execution.timeout.default", "10m");
    var summary = new SummaryGeneratingListener();
    LauncherFactory.create().execute(request.build(), summary, new Progress());
    summary.getSummary().printFailuresTo(new PrintWriter(System.out, true), 8);
    return summary.getSummary();
  }

  private static boolean isLeftOut(TestDescriptor test, List<String> names) {
    if (!(test.getSource().orElse(null) instanceof MethodSource method)) {
      return false;
    }
    var type = method.getJavaClass().getSimpleName();
    return names.contains(type) || names.contains(type + "." + method.getMethodName());
  }

  private static final class Progress implements TestExecutionListener {
    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
      if (test.getSource().orElse(null) instanceof MethodSource method && test.isTest()) {
        System.out.printf(
            "%s %s.%s%n",
            result.getStatus(), method.getJavaClass().getSimpleName(), method.getMethodName());
      }
    }
  }
}

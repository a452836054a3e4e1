package io.quorate.simulation.mutants;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectUniqueId;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;
import org.junit.platform.engine.CancellationToken;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherExecutionRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// Runs the tests of any module that a mutant names, with the code of one class loader.
final class Scripts {
  private static final String OURS = "io.quorate.";

  /// A test that has run. A parameterized method has one for each of its arguments.
  ///
  /// @param id JUnit's unique id, which is the same for each class loader
  /// @param name the name of the method, and the display name
  record Played(String id, String name, TestExecutionResult result) {
    /// A failure before the scenario begins does not count, because it says nothing about the
    /// scenario.
    boolean showsBug() {
      // A test that an assumption has skipped also has a throwable.
      return result.getStatus() == TestExecutionResult.Status.FAILED
          && result.getThrowable().filter(thrown -> !isBeforeItBegan(thrown)).isPresent();
    }

    private static boolean isBeforeItBegan(Throwable thrown) {
      return Stream.of(thrown.getStackTrace())
          .anyMatch(frame ->
              frame.getClassName().endsWith(".Scenario") && frame.getMethodName().equals("begin"));
    }
  }

  private final MutantLoader loader;

  Scripts(MutantLoader loader) {
    this.loader = loader;
  }

  /// Runs the tests that a script names, until one of them shows a bug.
  ///
  /// @param original has the code without a bug
  /// @return the tests that have run
  List<Played> runNamed(Mutant.Script script, Scripts original) throws ClassNotFoundException {
    var type = loader.loadClass(OURS + script.test());
    var methods = methodsNamed(type, script.name()).map(each -> selectMethod(type, each)).toList();
    return run(methods.isEmpty() ? original.findArgument(script) : methods);
  }

  /// Whether a test method has the name that a script gives. Nothing runs.
  boolean hasMethodFor(Mutant.Script script) throws ClassNotFoundException {
    return methodsNamed(loader.loadClass(OURS + script.test()), script.name())
        .findAny()
        .isPresent();
  }

  /// Runs a test again that has run with another loader.
  List<Played> repeat(Played test) {
    return run(List.of(selectUniqueId(test.id())));
  }

  /// Finds the tests for a script that names an argument, such as a transcript. It runs the whole
  /// class, because JUnit knows the arguments of a method only once it runs it.
  private List<? extends DiscoverySelector> findArgument(Mutant.Script script)
      throws ClassNotFoundException {
    return run(List.of(selectClass(loader.loadClass(OURS + script.test())))).stream()
        .filter(test -> test.name().contains(script.name()))
        .map(test -> selectUniqueId(test.id()))
        .toList();
  }

  /// The test methods with exactly this name, or else those whose names contain it.
  private static Stream<Method> methodsNamed(Class<?> type, String name) {
    var tests =
        ReflectionSupport.findMethods(
            type,
            method ->
                method.getName().contains(name)
                    && AnnotationSupport.isAnnotated(method, Testable.class),
            HierarchyTraversalMode.TOP_DOWN);
    var exact = tests.stream().filter(method -> method.getName().equals(name)).toList();
    return (exact.isEmpty() ? tests : exact).stream();
  }

  /// Ends after the first test that shows a bug.
  private List<Played> run(List<? extends DiscoverySelector> selectors) {
    var token = CancellationToken.create();
    var played = new ArrayList<Played>();
    var listener =
        new TestExecutionListener() {
          @Override
          public void executionFinished(TestIdentifier test, TestExecutionResult result) {
            if (test.isTest()) {
              var name = test.getLegacyReportingName() + " " + test.getDisplayName();
              played.add(new Played(test.getUniqueId(), name, result));
              if (played.getLast().showsBug()) {
                token.cancel();
              }
            }
          }
        };
    var launcher = LauncherFactory.create();
    var thread = Thread.currentThread();
    var before = thread.getContextClassLoader();
    thread.setContextClassLoader(loader); // JUnit finds the class of a unique id with it
    try {
      var request = LauncherDiscoveryRequestBuilder.request().selectors(selectors).build();
      launcher.execute(
          LauncherExecutionRequestBuilder.request(request)
              .cancellationToken(token)
              .listeners(listener)
              .build());
    } finally {
      thread.setContextClassLoader(before);
    }
    return played;
  }
}

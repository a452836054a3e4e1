package io.quorate.spring.test;

import io.quorate.client.LocalView;
import io.quorate.client.QuorateException;
import java.util.Optional;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.support.AbstractTestExecutionListener;
import org.springframework.test.context.support.DependencyInjectionTestExecutionListener;

/// Clears the node before each test of a class with [EmbeddedQuorate], and repairs it afterwards.
final class CleaningListener extends AbstractTestExecutionListener {
  /// The order of this listener. It runs after Spring has injected the test's fields, and before
  /// Spring begins a transaction or runs SQL.
  private static final int ORDER = 3_500;

  @Override
  public int getOrder() {
    return ORDER;
  }

  @Override
  public void beforeTestMethod(TestContext test) {
    nodeOf(test)
        .ifPresent(node -> {
          node.clear();
          syncLocalViews((ConfigurableApplicationContext) test.getApplicationContext());
        });
  }

  @Override
  public void afterTestMethod(TestContext test) {
    if (test.hasApplicationContext() && !nodeOf(test).map(TestNode::repair).orElse(true)) {
      test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
      test.setAttribute(
          DependencyInjectionTestExecutionListener.REINJECT_DEPENDENCIES_ATTRIBUTE, true);
    }
  }

  private static Optional<TestNode> nodeOf(TestContext test) {
    return TestContextAnnotationUtils.hasAnnotation(test.getTestClass(), EmbeddedQuorate.class)
        ? Optional.of(test.getApplicationContext().getBean(TestNode.BEAN, TestNode.class))
        : Optional.empty();
  }

  /// Syncs the application's local views, which would otherwise show the keys of the last test for
  /// a moment. It creates no lazy beans.
  private static void syncLocalViews(ConfigurableApplicationContext context) {
    var beans = context.getBeanFactory();
    for (var name : beans.getSingletonNames()) {
      if (beans.getSingleton(name) instanceof LocalView view) {
        sync(view);
      }
    }
  }

  private static void sync(LocalView view) {
    try {
      view.sync();
    } catch (IllegalStateException e) {
      // The application has closed the view, so there is nothing to sync.
    } catch (QuorateException e) {
      if (!e.code().equals("NOT_FOUND")) {
        // a missing group is no error, because a test may create the view's group later
        throw e;
      }
    }
  }
}

package io.quorate.spring;

import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/// Releases locks and leaderships after the last job of the application.
///
/// An executor may wait for its jobs as late as its own destruction, and it does not depend on the
/// client. So this bean must be destroyed last. Spring destroys beans in the reverse order of their
/// creation, and creates post-processors before all ordinary beans. That is why this class is a
/// post-processor.
final class LastToClose implements BeanFactoryPostProcessor, DisposableBean {
  private final Deque<Runnable> actions = new ConcurrentLinkedDeque<>();

  static boolean isJvmExiting() {
    try {
      Runtime.getRuntime().removeShutdownHook(new Thread(() -> {}));
      return false;
    } catch (IllegalStateException e) {
      return true;
    }
  }

  /// Adds an action to run when this bean is destroyed. The actions run in the reverse order of
  /// their addition.
  void add(Runnable action) {
    actions.addFirst(action);
  }

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {}

  /// Runs the registered actions, unless the JVM is exiting. In that case, a job that Spring does
  /// not wait for may run until the last moment, so the client stays open, and the locks that are
  /// still held expire.
  @Override
  public void destroy() {
    if (!isJvmExiting()) {
      actions.forEach(Runnable::run);
    }
  }
}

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

  /// Actions run in the reverse order.
  void add(Runnable action) {
    actions.addFirst(action);
  }

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {}

  /// If the JVM is ending, a job that Spring does not wait for may run until the last moment. The
  /// client then stays open, and its locks end with the process.
  @Override
  public void destroy() {
    if (!isJvmExiting()) {
      actions.forEach(Runnable::run);
    }
  }
}

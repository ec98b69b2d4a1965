package io.holdfast.spring.internal.boot;

import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Closes connections to the store only after the application's beans are destroyed, because a bean
 * may use one without declaring a dependency on it. For example, a scheduler waits for its running
 * jobs while it is destroyed, and those may still need a connection.
 *
 * <p>This class is a post-processor so that it is destroyed late: Spring creates post-processors
 * before all ordinary beans, and destroys beans in the reverse order.
 */
public final class LateShutdown implements BeanFactoryPostProcessor, DisposableBean {
  private final Deque<Runnable> steps = new ConcurrentLinkedDeque<>();

  /** Adds a shutdown action. Actions run in the reverse order of their addition. */
  public void add(Runnable step) {
    steps.push(step);
  }

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    // Does nothing: this is a post-processor only so that Spring creates it early.
  }

  @Override
  public void destroy() {
    for (Runnable step = steps.poll(); step != null; step = steps.poll()) {
      step.run();
    }
  }
}

package io.holdfast.config.inject;

import jakarta.annotation.Priority;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.context.control.RequestContextController;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Shutdown;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.spi.BeanContainer;
import jakarta.inject.Inject;
import jakarta.interceptor.Interceptor;

/**
 * Where there is a CDI container, it says when the application is up. From then on its beans follow
 * the configuration.
 */
@Dependent
class ApplicationStart {
  private final Following following;
  private final InjectedClasses injected;

  @Inject
  ApplicationStart(Following following, InjectedClasses injected) {
    this.following = following;
    this.injected = injected;
  }

  /** Before the application's own observers, so that they miss no change of what they read. */
  void started(
      @Observes @Priority(Interceptor.Priority.LIBRARY_BEFORE) Startup started,
      BeanContainer container,
      RequestInstances requests,
      Instance<RequestContextController> contexts) {
    following.start(container, injected, requests, contexts);
  }

  /** After the application's own observers: what they look up is read at startup. */
  void startupEnded(@Observes @Priority(Integer.MAX_VALUE) Startup started) {
    following.startupEnded();
  }

  void ended(@Observes Shutdown ended) {
    following.stop();
  }
}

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

/** Observes the CDI startup event, from which on the application's beans get live updates. */
@Dependent
class ApplicationStart {
  private final Following following;
  private final InjectedClasses injected;

  @Inject
  ApplicationStart(Following following, InjectedClasses injected) {
    this.following = following;
    this.injected = injected;
  }

  /**
   * Starts live updates before the application's own observers run, so that they miss no change.
   */
  void started(
      @Observes @Priority(Interceptor.Priority.LIBRARY_BEFORE) Startup started,
      BeanContainer container,
      RequestInstances requests,
      Instance<RequestContextController> contexts) {
    following.start(container, injected, requests, contexts);
  }

  /**
   * Ends the startup phase after the application's own observers, whose lookups count as startup
   * reads.
   */
  void startupEnded(@Observes @Priority(Integer.MAX_VALUE) Startup started) {
    following.startupEnded();
  }

  void ended(@Observes Shutdown ended) {
    following.stop();
  }
}

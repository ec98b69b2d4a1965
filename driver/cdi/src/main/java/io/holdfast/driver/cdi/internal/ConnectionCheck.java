package io.holdfast.driver.cdi.internal;

import io.holdfast.driver.lock.Locks;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.interceptor.Interceptor;
import java.util.Set;

/** Fails the application's startup if an injected connection has invalid settings. */
@Dependent
class ConnectionCheck {
  private static final System.Logger LOG = System.getLogger(ConnectionCheck.class.getName());

  /** Checks the connections before the application's own startup observers, which may use them. */
  void started(
      @Observes @Priority(Interceptor.Priority.LIBRARY_BEFORE) Startup started,
      ApplicationConnections connections,
      ApplicationCoordination coordination) {
    connections.check();
    Set<Class<?>> recipes = connections.recipes();
    if (!recipes.isEmpty()
        && !(recipes.equals(Set.of(Locks.class)) && coordination.hasLocksInMemory())) {
      coordination.open();
    }
    if (ConnectionSettings.hasHealth()) {
      for (ConnectionSettings settings : connections.checkedByDefault()) {
        LOG.log(
            System.Logger.Level.INFO,
            "readiness is DOWN while the store at {0} is unreachable; to stay ready, set {1}=false",
            settings.key("url"),
            settings.key("health.enabled"));
      }
    }
  }
}

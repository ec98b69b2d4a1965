package io.holdfast.driver.cdi.internal;

import io.holdfast.driver.lock.Locks;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.interceptor.Interceptor;
import java.util.Set;

/** Ends the start of an application whose connections cannot be opened as they are configured. */
@Dependent
class ConnectionCheck {
  private static final System.Logger LOG = System.getLogger(ConnectionCheck.class.getName());

  /** Before the application's own observers, which may use the connections. */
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

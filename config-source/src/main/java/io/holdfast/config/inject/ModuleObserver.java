package io.holdfast.config.inject;

import jakarta.enterprise.event.Reception;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.event.TransactionPhase;
import jakarta.enterprise.inject.spi.ObserverMethod;
import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import java.util.Set;

/**
 * Observes the startup event of the module that contains a class. CDI's configurator cannot replace
 * this: in an EAR, WildFly calls the form of {@code notify} that a configured observer ignores.
 */
record ModuleObserver(Class<?> ofModule, int priority, Runnable action)
    implements ObserverMethod<Startup> {
  @Override
  public Class<?> getBeanClass() {
    return ofModule;
  }

  @Override
  public Type getObservedType() {
    return Startup.class;
  }

  @Override
  public Set<Annotation> getObservedQualifiers() {
    return Set.of();
  }

  @Override
  public Reception getReception() {
    return Reception.ALWAYS;
  }

  @Override
  public TransactionPhase getTransactionPhase() {
    return TransactionPhase.IN_PROGRESS;
  }

  @Override
  public int getPriority() {
    return priority;
  }

  @Override
  public void notify(Startup event) {
    action.run();
  }
}

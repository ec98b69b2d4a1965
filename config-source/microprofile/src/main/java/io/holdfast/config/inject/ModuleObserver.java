package io.holdfast.config.inject;

import jakarta.enterprise.event.Reception;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.event.TransactionPhase;
import jakarta.enterprise.inject.spi.ObserverMethod;
import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import java.util.Set;

/**
 * Observes the startup event of the module that contains the class {@code ofModule}. It implements
 * {@code ObserverMethod} by hand, because an observer built with CDI's {@code
 * ObserverMethodConfigurator} ignores the overload of {@code notify} that WildFly calls in an EAR.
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

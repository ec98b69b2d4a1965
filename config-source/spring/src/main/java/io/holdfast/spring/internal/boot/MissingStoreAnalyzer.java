package io.holdfast.spring.internal.boot;

import io.holdfast.driver.Connection;
import io.holdfast.driver.coordination.Coordination;
import io.holdfast.driver.discovery.Services;
import io.holdfast.driver.election.Elections;
import io.holdfast.driver.lock.Locks;
import java.util.stream.Stream;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.annotation.Order;

/**
 * Explains that a Holdfast bean is missing because no store is configured. It takes precedence over
 * Spring's advice to define the bean, which would replace ours in production.
 */
@Order(0)
final class MissingStoreAnalyzer extends AbstractFailureAnalyzer<NoSuchBeanDefinitionException> {
  @Override
  protected FailureAnalysis analyze(Throwable failure, NoSuchBeanDefinitionException missing) {
    if (missing.getNumberOfBeansFound() > 0
        || Stream.of(
                Connection.class, Coordination.class, Locks.class, Elections.class, Services.class)
            .noneMatch(type -> type.equals(missing.getBeanType()))) {
      return null;
    }
    return new FailureAnalysis(
        missing.getMessage() + ". Holdfast defines this bean only if the application has a store.",
        "In a test, add @HoldfastTest or mock the bean."
            + " Otherwise, set holdfast.config.url for the active profile.",
        missing);
  }
}

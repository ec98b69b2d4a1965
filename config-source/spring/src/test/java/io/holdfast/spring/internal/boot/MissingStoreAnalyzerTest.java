package io.holdfast.spring.internal.boot;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.lock.Locks;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;

@Tag("unit")
class MissingStoreAnalyzerTest {
  @Test
  void explainsOnlyTheBeansOfTheStore() {
    MissingStoreAnalyzer analyzer = new MissingStoreAnalyzer();
    assertTrue(
        analyzer
            .analyze(new NoSuchBeanDefinitionException(Locks.class))
            .getAction()
            .contains("@HoldfastTest"));
    assertNull(analyzer.analyze(new NoSuchBeanDefinitionException(String.class)));
    assertNull(analyzer.analyze(new NoSuchBeanDefinitionException("byName")));
  }
}

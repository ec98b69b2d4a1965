package io.holdfast.driver.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.Connection;
import io.holdfast.driver.KeyValue;
import io.holdfast.harness.RealStore;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.enterprise.inject.se.SeContainerInitializer;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.Map;
import java.util.Optional;
import org.eclipse.microprofile.config.spi.ConfigProviderResolver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The examples of the manual. */
@Tag("process")
@Tag("driver-features")
class RealApplicationExamplesTest {
  /** An application's bean. */
  @Singleton
  static class Orders {
    @Inject Connection connection;

    String pay() {
      connection.put("orders/7", "paid");
      Optional<KeyValue> order = connection.get("orders/7");
      return order.orElseThrow().value().asUtf8();
    }
  }

  @Test
  void theInjectedConnectionIsUsed() {
    try (RealStore store = RealStore.borrow()) {
      ConfigProviderResolver resolver = ConfigProviderResolver.instance();
      resolver.registerConfig(
          new SmallRyeConfigBuilder()
              .withSources(
                  new PropertiesConfigSource(Map.of("holdfast.url", store.url()), "test", 100))
              .build(),
          Thread.currentThread().getContextClassLoader());
      try (SeContainer application =
          SeContainerInitializer.newInstance().addBeanClasses(Orders.class).initialize()) {
        assertEquals("paid", application.select(Orders.class).get().pay());
      } finally {
        resolver.releaseConfig(resolver.getConfig());
      }
    }
  }
}

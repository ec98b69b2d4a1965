package io.holdfast.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.enterprise.inject.se.SeContainerInitializer;
import jakarta.inject.Inject;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** How somebody tests an application that has its configuration from a store. */
@Tag("process")
@Tag("library-features")
@HoldfastTest
@WithConfig(name = "greeting", value = "hello")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class GreeterTest {
  /** Does not start without a greeting. */
  @ApplicationScoped
  static class Greeter {
    @Inject
    @ConfigProperty(name = "greeting")
    String greeting;

    @Inject
    @ConfigProperty(name = "name", defaultValue = "nobody")
    String name;

    String greet() {
      return greeting + ", " + name;
    }
  }

  private static SeContainer application;

  @BeforeAll
  static void start() {
    application = SeContainerInitializer.newInstance().addBeanClasses(Greeter.class).initialize();
  }

  @AfterAll
  static void end() {
    application.close();
  }

  private static String greet() {
    return application.select(Greeter.class).get().greet();
  }

  @Test
  @Order(1)
  @WithConfig(name = "greeting", value = "ahoy")
  @WithConfig(name = "name", value = "harbour")
  void aTestHasPropertiesOfItsOwn() {
    assertEquals("ahoy, harbour", greet());
  }

  @Test
  @Order(2)
  void theNextHasThoseOfTheClassAgain() {
    assertEquals("hello, nobody", greet());
  }

  @Test
  @Order(3)
  void theStoreCanBeHad(TestStore store) {
    long revision = store.put("config/application/name", "Ada");
    ConfigAwaiter.await(revision, java.util.Map.of("name", "Ada"));
    assertEquals("hello, Ada", greet());
    ConfigAwaiter.await(store.delete("config/application/name"), java.util.Map.of());
    assertTrue(
        ConfigProvider.getConfig().getConfigValue("greeting").getSourceName().contains("holdfast"));
  }
}

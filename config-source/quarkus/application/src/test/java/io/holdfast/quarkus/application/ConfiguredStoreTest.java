package io.holdfast.quarkus.application;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.Connection;
import io.holdfast.testing.HoldfastTest;
import io.holdfast.testing.TestStore;
import io.holdfast.testing.WithConfig;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.QuarkusTestProfile;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A test that must not use the configured store gets one store, from Dev Services. */
@Tag("process")
@QuarkusTest
@HoldfastTest
@TestProfile(ConfiguredStoreTest.Settings.class)
class ConfiguredStoreTest {
  /** Activates the file that names a store. */
  public static final class Settings implements QuarkusTestProfile {
    @Override
    public String getConfigProfile() {
      return "configured";
    }
  }

  @Inject Greeter greeter;
  @Inject Connection connection;

  @Test
  void theInjectedConnectionUsesTheStoreOfTheTest(TestStore store) {
    store.put("own/order", "paid");
    assertEquals("paid", connection.get("order").orElseThrow().value().asUtf8());
  }

  @Test
  @WithConfig(name = "greeting", value = "ahoy")
  void theApplicationReadsWhatTheTestWrites() {
    assertEquals("ahoy", greeter.greeting());
  }
}

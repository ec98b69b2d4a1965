package io.holdfast.quarkus.application;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.testing.StoreServer;
import io.quarkus.test.common.QuarkusTestResourceLifecycleManager;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.QuarkusTestProfile;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A test that names a store itself gets that one. */
@Tag("process")
@Tag("library-features")
@QuarkusTest
@TestProfile(NamedStoreTest.Settings.class)
class NamedStoreTest {
  /** Activates the file that names another store, and starts this one. */
  public static final class Settings implements QuarkusTestProfile {
    @Override
    public String getConfigProfile() {
      return "configured";
    }

    @Override
    public Map<String, String> getConfigOverrides() {
      return Map.of("quarkus.holdfast.devservices.enabled", "false");
    }

    @Override
    public List<TestResourceEntry> testResources() {
      return List.of(new TestResourceEntry(OwnStore.class));
    }
  }

  /** Names its store as a test with Testcontainers would. */
  public static final class OwnStore implements QuarkusTestResourceLifecycleManager {
    private StoreServer server;

    @Override
    public Map<String, String> start() {
      server = StoreServer.start();
      server.store().put("config/greeter/greeting", "from the named store");
      return Map.of("holdfast.config.url", server.url());
    }

    @Override
    public void stop() {
      server.close();
    }
  }

  @Inject Greeter greeter;

  @Test
  void theApplicationReadsIt() {
    assertEquals("from the named store", greeter.greeting());
  }
}

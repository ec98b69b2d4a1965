package io.holdfast.quarkus.application;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.Connection;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.QuarkusTestProfile;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A test whose profile names a store gets that one, and not that of Dev Services. */
@Tag("process")
@Tag("library-features")
@QuarkusTest
@TestProfile(StoreOfProfileTest.Settings.class)
class StoreOfProfileTest {
  /** Names a store that is not running. */
  public static final class Settings implements QuarkusTestProfile {
    @Override
    public Map<String, String> getConfigOverrides() {
      try (ServerSocket unused = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        String endpoint = "127.0.0.1:" + unused.getLocalPort();
        return Map.of(
            "named.endpoint",
            endpoint,
            "holdfast.config.url",
            "etcd://" + endpoint,
            "holdfast.config.on-absent",
            "start-empty",
            "holdfast.config.startup-timeout",
            "100ms");
      } catch (IOException noPort) {
        throw new UncheckedIOException(noPort);
      }
    }
  }

  @Inject Connection connection;

  @ConfigProperty(name = "named.endpoint", defaultValue = "none")
  String endpoint;

  @Test
  void theApplicationUsesIt() {
    assertEquals(List.of(endpoint), connection.endpoints());
  }
}

package io.holdfast.driver.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.harness.RealStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The manual's examples of service discovery. */
@Tag("process")
@Tag("driver-features")
class RealDiscoveryExamplesTest {
  private static RealStore store;
  private static Connection connection;
  private final List<String> sent = new ArrayList<>();

  @BeforeAll
  static void start() {
    store = RealStore.borrow();
    connection = Drivers.connect(store.url());
  }

  @AfterAll
  static void stop() {
    if (store != null) {
      connection.close();
      store.close();
    }
  }

  private void send(String address, int port) throws IOException {
    sent.add(address + ":" + port);
    if (sent.size() == 1) {
      throw new IOException("refused on purpose");
    }
  }

  @Test
  void registerAndList() throws Exception {
    // example
    Services services = Services.of(connection);
    Registration registration =
        services.register(
            "billing", new ServiceInstance("host-7", "10.0.0.7", 8080, Map.of("zone", "b")));
    // end
    registration.awaitListed(Duration.ofSeconds(60));
    callOne(services);
    callOne(services);
    assertEquals(List.of("10.0.0.7:8080", "10.0.0.7:8080"), sent);
    registration.close();
  }

  private void callOne(Services services) throws InterruptedException {
    ServiceList billing = services.list("billing");
    billing.awaitListing(Duration.ofSeconds(5));
    ServiceInstance instance = billing.leastRecentlyFailed().orElseThrow();
    try {
      send(instance.address(), instance.port());
    } catch (IOException unreachable) {
      billing.reportFailure(instance);
    }
    billing.close();
  }
}

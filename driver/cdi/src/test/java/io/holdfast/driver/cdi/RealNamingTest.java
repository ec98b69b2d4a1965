package io.holdfast.driver.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.InvalidUrlException;
import io.holdfast.harness.RealStore;
import java.util.Map;
import java.util.Properties;
import javax.naming.CompositeName;
import javax.naming.Name;
import javax.naming.Reference;
import javax.naming.StringRefAddr;
import javax.naming.spi.NamingManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Connections as servers bind them in JNDI, and a real store. */
@Tag("process")
@Tag("etcd")
@Tag("driver-features")
class RealNamingTest {
  private static RealStore store;

  @BeforeAll
  static void startStore() {
    store = RealStore.borrow();
  }

  @AfterAll
  static void stopStore() {
    if (store != null) {
      store.close();
    }
  }

  /** Looks up what a server would have bound with these attributes. */
  private static Object lookUp(String type, Map<String, String> attributes) throws Exception {
    Reference reference = new Reference(type, ConnectionObjectFactory.class.getName(), null);
    attributes.forEach((name, value) -> reference.add(new StringRefAddr(name, value)));
    Name name = new CompositeName("holdfast/orders");
    return NamingManager.getObjectInstance(reference, name, null, null);
  }

  private static Connection lookUp(Map<String, String> attributes) throws Exception {
    return (Connection) lookUp(Connection.class.getName(), attributes);
  }

  @Test
  void aReferenceBecomesAConnection() throws Exception {
    // As Tomcat has them: some are its own.
    Map<String, String> attributes =
        Map.of(
            "url", store.url(),
            "namespace", "orders",
            "scope", "Shareable",
            "auth", "Container",
            "singleton", "true",
            "factory", ConnectionObjectFactory.class.getName());
    try (Connection orders = lookUp(attributes);
        Connection all = lookUp(Map.of("url", store.url()))) {
      orders.put("7", "paid");
      assertEquals("paid", all.get("orders/7").orElseThrow().value().asUtf8());
    }
  }

  @Test
  void whatIsLookedUpTwiceIsOneConnectionUntilBothHaveClosedIt() throws Exception {
    Map<String, String> attributes = Map.of("url", store.url());
    Connection first = lookUp(attributes);
    Connection second = lookUp(attributes);
    Connection raw = first.unwrap(Connection.class);
    assertSame(raw, second.unwrap(Connection.class));

    first.close();
    first.close();
    assertClosed(first);
    second.put("still", "open");

    second.close();
    assertClosed(raw);
    try (Connection third = lookUp(attributes)) {
      assertEquals("open", third.get("still").orElseThrow().value().asUtf8());
    }
  }

  @Test
  void serversWithoutReferencesHandTheEnvironmentOver() throws Exception {
    Properties environment = new Properties();
    environment.setProperty("url", store.url());
    ConnectionObjectFactory factory = new ConnectionObjectFactory();
    Name name = new CompositeName("java:global/holdfast");
    try (Connection connection =
        (Connection) factory.getObjectInstance(null, name, null, environment)) {
      assertTrue(connection.get("nothing").isEmpty());
    }
  }

  @Test
  void whatIsNoConnectionIsLeftToOthers() throws Exception {
    ConnectionObjectFactory factory = new ConnectionObjectFactory();
    Reference other = new Reference("javax.sql.DataSource", new StringRefAddr("url", "jdbc:other"));
    assertNull(factory.getObjectInstance(other, null, null, null));
    assertNull(factory.getObjectInstance("text", null, null, null));
    assertNull(factory.getObjectInstance(null, null, null, null));
  }

  @Test
  void unusableAttributesAreRefusedByName() {
    InvalidUrlException withoutUrl =
        assertThrows(InvalidUrlException.class, () -> lookUp(Map.of("user", "eve")));
    assertTrue(withoutUrl.getMessage().contains("holdfast/orders"), withoutUrl.getMessage());
    InvalidUrlException misspelled =
        assertThrows(
            InvalidUrlException.class,
            () -> lookUp(Map.of("url", store.url(), "requestTimout", "5s")));
    assertTrue(misspelled.getMessage().contains("requestTimeout"), misspelled.getMessage());
  }

  private static void assertClosed(Connection connection) {
    HoldfastException closed =
        assertThrows(HoldfastException.class, () -> connection.get("nothing"));
    assertEquals(ErrorState.CONNECTION_CLOSED, closed.errorState());
  }
}

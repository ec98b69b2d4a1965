package io.holdfast.jdbc;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.DriverProperty;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Properties;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What tools learn before they connect. */
@Tag("unit")
class HoldfastDriverTest {
  private static final String URL = "jdbc:etcd://127.0.0.1:2379";

  @Test
  void theDriverManagerFindsItByItsUrls() throws SQLException {
    Driver driver = DriverManager.getDriver(URL);
    assertSame(HoldfastDriver.class, driver.getClass());
    assertFalse(driver.acceptsURL("jdbc:h2:mem:"));
    assertFalse(driver.acceptsURL("etcd://127.0.0.1"));
    assertFalse(driver.acceptsURL(null));
    assertThrows(SQLException.class, () -> driver.connect(null, new Properties()));
    assertFalse(driver.jdbcCompliant());
  }

  @Test
  void propertiesAreListedWithoutSecrets() throws SQLException {
    Properties given = new Properties();
    given.setProperty("user", "ann");
    given.setProperty("password", "secret");
    given.setProperty("tls", "verify-full");
    var infos =
        Arrays.stream(DriverManager.getDriver(URL).getPropertyInfo(URL, given))
            .collect(Collectors.toMap(info -> info.name, info -> info));
    assertEquals(DriverProperty.values().length, infos.size());
    assertEquals("ann", infos.get("user").value);
    assertNull(infos.get("password").value);
    DriverPropertyInfo tls = infos.get("tls");
    assertEquals("verify-full", tls.value);
    assertArrayEquals(new String[] {"disable", "verify-ca", "verify-full"}, tls.choices);
    assertEquals("5s", infos.get("requestTimeout").value);
    assertTrue(infos.values().stream().noneMatch(info -> info.required));
    assertTrue(infos.values().stream().noneMatch(info -> info.description.isEmpty()));
  }
}

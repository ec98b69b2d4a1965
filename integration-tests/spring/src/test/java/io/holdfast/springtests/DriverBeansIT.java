package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.coordination.Coordination;
import io.holdfast.harness.Flavor;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.BeansException;
import org.springframework.jdbc.core.JdbcTemplate;

/** The beans that come from the Java driver and the JDBC driver. */
@Tag("process")
@Tag("spring-features")
@Tag("contract")
class DriverBeansIT extends WithStore {
  @Test
  void theDataSourceOfTheManualQueriesKeys() throws IOException {
    for (String line :
        Files.readAllLines(Flavor.launcher().resolveSibling("docs/applications/driver.md"))) {
      if (line.startsWith("spring.datasource.")) {
        arguments.add("--" + line.replace("etcd://127.0.0.1:2379", URL + "?requestTimeout=1m"));
      }
    }
    change("greeting=ahoy");
    start(Complete.class);
    assertEquals(
        "ahoy",
        bean(JdbcTemplate.class)
            .queryForObject(
                "SELECT value FROM kv WHERE key = ?",
                String.class,
                "config/" + name + "/greeting"));
  }

  @Test
  void oneOfSeveralProfilesMustBeChosen() {
    arguments.add("--spring.profiles.active=common,prod");
    start();
    String message =
        assertThrows(BeansException.class, () -> bean(Coordination.class)).getMessage();
    assertTrue(message.contains("set holdfast.config.coordination-profile"), message);
    settings.put("holdfast.config.coordination-profile", "prod");
    start();
    assertEquals("prod", bean(Coordination.class).profile());
  }
}

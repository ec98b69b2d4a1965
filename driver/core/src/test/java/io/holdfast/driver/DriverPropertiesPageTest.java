package io.holdfast.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Holds {@code docs/java/driver-properties.md} to the list of properties. Run with {@code
 * -Dholdfast.docs.update=true} to regenerate the page.
 */
@Tag("unit")
class DriverPropertiesPageTest {
  private static final Path PAGE = Path.of("..", "docs", "java/driver-properties.md");

  @Test
  void thePageTellsWhatTheCodeDoes() throws IOException {
    if (Boolean.getBoolean("holdfast.docs.update")) {
      Files.writeString(PAGE, page());
    }
    assertEquals(
        page(),
        Files.readString(PAGE),
        "docs/java/driver-properties.md is out of date; run this test with -Dholdfast.docs.update=true");
  }

  @Test
  void theDriverNamesTheSameProperties() {
    Driver driver = Drivers.installed().get(0);
    assertEquals(List.of(DriverProperty.values()), driver.properties());
    assertTrue(driver.acceptsUrl("etcd://localhost"));
    assertTrue(!driver.version().isBlank() && !driver.version().contains("$"));
  }

  private static String page() {
    return """
    # Driver properties

    Open a connection with `Drivers.connect(url)` or `Drivers.connect(url, properties)`. The URL has one of these forms:

    ```text
    etcd://[user@]host:port[,host:port...][/namespace][?property=value&...]
    etcd+srv://[user@]domain[/namespace][?property=value&...]
    ```

    - The default port is 2379. Enclose IPv6 addresses in brackets.
    - `etcd+srv` looks up the endpoints in the domain's [DNS SRV records](driver-connecting.md#dns-srv-records), as etcd's clients do.
    - Set properties in the URL or in the `java.util.Properties`. The URL takes precedence.
    - An unknown property is an error. If a property has a similar name, the message suggests it.
    - A duration is a number with a unit: `ms`, `s`, `m` or `h`.

    | Property | Default | Description |
    |---|---|---|
    """
        + Stream.of(DriverProperty.values())
            .map(DriverPropertiesPageTest::row)
            .collect(Collectors.joining());
  }

  private static String row(DriverProperty property) {
    String shown = property.defaultValue().isEmpty() ? "" : "`" + property.defaultValue() + "`";
    return "| `%s` | %s | %s |\n".formatted(property.propertyName(), shown, property.description());
  }
}

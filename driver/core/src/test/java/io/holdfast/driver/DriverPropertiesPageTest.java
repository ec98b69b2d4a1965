package io.holdfast.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.testing.GeneratedPage;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Holds {@code docs/reference/settings.md} to the list of properties. Run with {@code
 * -Dholdfast.docs.update=true} to regenerate its table.
 */
@Tag("unit")
class DriverPropertiesPageTest {
  @Test
  void thePageTellsWhatTheCodeDoes() throws IOException {
    GeneratedPage.marked("settings.md", "driver properties")
        .check(
            "| Property | Default | Description |\n|---|---|---|\n"
                + Stream.of(DriverProperty.values())
                    .map(DriverPropertiesPageTest::row)
                    .collect(Collectors.joining()),
            Boolean.getBoolean("holdfast.docs.update"));
  }

  @Test
  void theDriverNamesTheSameProperties() {
    Driver driver = Drivers.installed().get(0);
    assertEquals(List.of(DriverProperty.values()), driver.properties());
    assertTrue(driver.acceptsUrl("etcd://localhost"));
    assertTrue(!driver.version().isBlank() && !driver.version().contains("$"));
  }

  private static String row(DriverProperty property) {
    String shown = property.defaultValue().isEmpty() ? "" : "`" + property.defaultValue() + "`";
    return "| `%s` | %s | %s |\n".formatted(property.propertyName(), shown, property.description());
  }
}

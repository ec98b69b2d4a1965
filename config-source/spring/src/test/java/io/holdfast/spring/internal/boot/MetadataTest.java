package io.holdfast.spring.internal.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonObject;
import io.holdfast.config.core.settings.ConfigSetting;
import io.holdfast.driver.DriverProperty;
import io.holdfast.spring.internal.live.Names;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.StringJoiner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The metadata for IDEs lists every setting. {@code -Dholdfast.docs.update=true} regenerates it.
 */
@Tag("unit")
class MetadataTest {
  private static final Path FILE =
      Path.of("src/main/resources/META-INF/spring-configuration-metadata.json");

  @Test
  void listsEverySetting() throws IOException {
    StringJoiner json = new StringJoiner(",\n", "{\"properties\": [\n", "\n]}\n");
    for (ConfigSetting setting :
        EnumSet.complementOf(
            EnumSet.of(
                ConfigSetting.MORE,
                ConfigSetting.ORDINAL,
                ConfigSetting.PASSIVE_INTERCEPTORS,
                ConfigSetting.DRIVER_PREFIX))) {
      json.add(
          entry(
              setting.key(),
              setting.defaultValue(),
              setting == ConfigSetting.URL
                  ? "Connection URL of the store. Overrides the URL in spring.config.import."
                  : setting.description()));
    }
    for (DriverProperty property : DriverProperty.values()) {
      json.add(entry(ConfigSetting.driverKey(property), "", property.description()));
    }
    json.add(
        entry(
            "management.health.holdfast.enabled",
            "true",
            "Whether to add the Holdfast health indicator."));
    if (Boolean.getBoolean("holdfast.docs.update")) {
      Files.writeString(FILE, json.toString());
    }
    assertEquals(
        json.toString().lines().toList(),
        Files.readAllLines(FILE),
        "run this test with -Dholdfast.docs.update=true");
  }

  private static String entry(String key, String defaultValue, String markdown) {
    JsonObject entry = new JsonObject();
    entry.addProperty("name", Names.dashed(key));
    entry.addProperty(
        "type", defaultValue.matches("true|false") ? "java.lang.Boolean" : "java.lang.String");
    if (!defaultValue.isEmpty()) {
      entry.addProperty("defaultValue", defaultValue);
    }
    entry.addProperty(
        "description",
        markdown
            .replaceAll("\\[([^]]+)]\\([^)]+\\)", "$1")
            .replace("`", "")
            .replace("quarkus.", "spring.")
            .replace("ConfigSource", "starter"));
    return "  " + entry;
  }
}

package io.holdfast.config.internal.evidence;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.smallrye.config.SmallRyeConfigBuilder;
import io.smallrye.config.common.MapBackedConfigSource;
import java.util.Map;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigValue;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The library's own lookups. */
@Tag("unit")
class RawValuesTest {
  private static ConfigSource source(String name, int ordinal, Map<String, String> values) {
    return new MapBackedConfigSource(name, values, ordinal) {};
  }

  @Test
  void thePortThatQuarkusHasOpenedDoesNotHideTheSetting() {
    Config config =
        new SmallRyeConfigBuilder()
            .addDefaultInterceptors()
            .withProfile("prod")
            .withSources(
                source("ValueRegistryConfigSource", 1000, Map.of("quarkus.http.port", "8080")),
                source("store", 275, Map.of("%prod.quarkus.http.port", "${a}${b:90}", "a", "91")),
                source("file", 250, Map.of("quarkus.http.port", "8080")))
            .build();
    ConfigValue found = RawValues.lookUp(config, "quarkus.http.port");
    assertEquals("store", found.getSourceName());
    assertEquals("9190", found.getValue());
  }
}

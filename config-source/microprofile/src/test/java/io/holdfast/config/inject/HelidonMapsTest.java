package io.holdfast.config.inject;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.config.internal.schema.Implementation;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.Map;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** On Helidon, the name of an injected map is the prefix of its properties. */
@Tag("unit")
class HelidonMapsTest {
  @Test
  void aMapHasThePropertiesWithItsPrefix() {
    assertEquals(Map.of("size", "7", "mail.host", "post"), read("shop"));
  }

  @Test
  void aMapWithoutPropertiesIsEmpty() {
    assertEquals(Map.of(), read("office"));
  }

  private static Object read(String prefix) {
    Map<String, String> all = Map.of("shop.size", "7", "shop.mail.host", "post", "color", "red");
    Config config =
        new SmallRyeConfigBuilder()
            .withSources(new PropertiesConfigSource(all, "test", 100))
            .build();
    return new SpecifiedValues(config, Implementation.HELIDON)
        .read(new ValuePoint.Property(prefix, Map.class, Optional.empty()));
  }
}

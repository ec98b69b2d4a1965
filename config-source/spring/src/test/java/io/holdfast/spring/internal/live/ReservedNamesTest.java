package io.holdfast.spring.internal.live;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/** The store cannot set the starter's own settings, under any name that Spring takes for them. */
@Tag("unit")
class ReservedNamesTest {
  @Test
  void aNameIsReservedIfSpringBindsItUnderAReservedPrefix() {
    for (String name :
        List.of(
            "holdfast.config.url",
            "Holdfast.CONFIG.url",
            "_.holdfast.config\u200b.url",
            "holdfast[config]url",
            "holdfast.configs.url",
            "holdfast[Config].url")) {
      assertEquals(
          ConfigurationPropertyName.of("holdfast.config")
              .isAncestorOf(ConfigurationPropertyName.adapt(name, '.')),
          Values.isReserved(name),
          name);
    }
  }
}

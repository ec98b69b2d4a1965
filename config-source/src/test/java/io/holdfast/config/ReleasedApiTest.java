package io.holdfast.config;

import io.holdfast.driver.testing.PublicApi;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class ReleasedApiTest {
  @Test
  void everythingReleasedIsStillThere() throws Exception {
    PublicApi.assertKept(
        HoldfastConfigSourceProvider.class,
        Set.of("inject", "internal"),
        Path.of("src", "test", "released-api.txt"));
  }
}

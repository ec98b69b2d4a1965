package io.holdfast.driver;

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
        Connection.class, Set.of("internal"), Path.of("src", "test", "released-api.txt"));
  }
}

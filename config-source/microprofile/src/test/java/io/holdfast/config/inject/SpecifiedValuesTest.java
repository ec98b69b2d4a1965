package io.holdfast.config.inject;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.smallrye.config.SmallRyeConfigBuilder;
import jakarta.validation.constraints.Max;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How classes are filled on runtimes without SmallRye Config. */
@Tag("unit")
class SpecifiedValuesTest {
  static class Server {
    @Max(65535)
    Integer port;
  }

  private static Server read(String port) {
    SpecifiedValues values =
        new SpecifiedValues(
            new SmallRyeConfigBuilder().withDefaultValue("server.port", port).build());
    return (Server) values.read(new ValuePoint.Group(Server.class, "server"));
  }

  @Test
  void anObjectThatBreaksARuleIsRefused() {
    assertEquals(80, read("80").port);
    String reason = assertThrows(IllegalArgumentException.class, () -> read("70000")).getMessage();
    assertTrue(reason.startsWith("port ") && reason.contains("65535"), reason);
  }
}

package io.holdfast.runtimes;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The portable application on Helidon MP; run by {@code runtimes.sh helidon}. */
@Tag("process")
class OnHelidonIT extends PortableCases {
  OnHelidonIT() {
    super(ServerRuntime.HELIDON);
  }

  @Test
  void aSettingInANodeThatDidNotExistIsReadAtStartup() {
    String name = "server.connection-options.read-timeout";
    put(OWN + name, "5 minutes");
    application.await(
        application::health, data -> data.getOrDefault("startup", "").startsWith(name), name);
  }
}

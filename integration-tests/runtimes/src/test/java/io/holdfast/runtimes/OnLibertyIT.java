package io.holdfast.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The portable application on Open Liberty; run by {@code runtimes.sh liberty}. */
@Tag("process")
class OnLibertyIT extends PortableCases {
  OnLibertyIT() {
    super(ServerRuntime.LIBERTY);
  }

  @Test
  void theRuntimeIsFullySupported() {
    assertEquals(List.of(), application.logLines("not fully supported"));
  }
}

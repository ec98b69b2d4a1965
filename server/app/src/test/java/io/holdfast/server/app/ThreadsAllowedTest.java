package io.holdfast.server.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("unit")
class ThreadsAllowedTest {
  @TempDir Path system;

  private Optional<String> warning(String ofUser, String ofGroup) throws IOException {
    Files.writeString(
        system.resolve("limits"),
        "Limit                     Soft Limit           Hard Limit           Units\n"
            + "Max processes             "
            + ofUser
            + "                  unlimited            processes\n");
    Files.writeString(system.resolve("cgroup"), "1:name=old:/x\n0::/system.slice/h.service\n");
    Path group = Files.createDirectories(system.resolve("system.slice/h.service"));
    Files.writeString(group.resolve("pids.max"), ofGroup + "\n");
    return ThreadsAllowed.warning(system, system);
  }

  @Test
  void warnsOfTheLowerLimit() throws IOException {
    assertEquals(Optional.empty(), ThreadsAllowed.warning(system, system));
    assertEquals(Optional.empty(), warning("unlimited", "max"));
    assertEquals(Optional.empty(), warning("63304", "4915"));
    assertTrue(warning("63304", "100").orElseThrow().contains("is only 100:"));
    assertTrue(warning("80", "100").orElseThrow().contains("is only 80:"));
  }
}

package io.holdfast.jdbc.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Results of any size are read in little memory. */
@Tag("process")
@Tag("driver-features")
class MemoryTest {
  @Test
  void aMillionKeysFitInto64Megabytes() throws IOException, InterruptedException {
    Process query =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx64m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                ManyKeys.class.getName(),
                "SELECT key, value FROM kv WHERE key LIKE 'key/%' ORDER BY key")
            .redirectErrorStream(true)
            .start();
    String printed =
        new String(query.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    assertEquals(Integer.toString(ManyKeys.KEYS), printed);
    assertEquals(0, query.waitFor());
  }
}

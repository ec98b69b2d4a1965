package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.harness.Await;
import io.holdfast.harness.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A Spring application and the Quarkus demo read one key. */
@Tag("process")
@Tag("spring-features")
class SharedLayerIT extends WithStore {
  @Test
  void oneChangeReachesBoth(@TempDir Path folder) throws IOException {
    int port = Ports.free(1).get(0);
    Process quarkus =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Dquarkus.http.port=" + port,
                "-Dholdfast.config.url=" + URL,
                "-Dholdfast.config.startup-timeout=2m",
                "-jar",
                System.getProperty("holdfast.root")
                    + "/integration-tests/demo/target/quarkus-app/quarkus-run.jar")
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("log").toFile())
            .start();
    try {
      start(Greeter.class);
      Await.until(
          () -> greeting(port).contains("Nobody has greeted"), TIMEOUT, () -> greeting(port));
      change("config/application/greeting=shared");
      assertEquals("shared!", bean(Greeter.class).greet());
      Await.until(() -> greeting(port).contains("shared"), TIMEOUT, () -> greeting(port));
    } finally {
      quarkus.destroyForcibly().onExit().join();
      STORE.delete("config/application/greeting");
    }
  }

  private static String greeting(int port) {
    try (InputStream body =
        URI.create("http://127.0.0.1:" + port + "/greeting").toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException notListening) {
      return notListening.toString();
    }
  }
}

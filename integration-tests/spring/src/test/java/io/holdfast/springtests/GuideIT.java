package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.KeyRange;
import io.holdfast.harness.PageExample;
import io.holdfast.harness.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the settings, the bean and the commands of docs/applications/spring.md. */
@Tag("process")
@Tag("spring-features")
class GuideIT extends WithStore {
  private static final Path ROOT = Path.of(System.getProperty("holdfast.root"));

  @Test
  void theGuideWorks() throws IOException {
    String page = Files.readString(ROOT.resolve("docs/applications/spring.md"));
    assertTrue(
        Files.readString(
                ROOT.resolve(
                    "integration-tests/spring/src/test/java/io/holdfast/springtests/Greeter.java"))
            .endsWith(firstBlock(page, "java")));
    firstBlock(page, "properties")
        .replace("etcd://127.0.0.1:2379", URL)
        .lines()
        .forEach(line -> arguments.add("--" + line));
    // A deployment has these by default, and a test does not.
    arguments.add("--holdfast.config.publish-schema=true");
    arguments.add("--holdfast.config.report=true");
    start(Greeter.class);
    await(
        () ->
            has("holdfast/schemas/config/shop/", "times")
                && has("holdfast/instances/shop/", "\"id\":"));
    Map<String, String> variables =
        Map.of(
            "PATH",
            ROOT + ":" + System.getenv("PATH"),
            "HOLDFAST_ENDPOINTS",
            URL.substring("etcd://".length()),
            "HOLDFAST_DIAL_TIMEOUT",
            "60s",
            "HOLDFAST_COMMAND_TIMEOUT",
            "60s");
    for (PageExample example : PageExample.allOf(page)) {
      Programs.Outcome outcome =
          Programs.run(List.of("bash", "-c", example.command()), variables, TIMEOUT);
      assertEquals(example.output(), outcome.out(), outcome.err());
    }
    assertEquals("ahoy!ahoy!", bean(Greeter.class).greet());
  }

  private static boolean has(String prefix, String text) {
    return STORE.range(KeyRange.prefix(prefix)).keyValues().stream()
        .anyMatch(one -> one.value().asUtf8().contains(text));
  }

  private static String firstBlock(String page, String language) {
    return page.split("```" + language + "\n", 2)[1].split("```", 2)[0];
  }
}

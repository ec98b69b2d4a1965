package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.harness.Programs;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplicationAotProcessor;

/** An application behaves the same after Spring's AOT processing. */
@Tag("process")
@Tag("spring-features")
@Tag("contract")
class AotIT extends WithStore {
  private static final String CLASS_PATH = System.getProperty("java.class.path");
  private static final String EXPECTED =
      "[******, true, hello!hello!, 2, new, b, [fixed], [late (AotApplication.late()), limits.size (Limits)]]";

  @TempDir Path folder;

  @Test
  void theStoreIsReadOnlyAtRunTime() throws IOException {
    change("db.password=hunter2");
    String built = folder.resolve("built").toString();
    String main = AotApplication.class.getName();
    java(
        "build.json",
        SpringApplicationAotProcessor.class.getName(),
        main,
        built,
        built,
        built,
        "test",
        "shop");
    List<String> compilation = new ArrayList<>(List.of("-proc:none", "-cp", CLASS_PATH));
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        assertFalse(text.contains("hunter2") || text.contains(URL), file::toString);
        if (file.toString().endsWith(".java")) {
          compilation.add(file.toString());
        }
      }
    }
    assertEquals(
        0,
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, compilation.toArray(String[]::new)));

    String output = java("aot.json", "-Dspring.aot.enabled=true", main);
    assertTrue(output.contains(EXPECTED) && output.contains("without a store: hello!"), output);
    change("times", "banner", "mail.id", "fixed", "late", "limits.size");
    assertEquals(EXPECTED, AotApplication.describe(options("plain.json").toArray(String[]::new)));
    assertEquals(
        Files.readString(folder.resolve("plain.json")),
        Files.readString(folder.resolve("aot.json")));
  }

  private List<String> options(String schemaFile) {
    settings.put("holdfast.config.schema-file", folder.resolve(schemaFile));
    // The application stores invalid values, to see them rejected.
    settings.put("holdfast.config.publish-schema", "false");
    return settings.entrySet().stream().map(one -> "--" + one).toList();
  }

  private String java(String schemaFile, String... words) {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                folder.resolve("built") + File.pathSeparator + CLASS_PATH));
    command.addAll(List.of(words));
    command.addAll(options(schemaFile));
    Programs.Outcome outcome = Programs.run(command, Map.of(), TIMEOUT.multipliedBy(3));
    assertEquals(0, outcome.exitCode(), outcome.out() + outcome.err());
    return outcome.out();
  }
}

package io.holdfast.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Only the model in formats knows how a profile is written in a property name or a layer. */
@Tag("unit")
class ProfileSyntaxTest {
  @Test
  void onlyProfileNamesParsesAndWritesPrefixes() throws IOException {
    // The others encode URLs, percentages, IPv6 zones, flags, operators and environment variables.
    assertEquals(
        Set.of(
            "ProfileNames",
            "Address",
            "PercentText",
            "Stage",
            "FlagComparison",
            "Operator",
            "QuarkusValues",
            "RuntimeSchema",
            "EnvFile"),
        classesWith("'%'|\"\\^?%\"|%\\(?\\[\\^"));
  }

  @Test
  void onlyApplicationKeysWritesTheNamesOfLayers() throws IOException {
    // The folders of CoordinationKeys look like layers, but hold no configuration.
    assertEquals(
        Set.of("ApplicationKeys", "CoordinationKeys", "Layer"),
        classesWith("\",\" \\+ profile|(?i:name|application|stem|shared)(\\(\\))? \\+ \",\""));
  }

  private static Set<String> classesWith(String expression) throws IOException {
    Pattern pattern = Pattern.compile(expression);
    Set<String> names = new TreeSet<>();
    for (Path file : SourceFilesTest.SOURCES) {
      if (pattern.matcher(Files.readString(file)).find()) {
        names.add(file.getFileName().toString().replace(".java", ""));
      }
    }
    return names;
  }
}

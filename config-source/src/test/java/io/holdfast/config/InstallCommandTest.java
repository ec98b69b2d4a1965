package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The documented install command covers every library that the BOM offers. */
@Tag("unit")
class InstallCommandTest {
  private static final Path ROOT = Path.of("..");
  private static final Pattern COMMAND = Pattern.compile("mvnw install -DskipTests -pl (\\S+) -am");
  private static final Pattern ARTIFACT = Pattern.compile("<artifactId>(holdfast-[a-z-]+)<");

  @ParameterizedTest
  @ValueSource(strings = {"docs/getting-started/quickstart.md", "docs/java/first-application.md"})
  void installsEveryLibrary(String page) throws IOException {
    Matcher command = COMMAND.matcher(Files.readString(ROOT.resolve(page)));
    assertTrue(command.find(), page + " has no install command");
    Set<String> missing = artifacts("bom");
    missing.add("holdfast-quarkus-deployment");
    for (String module : command.group(1).split(",", -1)) {
      // A pom names the module and its dependencies, which -am builds too.
      if (!module.equals("bom")) {
        missing.removeAll(artifacts(module));
      }
    }
    // The driver is among those dependencies, and has its own.
    if (!missing.contains("holdfast-driver")) {
      missing.removeAll(artifacts("driver"));
    }
    assertEquals(Set.of("holdfast-bom"), missing);
  }

  private static Set<String> artifacts(String module) throws IOException {
    return ARTIFACT
        .matcher(Files.readString(ROOT.resolve(module).resolve("pom.xml")))
        .results()
        .map(match -> match.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}

package io.holdfast.server;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No bytes become objects of classes that the bytes choose. */
@AnalyzeClasses(
    packages = "io.holdfast.server",
    importOptions = {ArchitectureTest.WithoutTests.class, DeserialisationTest.Suspects.class})
@ArchTag("unit")
@Tag("unit")
class DeserialisationTest {
  private static final Pattern WAYS =
      Pattern.compile("ObjectInput|Externalizable|XMLDecoder|java.rmi|SealedObject|ObjectDataType");

  /** A class file spells out what it depends on; to import all of them would take many seconds. */
  static final class Suspects implements ImportOption {
    @Override
    public boolean includes(Location location) {
      try (InputStream bytes = location.asURI().toURL().openStream()) {
        return WAYS.matcher(new String(bytes.readAllBytes(), StandardCharsets.ISO_8859_1)).find();
      } catch (IOException unreadable) {
        throw new UncheckedIOException(unreadable);
      }
    }
  }

  /** MVStore's type for keys and values of any class is one more way to Java's serialisation. */
  @ArchTest
  static final ArchRule nothingIsDeserialised =
      noClasses()
          .should()
          .dependOnClassesThat()
          .haveNameMatching(
              "java\\.io\\.(ObjectInput|ObjectInputStream|Externalizable)"
                  + "|java\\.beans\\.XMLDecoder|java\\.rmi\\..*|javax\\.crypto\\.SealedObject"
                  + "|org\\.h2\\.mvstore\\.type\\.ObjectDataType")
          .allowEmptyShould(true);

  /** By their sources: most of their classes are not on this class path. */
  @Test
  void theLibrariesDeserialiseNothingEither() throws IOException {
    for (String module :
        List.of(
            "config-source/adapters/common",
            "config-source/adapters/openfeature",
            "config-source/adapters/quarkus-scheduler",
            "config-source/adapters/shedlock",
            "config-source/adapters/spring-cloud-discovery",
            "config-source/adapters/stork",
            "driver/api",
            "driver/core",
            "driver/cdi",
            "config-source/formats",
            "driver/jdbc",
            "config-source/core",
            "config-source/microprofile",
            "config-source/spring")) {
      try (Stream<Path> files = Files.walk(Path.of("../..", module, "src/main/java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          assertFalse(WAYS.matcher(Files.readString(file)).find(), file::toString);
        }
      }
    }
  }
}

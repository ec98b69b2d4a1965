package io.holdfast.server.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What would slow down every start with TLS stays out of the packaged libraries. */
@Tag("process")
class PackagedJarsIT {
  private static final Path LIBRARIES = Path.of("target", "quarkus-app", "lib", "main");

  @Test
  void noLibraryIsSigned() throws IOException {
    assertEquals(List.of(), librariesWith("META-INF/[^/]+[.]SF"));
  }

  @Test
  void nettyFindsNoProviderOfBouncyCastle() throws IOException {
    assertFalse(librariesWith("org/bouncycastle/openssl/PEMParser[.]class").isEmpty());
    assertEquals(List.of(), librariesWith(".*/BouncyCastleProvider[.]class"));
  }

  private static List<Path> librariesWith(String entryPattern) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> libraries = Files.list(LIBRARIES)) {
      for (Path library : libraries.toList()) {
        try (ZipFile jar = new ZipFile(library.toFile())) {
          if (jar.stream().map(ZipEntry::getName).anyMatch(name -> name.matches(entryPattern))) {
            found.add(library.getFileName());
          }
        }
      }
    }
    return found;
  }
}

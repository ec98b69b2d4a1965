package io.holdfast.server.cli.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("unit")
class LibrariesTest {
  @TempDir Path directory;
  @TempDir Path server;
  @TempDir Path repository;

  @Test
  void writesOnlyWhatDiffers() throws IOException {
    Libraries libraries = libraries("1.0.0");
    assertEquals(3, libraries.installInto(repository));
    assertEquals(0, libraries.installInto(repository));

    Path folder = repository.resolve("org/example/holdfast-driver/1.0.0");
    Path jar = Files.writeString(folder.resolve("holdfast-driver-1.0.0-all.jar"), "downloaded");
    Path origins = Files.writeString(folder.resolve("_remote.repositories"), "x.jar>elsewhere=");
    assertEquals(1, libraries.installInto(repository));
    assertEquals("jar", Files.readString(jar));
    assertTrue(Files.readString(origins).contains("holdfast-driver-1.0.0-all.jar>=\n"));
    assertFalse(Files.exists(folder.resolve("maven-metadata-local.xml")));
  }

  @Test
  void marksASnapshotAsLocal() throws IOException {
    libraries("2-SNAPSHOT").installInto(repository);
    Path folder = repository.resolve("org/example/holdfast-driver/2-SNAPSHOT");
    assertTrue(Files.readString(folder.resolve("maven-metadata-local.xml")).contains("localCopy"));
  }

  @Test
  void addsOnlyTheListedServerFilesToTheTestingJar() throws IOException {
    Files.writeString(server.resolve("older-release.jar"), "old");
    libraries("1").installInto(repository);
    Path jar = repository.resolve("org/example/holdfast-testing/1/holdfast-testing-1.jar");
    try (ZipFile testing = new ZipFile(jar.toFile());
        ZipInputStream inner =
            new ZipInputStream(
                testing.getInputStream(testing.getEntry("io/holdfast/testing/server.zip")))) {
      assertNotNull(testing.getEntry("Own.class"));
      assertEquals("server.jar", inner.getNextEntry().getName());
      assertEquals("server", new String(inner.readAllBytes(), UTF_8));
      assertNull(inner.getNextEntry());
    }
  }

  @Test
  void leavesNoPartialJar() throws IOException {
    Libraries libraries = libraries("1");
    Files.delete(server.resolve("server.jar"));
    assertThrows(NoSuchFileException.class, () -> libraries.installInto(repository));
    try (Stream<Path> files = Files.list(repository.resolve("org/example/holdfast-testing/1"))) {
      assertEquals(0, files.count());
    }
  }

  private Libraries libraries(String version) throws IOException {
    String pom = "holdfast-driver-" + version + ".pom";
    String jar = "holdfast-driver-" + version + "-all.jar";
    String testing = "holdfast-testing-" + version + ".jar.without-server";
    Files.writeString(directory.resolve(pom), "pom");
    Files.writeString(directory.resolve(jar), "jar");
    try (ZipOutputStream zip =
        new ZipOutputStream(Files.newOutputStream(directory.resolve(testing)))) {
      zip.putNextEntry(new ZipEntry("Own.class"));
    }
    Files.writeString(server.resolve("server.jar"), "server");
    Files.writeString(
        directory.resolve(Libraries.INDEX),
        "group=org.example\nserver=server.jar\nversion=%s\nfiles=%s,%s,%s"
            .formatted(version, pom, jar, testing));
    return Libraries.read(directory, server);
  }
}

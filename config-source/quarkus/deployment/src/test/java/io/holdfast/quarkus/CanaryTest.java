package io.holdfast.quarkus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.testing.StoreOfJvm;
import io.holdfast.testing.TestStore;
import io.quarkus.test.ProdBuildResults;
import io.quarkus.test.ProdModeTestResults;
import io.quarkus.test.QuarkusProdModeTest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An application is built while its store can be reached: no value of it gets into the build. */
@Tag("process")
class CanaryTest {
  private static final String CANARY = "canary-5a1f";

  private static StoreOfJvm store;

  /** Before the application is built. */
  @RegisterExtension
  @Order(1)
  static final BeforeAllCallback STORE = context -> startStore();

  @Order(2)
  @RegisterExtension
  static final QuarkusProdModeTest APPLICATION =
      new QuarkusProdModeTest().withApplicationRoot(jar -> jar.addClass(Greeter.class));

  @ProdBuildResults private ProdModeTestResults results;

  private static void startStore() {
    store = StoreOfJvm.start();
    TestStore keys = TestStore.running().orElseThrow();
    keys.put("config/application/greeting", CANARY);
    // Such a value would become a default of the artifact.
    keys.put("config/application/quarkus.log.file.path", CANARY);
  }

  @AfterAll
  static void end() {
    store.close();
  }

  @Test
  void nothingOfTheStoreIsInTheArtifact() throws IOException {
    List<String> names = new ArrayList<>();
    List<String> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(results.getBuildDir())) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        search(file.getFileName().toString(), Files.readAllBytes(file), names, found);
      }
    }
    assertTrue(names.stream().anyMatch(name -> name.endsWith("Greeter.class")), names::toString);
    assertEquals(List.of(), found);
  }

  private static void search(String name, byte[] content, List<String> names, List<String> found)
      throws IOException {
    names.add(name);
    if (new String(content, StandardCharsets.ISO_8859_1).contains(CANARY)) {
      found.add(name);
    }
    if (name.endsWith(".jar")) {
      try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(content))) {
        for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
          search(name + "/" + entry.getName(), zip.readAllBytes(), names, found);
        }
      }
    }
  }
}

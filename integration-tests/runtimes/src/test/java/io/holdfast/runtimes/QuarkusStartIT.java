package io.holdfast.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.testing.FakeNames;
import io.holdfast.harness.RealStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which store, layers and settings each kind of Quarkus build starts with. */
@Tag("process")
@Tag("framework-changes")
class QuarkusStartIT {
  private static RealStore store;
  private static Connection connection;

  @TempDir private Path directory;

  @BeforeAll
  static void startStore() {
    store = RealStore.borrow();
    connection = Drivers.connect(store.url() + "?requestTimeout=60s");
    for (String layer : List.of("config/ways/", "config/ways,prod/", "config/ways,staging/")) {
      connection.put(layer + "region", layer);
      connection.put(layer + "greeting", layer);
    }
    connection.put("config/ways,prod/zone", "production");
    connection.put("teams/ways/region", "teams");
  }

  @AfterAll
  static void stopStore() {
    connection.close();
    store.close();
  }

  /** The application's files make {@code holdfast.config.url} of it, for each profile. */
  private static List<String> options(String... more) {
    return Stream.concat(Stream.of("-Dways.store=" + store.url()), Stream.of(more)).toList();
  }

  @Test
  void aBuildForStagingReadsNothingOfProduction() throws IOException {
    try (RunningApplication application =
        RunningApplication.start(QuarkusBuild.STAGING, directory, options())) {
      assertRunsWith(store.endpoint(), "staging", application);
      // A filter is created during static initialization, and remembers what it had then.
      assertEquals("start", application.header("First-Zone"));
      assertEquals("absent", application.read("lookups", "value zone"));
      assertEquals(List.of(), application.logLines("ways,prod"));
    }
  }

  @Test
  void aProfileGivenAtTheStartWinsOverThatOfTheBuild() throws IOException {
    try (RunningApplication application =
        RunningApplication.start(
            QuarkusBuild.FAST_JAR, directory, options("-Dquarkus.profile=staging"))) {
      // Depending on the version of Quarkus, only the second Config has the instance's name, which
      // the build for prod has recorded. It then gets a source of its own.
      assertRunsWith(store.endpoint(), "staging", application, 2);
      assertEquals("start", application.header("First-Zone"));
      application.await(
          QuarkusStartIT::reportsOfStaging,
          all -> all.size() == 1 && all.get(0).contains("\"id\""),
          "one report");
      connection.put("config/ways,staging/motto", "staged");
      application.await("fields", "motto", "staged");
      assertEquals(1, reportsOfStaging().size());
    }
  }

  /** Quarkus disables JNDI, through which the JDK's DNS client is usually reached. */
  @Test
  void anUberJarFindsItsStoreInDnsReadsItsProfileAndFollows() throws IOException {
    String service = "_etcd-client._tcp.store.test";
    try (FakeNames dns = new FakeNames()) {
      dns.records.put(
          service, List.of("0 0 " + store.endpoint().replaceFirst(".*:", "") + " localhost"));
      List<String> options =
          List.of("-Dways.store=etcd+srv://store.test", "-Dholdfast.dns.server=" + dns.address());
      try (RunningApplication application =
          RunningApplication.start(QuarkusBuild.UBER_JAR, directory, options)) {
        assertRunsWith(service, "prod", application);
        assertEquals("production", application.header("Zone"));
        connection.put("config/ways,prod/motto", "new");
        application.await("fields", "motto", "new");
      }
    }
  }

  private static List<String> reportsOfStaging() {
    return connection.range(KeyRange.prefix("holdfast/instances/ways/")).keyValues().stream()
        .map(report -> report.value().asUtf8())
        .filter(report -> report.contains("ways,staging"))
        .toList();
  }

  private static void assertRunsWith(
      String endpoint, String profile, RunningApplication application) {
    assertRunsWith(endpoint, profile, application, 1);
  }

  private static void assertRunsWith(
      String endpoint, String profile, RunningApplication application, int sourcesMax) {
    String layer = "config/ways," + profile + "/";
    assertEquals(layer, application.ways().get("field"));
    assertEquals(layer, application.header("Region"));
    List<String> lines = application.logLines("Holdfast config source");
    assertTrue(!lines.isEmpty() && lines.size() <= sourcesMax, application::log);
    String expected =
        "store %s, profiles [%s], layers %s > config/ways/".formatted(endpoint, profile, layer);
    assertTrue(lines.stream().allMatch(line -> line.contains(expected)), lines::toString);
  }

  @Test
  void settingsAreReadWhereverQuarkusReadsItsOwn() throws IOException {
    Path file = directory.resolve("elsewhere.properties");
    Files.writeString(file, "holdfast.config.prefix=teams/\nholdfast.config.report=true\n");
    try (RunningApplication application =
        RunningApplication.start(
            QuarkusBuild.FAST_JAR, directory, options("-Dquarkus.config.locations=" + file))) {
      assertEquals("teams", application.header("Region"), "from quarkus.config.locations");
      assertEquals("280", application.read("lookups", "ordinal region"), "from application.yaml");
      application.await(
          () ->
              connection.range(KeyRange.prefix("holdfast/instances/ways/")).keyValues().stream()
                  .map(
                      report ->
                          RunningApplication.json(report.value().asUtf8()).getString("instance"))
                  .toList(),
          List.of("named-in-the-profile-file")::equals,
          "the name from application-prod.properties");
    }
  }

  @Test
  void aSourceThatIsOffSaysWhy() throws IOException {
    List<String> options = options("-Dholdfast.config.enabled=false", "-Dregion=given");
    try (RunningApplication application =
        RunningApplication.start(QuarkusBuild.FAST_JAR, directory, options)) {
      assertEquals("start", application.ways().get("field"));
      assertEquals("refused", application.read("guards", "vault"));
      List<String> lines = application.logLines("Holdfast config source");
      assertEquals(1, lines.size(), application::log);
      assertTrue(
          lines.get(0).matches(".*source is off: .*holdfast.config.enabled.*"), lines::toString);
    }
  }

  @Test
  void aMisspelledNameInTheApplicationsOwnFileStillFailsTheStart() throws IOException {
    Path config = Files.createDirectories(directory.resolve("config"));
    Files.writeString(config.resolve("application.properties"), "post.hots=typo\n");
    try (RunningApplication application =
        RunningApplication.launch(QuarkusBuild.FAST_JAR, directory, options())) {
      assertNotEquals(0, application.awaitExit());
      assertTrue(
          application.logLines("post.hots").stream()
              .anyMatch(line -> line.contains("does not map to any root")),
          application::log);
    }
  }
}

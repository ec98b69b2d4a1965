package io.holdfast.logs;

import static io.holdfast.logs.ApplicationLogsIT.GRPC;
import static io.holdfast.logs.ApplicationLogsIT.SPRING;
import static io.holdfast.logs.ApplicationLogsIT.WELD;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.JavaProcess;
import io.holdfast.harness.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Configuration, coordination, JDBC and an application's own H2 on one class path, as the user of
 * {@code application create}. The driver's classes are then in two jars, so both orders are tried.
 */
@Tag("process")
@Tag("driver-features")
class OneClassPathIT {
  private static final String EVERYTHING =
      "configured ahoy, queried ahoy by KEY, caught org.h2.jdbc.JdbcSQLSyntaxErrorException,"
          + " paid in H2 2.3.232";

  @TempDir static Path directory;
  private static Cluster cluster;

  @BeforeAll
  static void createApplication() throws IOException {
    Path password = Files.writeString(directory.resolve("password"), "root-password");
    cluster =
        Cluster.start(
            Flavor.HOLDFAST,
            1,
            directory,
            "--bcrypt-cost=4",
            "--initial-root-password-file=" + password);
    holdfast("application", "create", "shop", "--no-encryption", "--password-dir=" + directory);
    holdfast("put", "config/shop/greeting", "ahoy");
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "config-source driver-cdi driver-all jdbc driver api",
        "jdbc driver api config-source driver-cdi driver-all"
      })
  void onCdi(String ownJars) throws Exception {
    assertEquals(EVERYTHING, run(DatabaseApplication.Cdi.class, ownJars, WELD + "|h2-|" + GRPC));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"spring-boot-starter jdbc driver api", "jdbc driver api spring-boot-starter"})
  void onSpring(String ownJars) throws Exception {
    assertEquals(
        EVERYTHING, run(DatabaseApplication.Spring.class, ownJars, SPRING + "|h2-|" + GRPC));
  }

  @Test
  void theJdbcDriverNeedsNoH2() throws Exception {
    assertEquals(
        "queried ahoy by KEY, caught io.holdfast.jdbc.shaded.h2.jdbc.JdbcSQLSyntaxErrorException",
        run(DatabaseApplication.WithoutH2.class, "jdbc driver api", GRPC));
  }

  private static String run(Class<?> main, String ownJars, String libraries) throws Exception {
    String url =
        "etcd://shop-prod@%s?connectTimeout=60s&requestTimeout=60s&passwordFile=shop-prod.password"
            .formatted(cluster.endpoints());
    List<String> arguments =
        List.of(
            "-Djdbc.url=jdbc:" + url,
            "-Dholdfast.config.url=" + url,
            "-Dspring.config.import=holdfast:" + url,
            "-Dmp.config.profile=prod",
            "-Dspring.profiles.active=prod",
            "-Dholdfast.config.application=shop",
            "-Dholdfast.config.local-cache=false",
            "-Dholdfast.config.startup-timeout=2m",
            "-cp",
            ApplicationLogsIT.Client.classPath(ownJars, libraries),
            main.getName());
    try (JavaProcess application = new JavaProcess(JavaProcess.OWN_JAVA, directory, arguments)) {
      application.await("result: ");
      return application.stop().replaceFirst("(?s).*result: ([^\r\n]*).*", "$1");
    }
  }

  private static void holdfast(String... words) {
    List<String> command = new ArrayList<>(List.of(Flavor.launcher().toString()));
    command.addAll(List.of(words));
    command.addAll(List.of("--endpoints=" + cluster.endpoints(), "--user=root:root-password"));
    command.addAll(List.of("--dial-timeout=60s", "--command-timeout=60s"));
    Programs.Outcome outcome =
        Programs.run(command, Map.of("HOLDFAST_BUILD", "never"), Duration.ofMinutes(2));
    assertEquals(0, outcome.exitCode(), outcome.err());
  }
}

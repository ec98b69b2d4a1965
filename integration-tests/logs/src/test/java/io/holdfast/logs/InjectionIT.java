package io.holdfast.logs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.holdfast.driver.Connection;
import io.holdfast.driver.CredentialsProvider;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.JavaProcess;
import io.holdfast.harness.Programs;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the packaged jars on Weld, with the lines and the user of {@code application create}. */
@Tag("process")
@Tag("library-features")
class InjectionIT {
  @TempDir Path directory;

  @Test
  void thePrintedLinesServeEveryBean() throws Exception {
    Path password = Files.writeString(directory.resolve("password"), "root-password");
    try (Cluster cluster =
            Cluster.start(
                Flavor.HOLDFAST,
                1,
                directory,
                "--bcrypt-cost=4",
                "--initial-root-password-file=" + password);
        Connection root =
            Drivers.connect(
                "etcd://root@%s?requestTimeout=60s&passwordFile=%s"
                    .formatted(cluster.endpoints(), password))) {
      writeSettings(cluster);
      try (JavaProcess application = start()) {
        application.await("coordinating");
        assertEquals(5, keys(root));
        // The injected lock and registration, and a second key of the candidate.
        assertEquals(3, named(root));
        String log = application.stop();
        assertEquals(0, keys(root), log);
        assertFalse(log.contains("Exception") || log.contains("readiness is DOWN"), log);
      }
      try (JavaProcess application = start()) {
        application.await("coordinating");
        cluster.member(0).kill();
        Files.createFile(directory.resolve("outage"));
        application.await("readiness [UP]");
      }
    }
  }

  private static long keys(Connection root) {
    return root.range(KeyRange.prefix("holdfast/coordination/config/shop,prod/")).count()
        + root.range(KeyRange.prefix("holdfast/services/config/@prod/shop/")).count();
  }

  private static long named(Connection root) {
    return Stream.of("holdfast/coordination/", "holdfast/services/")
        .flatMap(prefix -> root.range(KeyRange.prefix(prefix)).keyValues().stream())
        .filter(one -> one.value().asUtf8().contains("shop-7"))
        .count();
  }

  /** A credentials provider takes the place of the password file. */
  private void writeSettings(Cluster cluster) throws IOException {
    Programs.Outcome created =
        Programs.run(
            List.of(
                Flavor.launcher().toString(),
                "application",
                "create",
                "shop",
                "--no-encryption",
                "--password-dir=" + directory,
                "--endpoints=" + cluster.endpoints(),
                "--user=root:root-password",
                "--dial-timeout=60s",
                "--command-timeout=60s"),
            Map.of("HOLDFAST_BUILD", "never"),
            Duration.ofMinutes(2));
    assertEquals(0, created.exitCode(), created.err());
    String provider = CoordinatingApplication.Vault.class.getName();
    Path services = Files.createDirectories(directory.resolve("classes/META-INF/services"));
    Files.writeString(services.resolve(CredentialsProvider.class.getName()), provider);
    Files.writeString(
        services.resolveSibling("microprofile-config.properties"),
        created.out().replaceAll("passwordFile=.*", "requestTimeout=60s")
            + "holdfast.config.driver.credentialsProvider="
            + provider);
  }

  private JavaProcess start() throws IOException {
    return new JavaProcess(
        JavaProcess.OWN_JAVA,
        directory,
        List.of(
            "-Dmp.config.profile=prod",
            "-Dholdfast.config.instance=shop-7",
            "-Dholdfast.config.local-cache=false",
            "-Dholdfast.config.startup-timeout=2m",
            "-cp",
            "classes"
                + File.pathSeparator
                + ApplicationLogsIT.Client.CONFIG_SOURCE_AND_CDI.classPath(),
            CoordinatingApplication.class.getName()));
  }
}

package io.holdfast.runtimes;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.harness.Ports;
import io.holdfast.harness.RealStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Open Liberty without the feature that propagates a module's context; run by {@code runtimes.sh
 * liberty}.
 */
@Tag("process")
class WithoutConcurrentOnLibertyIT {
  @TempDir Path directory;

  private static List<String> command(Path own, Launcher.Ports ports, List<String> options)
      throws IOException {
    List<String> command = EnterpriseServer.LIBERTY.command(own, ports, options);
    Path settings = own.resolve("servers/ways/server.xml");
    Files.writeString(
        settings,
        Files.readString(settings).replaceAll("<feature>(concurrent|enterpriseBeans).*", ""));
    return command;
  }

  @Test
  void theRollbackNamesTheMissingFeature() throws IOException {
    Launcher liberty =
        new Launcher() {
          @Override
          public List<String> command(Path own, Ports ports, List<String> options)
              throws IOException {
            return WithoutConcurrentOnLibertyIT.command(own, ports, options);
          }

          @Override
          public Map<String, String> environment(Path own, List<String> options) {
            return EnterpriseServer.LIBERTY.environment(own, options);
          }
        };
    try (RealStore store = RealStore.borrow();
        Connection connection = Drivers.connect(store.url() + "?requestTimeout=60s")) {
      String settings =
          "holdfast.config.application=shop\nholdfast.config.report=true\nholdfast.config.url="
              + store.url();
      Path war = EnterpriseServer.LIBERTY.file(directory, "naming.war");
      Files.createDirectories(war.getParent());
      Files.write(
          war, Archive.war("naming").withLibraryIn("WEB-INF/lib").withProperties(settings).bytes());
      try (RunningApplication server = RunningApplication.launch(liberty, directory, List.of())) {
        server.awaitLog(Pattern.compile("CWWKZ0001I.*naming"));
        server.await(
            () -> connection.range(KeyRange.prefix("holdfast/instances/shop/")).keyValues(),
            all -> all.stream().anyMatch(one -> one.value().asUtf8().contains("\"id\"")),
            "a report");
        new OneStage(connection, server, "config/shop/mode", "good", Duration.ZERO)
            .assertRolledBack("needs the Liberty features concurrent and jndi");
      }
    }
  }
}

package io.holdfast.spring.files;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.OperationsGuide;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;

/** Runs the commands of docs/migrate/spring-cloud-config.md on the files that it shows. */
@Tag("process")
@Tag("spring-features")
class CloudConfigGuideIT {
  private static final String PAGE = "migrate/spring-cloud-config.md";
  private static final Pattern FILE = Pattern.compile("(?s)```yaml\\n# (\\S+)\\n(.*?)```");

  @Test
  void theRepositoryMovesInOneCommand(@TempDir Path work) throws IOException {
    Path repository = Files.createDirectory(work.resolve("repository"));
    Matcher files =
        FILE.matcher(Files.readString(Path.of(System.getProperty("holdfast.root"), "docs", PAGE)));
    while (files.find()) {
      Files.writeString(repository.resolve(files.group(1)), files.group(2));
    }
    Binder spring =
        new Binder(ConfigurationPropertySources.from(BoundValues.load(repository, "prod")));
    try (Cluster cluster = Cluster.start(Flavor.HOLDFAST, 1, work);
        OperationsGuide guide = new OperationsGuide(work)) {
      Map<String, String> variables =
          Map.of("REPOSITORY", repository.toString(), "HOLDFAST_ENDPOINTS", cluster.endpoints());
      guide.walk(PAGE, "Move the repository", variables);
      String shown = guide.walk(PAGE, "Check the result", variables).replaceAll(" +", " ");
      for (String name : List.of("pool.max-size", "logging.level.org.acme", "orders.page-size")) {
        assertTrue(shown.contains(name + " " + spring.bind(name, String.class).get() + " "), shown);
      }
      String served = guide.walk(PAGE, "Step 1: Switch the server's URL", variables);
      assertTrue(served.contains("max-size: 50"), served);
    }
  }
}

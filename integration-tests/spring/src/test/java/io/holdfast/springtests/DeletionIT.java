package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.logging.LoggingSystem;

/** A deletion restores what was there before the store set a value. */
@Tag("process")
@Tag("spring-features")
class DeletionIT extends WithStore {
  private void useLogbackFile(Path folder) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("logback.xml"),
            """
        <configuration>
          <logger name="acme.early" level="ERROR"/>
          <logger name="acme.late" level="INFO"/>
          <logger name="acme.grouped" level="OFF"/>
          <root level="WARN"/>
        </configuration>
        """);
    // Another test's context may still be open, and Boot would then keep its logging setup.
    LoggingSystem.get(getClass().getClassLoader()).cleanUp();
    settings.remove("logging.level.root");
    settings.put("logging.config", file.toString());
    settings.put("logging.group.mine", "acme.grouped");
  }

  private String levels(String... loggers) {
    return Stream.of(loggers)
        .map(bean(LoggingSystem.class)::getLoggerConfiguration)
        .map(one -> one.getEffectiveLevel().name())
        .collect(Collectors.joining(" "));
  }

  @Test
  void theValuesOfSharedLayersReturnInTheirOrder() {
    settings.put("holdfast.config.shared-layers[0]", name + "-kafka");
    settings.put("holdfast.config.shared-layers[1]", name + "-db");
    String weaker = "config/" + name + "-kafka/region";
    String stronger = "config/" + name + "-db/region";
    change(weaker + "=kafka", stronger + "=db", "region=own");
    start();
    assertEquals("own", context.getEnvironment().getProperty("region"));
    change("region");
    assertEquals("db", context.getEnvironment().getProperty("region"));
    change(stronger);
    assertEquals("kafka", context.getEnvironment().getProperty("region"));
  }

  @Test
  void theRootLevelReturns(@TempDir Path folder) throws IOException {
    useLogbackFile(folder);
    start();
    change("logging.level.root=DEBUG");
    assertEquals("DEBUG", levels("ROOT"));
    change("logging.level.root");
    assertEquals("WARN", levels("ROOT"));
    assertEquals(Map.of(), config().rejected());
  }

  @Test
  void theLevelsOfTheLoggingFileReturn(@TempDir Path folder) throws IOException {
    useLogbackFile(folder);
    change("logging.level.acme.early=DEBUG", "logging.level.root=ERROR");
    start();
    change("logging.level.acme.late=DEBUG", "logging.level.mine=DEBUG");
    change("logging.level.acme.late=TRACE");
    change("logging.level.acme.early", "logging.level.acme.late", "logging.level.mine");
    assertEquals("ERROR INFO OFF", levels("acme.early", "acme.late", "acme.grouped"));
    change("logging.level.root");
    assertEquals("WARN", levels("ROOT"));
  }

  static class Titled {
    @Value("${title:#{null}}")
    String title = "initial";
  }

  @Test
  void anOptionalFieldReturnsToItsInitializer() {
    change("title=stored");
    start(Titled.class);
    change("title");
    assertEquals("initial", bean(Titled.class).title);
  }

  @ConfigurationProperties("shop")
  static class Defaults {
    @Value("${default-size:5}")
    int size;

    final Map<String, Integer> limits = new TreeMap<>(Map.of("a", 1));
    final List<String> hosts = new ArrayList<>(List.of("x", "y"));

    public void setSize(int size) {
      this.size = size;
    }

    public Map<String, Integer> getLimits() {
      return limits;
    }

    public List<String> getHosts() {
      return hosts;
    }
  }

  @Test
  void fieldsMapsAndListsReturnToTheirDefaults() {
    change("shop.size=9", "shop.limits.a=2", "shop.limits.b=3", "shop.hosts[0]=z");
    start(Defaults.class);
    change("shop.size", "shop.limits.a", "shop.limits.b", "shop.hosts[0]");
    Defaults shop = bean(Defaults.class);
    assertEquals("5 {a=1} [x, y]", shop.size + " " + shop.limits + " " + shop.hosts);
  }
}

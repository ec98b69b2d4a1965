package io.holdfast.releases;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.harness.Await;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Metrics;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.enterprise.inject.se.SeContainerInitializer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * An application of the libraries, run as a process. Its arguments are settings ({@code
 * name=value}) and the names of the properties to print. With {@code --cdi} it starts a container,
 * uses the injected connection, and prints the libraries' metrics and health checks too.
 */
final class Application {
  private Application() {}

  public static void main(String[] arguments) throws ReflectiveOperationException {
    List<String> names = applySettings(arguments);
    ObjectNode report = Facts.object();
    if (names.remove("--cdi")) {
      Metrics.addRegistry(new SimpleMeterRegistry());
      try (SeContainer container = SeContainerInitializer.newInstance().initialize()) {
        Class<?> connection = Class.forName("io.holdfast.driver.Connection");
        connection.getMethod("get", String.class).invoke(container.select(connection).get(), "a");
        report.set("metrics", metrics());
        report.set("properties", properties(names));
        report.set("health", HealthChecks.of(container));
      }
    } else {
      report.set("properties", properties(names));
    }
    System.out.println(report);
    System.exit(0);
  }

  /** Sets the settings as system properties, and returns the other arguments. */
  static List<String> applySettings(String[] arguments) {
    List<String> names = new ArrayList<>();
    for (String argument : arguments) {
      String[] setting = argument.split("=", 2);
      if (setting.length == 2) {
        System.setProperty(setting[0], setting[1]);
      } else {
        names.add(argument);
      }
    }
    return names;
  }

  private static ObjectNode properties(List<String> names) {
    Config config = ConfigProvider.getConfig();
    ObjectNode properties = Facts.object();
    for (String name : names) {
      properties.put(name, config.getOptionalValue(name, String.class).orElse(null));
    }
    awaitSavedValues();
    return properties;
  }

  /** The libraries write the file in the background. */
  static void awaitSavedValues() {
    String saved = System.getProperty("holdfast.config.saved-values");
    if (saved != null) {
      Await.until(
          () -> Files.exists(Path.of(saved)), Scenario.PATIENCE, () -> saved + " is missing");
    }
  }

  private static ObjectNode metrics() {
    Map<String, ObjectNode> metrics = new TreeMap<>();
    for (Meter meter : Metrics.globalRegistry.getMeters()) {
      Meter.Id id = meter.getId();
      ObjectNode metric = Facts.object().put("type", id.getType().name().toLowerCase(Locale.ROOT));
      metric.put("unit", id.getBaseUnit());
      metric.set("labels", Facts.setOf(id.getTags().stream().map(Tag::getKey).toList()));
      metrics.put(id.getName(), metric);
    }
    return Facts.object().setAll(metrics);
  }
}

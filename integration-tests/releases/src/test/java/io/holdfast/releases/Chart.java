package io.holdfast.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.harness.Programs;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.yaml.snakeyaml.Yaml;

/** Renders the Helm chart of a build, with values that are each one line of YAML. */
final class Chart {
  /** Before the values, this selects the release's defaults, as Helm's option does. */
  private static final String REUSE = "--reuse-values ";

  private static final String REFUSED = "refused";

  private final Path chart;
  private final Path reusing;
  private final Path values;
  private final String version;

  Chart(Build build, Release release, Path scratch) throws IOException {
    chart = build.root().resolve("k8s/chart");
    reusing = Files.createDirectories(scratch).resolve("reusing");
    values = scratch.resolve("values.yaml");
    Map<String, Object> metadata = new Yaml().load(Files.readString(chart.resolve("Chart.yaml")));
    version = metadata.get("appVersion").toString();
    try (Stream<Path> files = Files.walk(chart, FileVisitOption.FOLLOW_LINKS)) {
      for (Path file : files.toList()) {
        Files.copy(file, reusing.resolve(chart.relativize(file)));
      }
    }
    Files.copy(
        release.chartDefaults(),
        reusing.resolve("values.yaml"),
        StandardCopyOption.REPLACE_EXISTING);
  }

  /** Records those lines of {@code chart-values.txt} that the release renders. */
  static void record(Build build, Release release, Path scratch) throws IOException {
    Files.createDirectory(release.manifests().getParent());
    Files.copy(build.root().resolve("k8s/chart/values.yaml"), release.chartDefaults());
    Chart chart = new Chart(build, release, scratch);
    Facts all = chart.render(Scenario.steps(Build.module().resolve("chart-values.txt")));
    List<String> rendered = all.names().stream().filter(n -> !all.get(n).has(REFUSED)).toList();
    all.names().stream()
        .filter(line -> !rendered.contains(line))
        .forEach(line -> System.out.println("not recorded: " + line + "\n  " + all.get(line)));
    assertEquals(
        List.of(), all.only(rendered).brokenIn(chart.render(rendered)), "the manifests vary");
    all.only(rendered).write(release.manifests());
  }

  /** Returns the objects for each line by kind and name, or else Helm's message. */
  Facts render(List<String> lines) throws IOException {
    Facts facts = new Facts();
    for (String line : lines) {
      boolean reuse = line.startsWith(REUSE);
      Files.writeString(values, reuse ? line.substring(REUSE.length()) : line);
      String directory = (reuse ? reusing : chart).toString();
      Programs.Outcome outcome =
          Programs.run(
              List.of("helm", "template", "holdfast", directory, "-n=store", "-f=" + values),
              Map.of(),
              Scenario.PATIENCE);
      facts.put(
          line,
          outcome.exitCode() == 0
              ? Facts.object().set("objects", objects(outcome.out().replace(version, "VERSION")))
              : Facts.object().put(REFUSED, outcome.err()));
    }
    return facts;
  }

  private static ObjectNode objects(String manifests) {
    ObjectNode objects = Facts.object();
    for (Object document : new Yaml().loadAll(manifests)) {
      if (document != null) {
        ObjectNode object = Facts.JSON.valueToTree(document);
        String name = object.at("/metadata/name").asText();
        String kind = object.get("kind").asText();
        if (kind.equals("Job")) {
          // Each attempt has a name of its own.
          name = name.replaceFirst("-\\p{XDigit}+$", "");
          object.withObjectProperty("metadata").remove("name");
        }
        if (kind.equals("PrometheusRule")) {
          // The alerts have their own tests.
          object.remove("spec");
        }
        objects.set(kind + " " + name, comparable("", object));
      }
    }
    return objects;
  }

  /** Turns arguments and lists of named entries into objects, so that they may grow. */
  private static JsonNode comparable(String field, JsonNode value) {
    ObjectNode result = Facts.object();
    if (value.isObject()) {
      for (Map.Entry<String, JsonNode> entry : value.properties()) {
        JsonNode inner = entry.getValue();
        if (!inner.isNull() && !(inner.isArray() && inner.isEmpty())) {
          result.set(entry.getKey(), comparable(entry.getKey(), inner));
        }
      }
    } else if (value.isArray() && field.equals("args")) {
      for (JsonNode argument : value) {
        // As for the server, the last of a repeated flag wins.
        String[] parts = argument.asText().split("=", 2);
        result.put(parts[0], parts.length == 2 ? parts[1] : "");
      }
    } else if (value.isArray() && value.valueStream().allMatch(entry -> entry.has("name"))) {
      value.forEach(entry -> result.set(entry.get("name").asText(), comparable("", entry)));
    } else {
      return value;
    }
    return result;
  }
}

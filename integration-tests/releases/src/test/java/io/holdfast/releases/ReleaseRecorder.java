package io.holdfast.releases;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Writes the record of a release from its build. No build runs it by itself; {@code
 * integration-tests/record-release.sh} does.
 */
@Tag("process")
class ReleaseRecorder {
  @TempDir Path scratch;

  @Test
  void record() throws Exception {
    Build build = new Build(Path.of(property("holdfast.release.build")));
    Release release = Release.named(property("holdfast.release"));
    Release draft = new Release(Files.createDirectory(scratch.resolve("record")));
    assertFalse(
        Files.exists(release.directory()), release.directory() + " exists; delete it first");

    Manual.of(build.root()).write(draft.manual());
    for (Artifact library : Artifact.LIBRARIES) {
      Signatures.record(build, library, draft.signatures(library));
    }
    for (Map.Entry<String, Release.Examination> part : Release.examinations().entrySet()) {
      part.getValue().of(build, scratch.resolve(part.getKey())).write(draft.facts(part.getKey()));
    }
    Chart.record(build, draft, scratch.resolve("chart"));
    writeData(build, draft);
    assertAll(
        Release.list(Build.module().resolve("scenarios")).stream()
            .map(file -> () -> recordScenario(build, file, draft)));
    assertEquals(List.of(), withoutStep(draft), "add a step for each of these to a scenario");
    copy(draft.directory(), release.directory());
  }

  private static String property(String name) {
    return Objects.requireNonNull(System.getProperty(name), name + " is not set");
  }

  private void writeData(Build build, Release draft) throws IOException, InterruptedException {
    List<String> steps = Scenario.steps(Build.module().resolve("write-data.txt"));
    Facts results = new Facts();
    draft.run(build, "write-data", steps, scratch.resolve("write-data"), results);
    for (String step : steps) {
      JsonNode result = results.get(step);
      assertTrue(
          result.path("exit").asInt() == 0 && result.path("status").asInt() < 300,
          step + " failed: " + result);
    }
    draft.packData(scratch.resolve("write-data/work"));
  }

  /** Runs it twice: a result that the release itself does not repeat would fail later builds. */
  private void recordScenario(Build build, Path file, Release draft)
      throws IOException, InterruptedException {
    String name = Release.withoutExtension(file);
    Facts first = new Facts();
    Facts second = new Facts();
    draft.run(build, name, Scenario.steps(file), scratch.resolve(name + "-1"), first);
    draft.run(build, name, Scenario.steps(file), scratch.resolve(name + "-2"), second);
    assertEquals(
        "",
        String.join("\n", first.brokenIn(second)),
        name + " varies between runs; use @vary, @mask or @until");
    for (String step : first.names()) {
      assertFalse(first.get(step).has(Scenario.TIMED_OUT), "waited in vain: " + step);
    }
    first.write(draft.transcripts().resolve(file.getFileName()));
  }

  /** The commands and routes of the release that no scenario uses. */
  private static List<String> withoutStep(Release draft) throws IOException {
    List<String> steps = new ArrayList<>();
    List<String> routes = new ArrayList<>();
    for (Path file : Release.list(draft.transcripts())) {
      Facts transcript = Facts.read(file);
      steps.addAll(transcript.names());
      transcript.names().stream()
          .filter(step -> step.startsWith("routes "))
          .forEach(step -> transcript.get(step).fieldNames().forEachRemaining(routes::add));
    }
    List<String> missing = new ArrayList<>();
    for (String route : routes) {
      String pattern = route.replaceAll("\\{\\w+}", "\\\\S+") + "([? ].*)?";
      if (steps.stream().noneMatch(step -> step.matches(pattern))) {
        missing.add(route);
      }
    }
    for (String command : Facts.read(draft.facts("options")).names()) {
      // "backup" is another name of "snapshot".
      String words = command.replace("holdfast backup ", "holdfast snapshot ");
      String pattern = words.replaceFirst("holdfast", "(client|local)") + "( .*)?";
      if (command.startsWith("holdfast ") && steps.stream().noneMatch(s -> s.matches(pattern))) {
        missing.add(command);
      }
    }
    return missing;
  }

  private static void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to.getParent());
    Files.copy(from, to);
    if (Files.isDirectory(from)) {
      for (Path file : Release.list(from)) {
        copy(file, to.resolve(file.getFileName()));
      }
    }
  }
}

package io.holdfast.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.holdfast.harness.Programs;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Nothing that a release offers is lost or changed in this build. Additions pass. */
@Tag("process")
class ReleasesIT {
  private final Build build = Build.current();

  /** Scenarios wait for their processes much of the time. */
  private final ExecutorService workers = Executors.newFixedThreadPool(3);

  /** What releases have in common is found out once: by an examination's name, or by the steps. */
  private final Map<List<String>, Future<Run>> runs = new HashMap<>();

  /** For each part of each record, how to get its report. */
  private final Map<String, Callable<String>> parts = new LinkedHashMap<>();

  private Corrections corrections;

  @TempDir Path scratch;

  /**
   * @param stopped why a scenario ended early, or null
   */
  private record Run(Facts found, IllegalStateException stopped) {}

  @TestFactory
  List<DynamicTest> everythingReleasedIsKept() throws IOException {
    corrections = Corrections.read();
    for (Release release : Release.all()) {
      addScenarios(release);
      addDeclarations(release);
      addChart(release);
    }
    assertFalse(parts.isEmpty(), "no release is recorded");
    assertEquals(
        List.of(),
        corrections.outside(List.copyOf(parts.keySet())),
        "lines of " + Corrections.FILE + " that name no part of a record");
    List<DynamicTest> tests = new ArrayList<>();
    // With a method as its source, Failsafe would print a test's number and not its name.
    URI source = Build.module().resolve("records").toUri();
    parts.forEach(
        (part, report) -> tests.add(dynamicTest(part, source, () -> assertEmpty(report.call()))));
    return tests;
  }

  @Test
  void releasedRecordsKeepTheirComponents() throws IOException {
    assertEquals(List.of(), RecordComponents.added(build));
  }

  @AfterEach
  void endScenarios() throws InterruptedException {
    workers.shutdownNow();
    assertTrue(workers.awaitTermination(5, TimeUnit.MINUTES), "a scenario does not end");
  }

  /** Runs the steps of the transcripts themselves, so that editing a scenario changes no record. */
  private void addScenarios(Release release) throws IOException {
    for (Path file : Release.list(release.transcripts())) {
      String name = Release.withoutExtension(file);
      String part = release.part("scenarios/" + name);
      Facts transcript = Facts.read(file);
      List<String> steps = transcript.names();
      Future<Run> run =
          runs.computeIfAbsent(
              name.equals(Release.READS_DATA) ? List.of(part) : steps,
              key -> workers.submit(() -> replay(release, name, steps)));
      parts.put(part, () -> compare(part, transcript, run.get()));
    }
  }

  private void addDeclarations(Release release) {
    for (String name : Release.examinations().keySet()) {
      if (!Files.exists(release.facts(name))) {
        // The release was recorded before this examination existed.
        continue;
      }
      Future<Run> run =
          runs.computeIfAbsent(List.of(name), key -> workers.submit(() -> examine(name)));
      String part = release.part(name);
      parts.put(part, () -> compare(part, Facts.read(release.facts(name)), run.get()));
    }
    for (Artifact library : Artifact.LIBRARIES) {
      Path file = release.signatures(library);
      if (Files.exists(file)) {
        Future<List<String>> breaks = workers.submit(() -> Signatures.broken(build, library, file));
        String part = release.part("api/" + library.id());
        parts.put(part, () -> Report.of(part, breaks.get(), corrections));
      }
    }
  }

  private void addChart(Release release) {
    if (!Files.exists(release.manifests())) {
      return;
    }
    String part = release.part("chart");
    parts.put(
        part,
        () -> {
          assumeTrue(Programs.available("helm"));
          Facts recorded = Facts.read(release.manifests());
          Chart chart = new Chart(build, release, Files.createTempDirectory(scratch, "chart"));
          return Report.of(part, recorded.brokenIn(chart.render(recorded.names())), corrections);
        });
  }

  private Run examine(String name) throws IOException, ReflectiveOperationException {
    Path directory = Files.createTempDirectory(scratch, name);
    return new Run(Release.examinations().get(name).of(build, directory), null);
  }

  private Run replay(Release release, String name, List<String> steps)
      throws IOException, InterruptedException {
    Facts results = new Facts();
    try {
      release.run(build, name, steps, Files.createTempDirectory(scratch, name), results);
      return new Run(results, null);
    } catch (IllegalStateException stopped) {
      return new Run(results, stopped);
    }
  }

  private String compare(String part, Facts recorded, Run run) {
    if (run.stopped() == null) {
      return Report.of(part, recorded.brokenIn(run.found()), corrections);
    }
    // The cause is often a difference in an earlier step; the later ones were not tried.
    List<String> breaks = recorded.only(run.found().names()).brokenIn(run.found());
    return Report.ofStopped(part, breaks, corrections, run.stopped().getMessage());
  }

  private static void assertEmpty(String report) {
    if (!report.isEmpty()) {
      throw new AssertionError(report);
    }
  }
}

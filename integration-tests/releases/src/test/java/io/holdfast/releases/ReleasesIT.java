package io.holdfast.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.holdfast.harness.Programs;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Nothing that the release's manual shows is lost or changed in this build. Additions pass. */
@Tag("process")
class ReleasesIT {
  private final Build build = Build.current();

  /** Scenarios wait for their processes much of the time. */
  private final ExecutorService workers = Executors.newFixedThreadPool(3);

  /** For each part of the record, how to get its report. */
  private final Map<String, Callable<String>> parts = new LinkedHashMap<>();

  private Release release;
  private Manual manual;
  private Breaks breaks;
  private int partsChecked;

  @TempDir Path scratch;

  @TestFactory
  List<DynamicTest> whatTheManualShowsIsKept() throws IOException {
    release = Release.current();
    manual = Manual.read(release.manual());
    breaks = Breaks.read();
    addScenarios();
    addDeclarations();
    parts.put("chart", this::compareChart);
    List<DynamicTest> tests = new ArrayList<>();
    // With a method as its source, Failsafe would print a test's number and not its name.
    URI source = release.directory().toUri();
    parts.forEach((part, report) -> tests.add(dynamicTest(part, source, () -> check(report))));
    tests.add(dynamicTest("breaks", source, this::checkBreaks));
    return tests;
  }

  @AfterEach
  void endScenarios() throws InterruptedException {
    workers.shutdownNow();
    assertTrue(workers.awaitTermination(5, TimeUnit.MINUTES), "a scenario does not end");
  }

  private void check(Callable<String> report) throws Exception {
    String text = report.call();
    partsChecked++;
    Report.assertEmpty(text);
  }

  private void checkBreaks() {
    assumeTrue(partsChecked == parts.size(), "a clause may belong to a part that was not checked");
    assertEquals(
        List.of(), breaks.unused(), "these match nothing; remove them from " + Breaks.FILE);
  }

  private void addScenarios() throws IOException {
    for (Path file : Release.list(release.transcripts())) {
      String name = Release.withoutExtension(file);
      String part = "scenarios/" + name;
      Facts transcript = Facts.read(file).renamed(breaks::upgraded);
      start(
          part,
          () ->
              Run.of(release, name, transcript.names(), scratch.resolve(name))
                  .compare(part, manual.shown(part, transcript), breaks));
    }
  }

  private void addDeclarations() {
    Release.examinations()
        .forEach(
            (part, examination) ->
                start(
                    part,
                    () -> {
                      Facts found = examination.of(build, Files.createTempDirectory(scratch, part));
                      Facts shown = manual.shown(part, Facts.read(release.facts(part)));
                      return Report.of(part, shown.brokenIn(found), breaks);
                    }));
    for (Artifact library : Artifact.LIBRARIES) {
      Path file = release.signatures(library);
      String part = "api/" + library.id();
      if (Files.exists(file)) {
        start(
            part,
            () -> {
              List<String> findings = Signatures.broken(build, library, file);
              return Report.of(
                  part, manual.shownFindings(findings, Files.readAllLines(file)), breaks);
            });
      }
    }
  }

  private String compareChart() throws IOException {
    assumeTrue(Programs.available("helm"));
    Facts recorded = Facts.read(release.manifests()).renamed(breaks::upgraded);
    Chart chart = new Chart(build, release, scratch.resolve("chart"));
    return Report.of("chart", recorded.brokenIn(chart.render(recorded.names())), breaks);
  }

  private void start(String part, Callable<String> comparison) {
    Future<String> report = workers.submit(comparison);
    parts.put(part, report::get);
  }
}

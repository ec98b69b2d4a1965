package io.holdfast.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * The data directory, backup, WAL archive and local caches of each earlier commit open with the
 * content that the commit itself read from them, and are raised to the current feature level.
 */
@Tag("process")
class MigrationIT {
  private static final String LEVEL = "holdfast_cluster_feature_level";

  private final ExecutorService workers = Executors.newFixedThreadPool(3);

  @TempDir Path scratch;

  @TestFactory
  List<DynamicTest> storedDataOpensWhole() throws IOException {
    Breaks breaks = Breaks.read();
    List<DynamicTest> tests = new ArrayList<>();
    for (Path directory : Release.list(Build.module().resolve("stored-data"))) {
      Future<String> report = workers.submit(() -> open(new Release(directory), breaks));
      String name = directory.getFileName().toString();
      tests.add(dynamicTest(name, directory.toUri(), () -> Report.assertEmpty(report.get())));
    }
    assertTrue(tests.size() >= 5, "stored data is never deleted");
    return tests;
  }

  @AfterEach
  void endScenarios() throws InterruptedException {
    workers.shutdownNow();
    assertTrue(workers.awaitTermination(5, TimeUnit.MINUTES), "a scenario does not end");
  }

  private String open(Release release, Breaks breaks) throws IOException, InterruptedException {
    String commit = release.directory().getFileName().toString();
    Facts content =
        Facts.read(release.transcripts().resolve(Release.READS_DATA + ".txt"))
            .renamed(breaks::upgraded);
    List<String> steps = new ArrayList<>();
    List<String> levels = new ArrayList<>();
    for (String line : content.names()) {
      steps.add(line);
      Step step = Step.parse(line, word -> word);
      if (step.verb().equals("start")) {
        String member = step.arguments().get(0);
        String level =
            "GET /metrics @match=^"
                + LEVEL
                + " @until="
                + LEVEL
                + ".13 @at="
                + member
                + " #"
                + steps.size();
        steps.add(level);
        levels.add(level);
      }
    }
    Run run = Run.of(release, Release.READS_DATA, steps, scratch.resolve(commit));
    String report = run.compare(commit + "/scenarios/data", content, breaks);
    if (report.isEmpty()) {
      for (String level : levels) {
        assertEquals(LEVEL + " 13", run.found().get(level).at("/lines/0").asText(), level);
      }
    }
    return report;
  }
}

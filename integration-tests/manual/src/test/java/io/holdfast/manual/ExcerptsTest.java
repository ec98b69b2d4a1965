package io.holdfast.manual;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A code block below {@code <!-- source: FILE -->} is an excerpt of a tested file; "..." marks a
 * gap.
 */
@Tag("unit")
class ExcerptsTest {
  private static final Pattern EXCERPT =
      Pattern.compile("(?s)<!-- source: (\\S+) -->\\s+```\\w+(.*?)```");

  @Test
  void theManualShowsTheTestedCode() throws IOException {
    List<MatchResult> excerpts = new ArrayList<>();
    for (Path page : filesBelow("../../docs")) {
      if (page.toString().endsWith(".md")) {
        excerpts.addAll(EXCERPT.matcher(Files.readString(page)).results().toList());
      }
    }
    assertFalse(excerpts.isEmpty());
    List<Path> sources = new ArrayList<>(filesBelow("../guides/quarkus/src"));
    sources.addAll(filesBelow("../guides/spring/src"));
    for (MatchResult excerpt : excerpts) {
      Path file =
          sources.stream().filter(one -> one.endsWith(excerpt.group(1))).findFirst().orElseThrow();
      String source = Files.readString(file).replaceAll("\\s", "");
      for (String part : excerpt.group(2).split("\\.{3}", -1)) {
        assertTrue(source.contains(part.replaceAll("\\s", "")), file + " does not contain:" + part);
      }
    }
  }

  private static List<Path> filesBelow(String folder) throws IOException {
    try (Stream<Path> files = Files.walk(Path.of(folder))) {
      return files.filter(Files::isRegularFile).toList();
    }
  }
}

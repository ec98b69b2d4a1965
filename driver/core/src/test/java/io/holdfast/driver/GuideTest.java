package io.holdfast.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Holds each Java example of the driver's manual to the test that runs it: the comment above the
 * example names the method, and the example is what stands there between {@code // example} and
 * {@code // end}, without assertions.
 */
@Tag("unit")
class GuideTest {
  private static final Path PROJECT = Path.of("../..");
  private static final List<String> PAGES =
      List.of("applications/coordination.md", "applications/driver.md");
  private static final Pattern EXAMPLE =
      // ExcerptsTest checks the blocks that name a source file.
      Pattern.compile(
          "(?:<!-- example: (\\w+)#(\\w+) -->\n)?(?<!\\.java -->\n)```java\n(.*?)```",
          Pattern.DOTALL);

  @TestFactory
  List<DynamicTest> everyExampleIsRunByATest() throws IOException {
    List<MatchResult> found = new ArrayList<>();
    for (String page : PAGES) {
      List<MatchResult> examples =
          EXAMPLE
              .matcher(Files.readString(PROJECT.resolve("docs").resolve(page)))
              .results()
              .toList();
      assertFalse(examples.isEmpty(), page + " has no examples");
      found.addAll(examples);
    }
    return found.stream()
        .map(
            example ->
                DynamicTest.dynamicTest(
                    example.group(1) + "#" + example.group(2), () -> checkExample(example)))
        .toList();
  }

  private static void checkExample(MatchResult example) throws IOException {
    assertTrue(example.group(1) != null, "names no test:\n" + example.group(3));
    String source = Files.readString(sourceOf(example.group(1)));
    Matcher method =
        Pattern.compile(
                "\\W" + example.group(2) + "\\(.*?// example\n(.*?)\n *// end\n", Pattern.DOTALL)
            .matcher(source);
    assertTrue(method.find(), "there is no such example in " + example.group(1));
    String shown = method.group(1).replaceAll("(?m)^ *assert[^;]*;\n", "");
    assertEquals(shown.stripIndent().strip(), example.group(3).strip());
  }

  private static Path sourceOf(String testClass) throws IOException {
    for (String module : List.of("integration-tests/driver", "driver/cdi", "driver/jdbc")) {
      try (Stream<Path> files = Files.walk(PROJECT.resolve(module).resolve("src/test/java"))) {
        List<Path> sources = files.filter(file -> file.endsWith(testClass + ".java")).toList();
        if (!sources.isEmpty()) {
          return sources.get(0);
        }
      }
    }
    throw new AssertionError("there is no test class " + testClass);
  }
}

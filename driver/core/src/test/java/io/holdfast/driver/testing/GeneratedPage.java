package io.holdfast.driver.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A page of {@code docs/reference}, or a part of one, that a test generates from the code.
 *
 * @param part a regular expression for the part that the test owns
 */
public record GeneratedPage(String name, String part) {
  /** The whole page. */
  public GeneratedPage(String name) {
    this(name, "(?s).*");
  }

  /** The text between the two comments that name it. */
  public static GeneratedPage marked(String name, String title) {
    String before = "<!-- generated: " + title + " -->\n\n";
    String after = "\n<!-- end: " + title + " -->";
    return new GeneratedPage(
        name, "(?s)(?<=" + Pattern.quote(before) + ").*?(?=" + Pattern.quote(after) + ")");
  }

  /**
   * Fails unless the page has this text.
   *
   * @param update whether to write it first. The test class itself must read the system property,
   *     because {@code .ci/regenerate} finds generators by its name
   */
  public void check(String generated, boolean update) throws IOException {
    Path file = Path.of("../../docs/reference", name);
    String page = read(file);
    Matcher stored = Pattern.compile(part).matcher(page);
    assertTrue(stored.find(), () -> name + " has no part that matches " + part);
    if (update) {
      Files.writeString(
          file, page.substring(0, stored.start()) + generated + page.substring(stored.end()));
    } else {
      assertEquals(
          generated, stored.group(), "docs/reference/" + name + " is stale; run .ci/regenerate");
    }
  }

  public static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns help text as Markdown, in which it must not start emphasis or a tag. */
  public static String escape(String help) {
    return help.replaceAll("[*<]", "\\\\$0");
  }
}

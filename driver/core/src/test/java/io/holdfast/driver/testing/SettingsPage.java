package io.holdfast.driver.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The generated tables of {@code docs/reference/settings.md}, each between two markers. */
public final class SettingsPage {
  private static final Path PAGE = Path.of("../../docs/reference/settings.md");

  private SettingsPage() {}

  /** Compares a part with the table, or writes it if {@code update} is set. */
  public static synchronized void assertShows(boolean update, String part, String table)
      throws IOException {
    String page = Files.readString(PAGE);
    String opening = "<!-- generated: " + part + " -->\n\n";
    int marker = page.indexOf(opening);
    int end = page.indexOf("\n<!-- end: " + part + " -->");
    assertTrue(0 <= marker && marker < end, PAGE + " lacks the markers of " + part);
    int start = marker + opening.length();
    if (update) {
      Files.writeString(PAGE, page.substring(0, start) + table + page.substring(end));
    } else {
      assertEquals(
          table,
          page.substring(start, end),
          PAGE + " is out of date; run this test with -Dholdfast.docs.update=true");
    }
  }
}

package io.holdfast.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No link in the repository is broken, and the index lists every page of the manual. */
@Tag("unit")
class LinksTest {
  /** Joined to the examples' paths, so that this file is not reported for naming them. */
  private static final String DOCS = "docs/";

  private static Manual repository;

  @TempDir private Path example;

  @BeforeAll
  static void readRepository() throws IOException {
    repository = new Manual(Path.of("..", ".."));
    assertTrue(repository.pageCount() > 100, "found only " + repository.pageCount() + " pages");
  }

  @Test
  void relativeLinksAndAnchorsResolve() {
    assertNone(repository.brokenLinks());
  }

  @Test
  void pagesNamedInSourcesExist() throws IOException {
    assertNone(repository.brokenReferences());
  }

  @Test
  void indexListsEveryPage() {
    assertNone(repository.pagesMissingFromIndex());
  }

  @Test
  void reportsBrokenLinksOnly() throws IOException {
    write("b.md", "# The `--name` flag, again\n## Limits\n## Limits\n```\n# Comment\n```\n");
    write(
        "a.md",
        """
        # Title
        [ok](b.md#the---name-flag-again) [ok](b.md#limits-1) [ok](#title) [ok](https://example.org/x)
        `[code](none.md)` [bad](b.md#comment) ![bad](none.png) [bad](..)

        | table |
        |---|
        | [bad](#limits) |
        """);
    assertEquals(
        List.of(
            "a.md: b.md#comment: no such heading",
            "a.md: none.png: no such file",
            "a.md: ..: no such file",
            "a.md: #limits: no such heading"),
        new Manual(example).brokenLinks());
  }

  @Test
  void reportsBrokenReferencesOnly() throws IOException {
    write(DOCS + "adr/0001-first.md", "# First");
    write(
        "run.sh",
        "see @adr/0001-first.md#first, @adr/0001, https://example.org/@x.md, @adr/0002 and @y.md."
            .replace("@", DOCS));
    assertEquals(
        List.of(
            "run.sh: " + DOCS + "adr/0002: no such file", "run.sh: " + DOCS + "y.md: no such file"),
        new Manual(example).brokenReferences());
  }

  @Test
  void reportsUnlistedPagesOnly() throws IOException {
    write(DOCS + "README.md", "[page](java/listed.md#top) [directory](adr/)");
    for (String page : List.of("java/listed.md", "java/unlisted.md", "adr/1.md")) {
      write(DOCS + page, "# Top");
    }
    assertEquals(List.of(DOCS + "java/unlisted.md"), new Manual(example).pagesMissingFromIndex());
  }

  private void write(String path, String text) throws IOException {
    Path file = example.resolve(path);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }

  private static void assertNone(List<String> faults) {
    assertTrue(faults.isEmpty(), () -> "\n" + String.join("\n", faults) + "\n");
  }
}

package io.holdfast.server.app.flag;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.testing.GeneratedPage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class FlagsTest {
  /** The tests run in the server's folder; the page lies beside it. */
  @Test
  void everyDefaultIsAcceptedByItsOwnFlag() {
    for (Flag flag : Flags.all()) {
      if (!flag.defaultValue().isEmpty()) {
        assertTrue(flag.type().problemWith(flag.defaultValue()).isEmpty(), "--" + flag.name());
      }
    }
  }

  @Test
  void everyFlagSaysWhatItDoesOrWhyItDoesNot() {
    Set<String> names = new HashSet<>();
    for (Flag flag : Flags.all()) {
      assertTrue(names.add(flag.name()), "twice: " + flag.name());
      assertTrue(flag.text().length() > 8, "no text: " + flag.name());
      assertTrue(flag.name().matches("[a-z][a-z0-9-]+"), flag.name());
    }
  }

  @Test
  void variablesAreNamedAsEtcdNamesThem() {
    assertEquals("ETCD_INITIAL_CLUSTER", Flags.INITIAL_CLUSTER.environmentName());
  }

  @Test
  void helpNamesEveryFlag() {
    String help = FlagHelp.text();
    for (Flag flag : Flags.all()) {
      assertTrue(help.contains(flag.name()), flag.name());
    }
  }

  /** To rewrite the page after a change of the table: -Dholdfast.docs.update=true. */
  @Test
  void thePageInDocsIsTheTable() throws IOException {
    new GeneratedPage("flags.md")
        .check(FlagHelp.page(), Boolean.getBoolean("holdfast.docs.update"));
  }

  /** The names are facts: those that the command line of etcd 3.6.14 defines. */
  @Test
  void everyFlagOfEtcdIsKnownAndComparedInDocs() throws IOException {
    List<String> names;
    try (InputStream list = FlagsTest.class.getResourceAsStream("etcd-3.6-flags.txt")) {
      names = new String(list.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
    assertTrue(names.contains("data-dir"), names::toString);
    for (String name : names) {
      assertTrue(FlagHelp.supportOf(name).isPresent(), "--" + name + " would be unknown");
    }
    GeneratedPage.marked("etcd-compatibility.md", "flags")
        .check(FlagHelp.comparison(names), Boolean.getBoolean("holdfast.docs.update"));
  }
}

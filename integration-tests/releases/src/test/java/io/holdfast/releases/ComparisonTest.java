package io.holdfast.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What counts as a break, and what as an addition. */
@Tag("unit")
class ComparisonTest {
  private static final String STEP = "client get a";

  @Test
  void aStepThatTimesOutIsABreak() {
    Facts recorded = new Facts();
    recorded.put("step", Facts.object().put("exit", 0));
    Facts present = new Facts();
    present.put("step", Facts.object().put("exit", 0).put(Scenario.TIMED_OUT, true));
    assertEquals(List.of("step: the result never matched @until"), recorded.brokenIn(present));
  }

  @Test
  void newFieldsAndColumnsPass() throws IOException {
    assertEquals(
        List.of(), breaks("{\"kvs\":[{\"a\":1}]}", "{\"kvs\":[{\"b\":2,\"a\":1}],\"c\":3}"));
    assertEquals(List.of(), breaks("+-+\n| A |\n| 1 |\n", "+-+\n| B | A |\n| 2 | 1 |\n"));
  }

  @Test
  void aLostFieldIsNamed() throws IOException {
    assertEquals(
        List.of(STEP + ": json.kvs[0].a is lost (was 1)"),
        breaks("{\"kvs\":[{\"a\":1}]}", "{\"kvs\":[{}]}"));
  }

  @Test
  void anotherLineOrAMissingLineFeedIsABreak() throws IOException {
    assertEquals(
        List.of(STEP + ": lines changed from [\"a\",\"\"] to [\"a\",\"b\",\"\"]"),
        breaks("a\n", "a\nb\n"));
    assertEquals(
        List.of(STEP + ": lines changed from [\"a\",\"\"] to [\"a\"]"), breaks("a\n", "a"));
  }

  @Test
  void aVaryingFieldKeepsItsType() throws IOException {
    assertEquals(List.of(), breaks("{\"hash\":1}", "{\"hash\":2}"));
    assertEquals(
        List.of(STEP + ": json.hash changed from \"<number>\" to \"<string>\""),
        breaks("{\"hash\":1}", "{\"hash\":\"1\"}"));
  }

  @Test
  void messagesAreFreeExceptThoseOfEtcd() throws IOException {
    assertEquals(List.of(), breaks("{\"detail\":\"one\"}", "{\"detail\":\"another\"}"));
    assertEquals(
        List.of(STEP + ": json.error changed from \"etcdserver: no leader\" to \"<string>\""),
        breaks("{\"error\":\"etcdserver: no leader\"}", "{\"error\":\"no leader\"}"));
  }

  @Test
  void anIdIsRecognizedHoweverItIsPadded() throws IOException {
    try (Variables variables = new Variables()) {
      variables.keepId("ID", 0xabcdef);
      assertEquals(
          "${ID} ${ID} ${ID} ${ID_DEC} 1abcdef",
          variables.abbreviate("abcdef 00abcdef   abcdef 11259375 1abcdef"));
    }
  }

  @Test
  void factsAreReadAsTheyWereWritten(@TempDir Path directory) throws IOException {
    Facts facts = new Facts();
    facts.put("small", Facts.object().put("a", "x\ny"));
    facts.put("large", Facts.object().put("a", "x".repeat(200)).put("b", Long.MAX_VALUE));
    facts.write(directory.resolve("facts.txt"));
    Facts read = Facts.read(directory.resolve("facts.txt"));
    assertEquals(facts.names(), read.names());
    assertEquals(List.of(), facts.brokenIn(read));
  }

  private static List<String> breaks(String released, String present) throws IOException {
    return printed(released).brokenIn(printed(present));
  }

  private static Facts printed(String output) throws IOException {
    try (Variables variables = new Variables()) {
      Facts facts = new Facts();
      Step step = Step.parse(STEP, variables::expand);
      facts.put(STEP, Results.of(step, Response.exited(0, output, ""), variables));
      return facts;
    }
  }
}

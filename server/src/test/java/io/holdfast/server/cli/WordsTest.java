package io.holdfast.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class WordsTest {
  @Test
  void quotesKeepWhatTheyEnclose() {
    assertEquals(List.of("put", "a", "two  words"), Words.of("  put a\t\"two  words\" "));
    assertEquals(List.of("a b", "", "c"), Words.of("'a b' '' c"));
    assertEquals(List.of("--user=a b", "it's"), Words.of("--user='a b' it\"'\"s"));
    assertEquals(List.of("\"\n\t\\Aü"), Words.of("\"\\\"\\n\\t\\\\\\u0041ü\""));
    assertEquals(List.of("\\n$1"), Words.of("'\\n$1'"));
  }

  @Test
  void anOpenQuoteIsNoWord() {
    assertThrows(IllegalArgumentException.class, () -> Words.of("put a \"b"));
    assertThrows(IllegalArgumentException.class, () -> Words.of("put a 'b"));
    assertThrows(IllegalArgumentException.class, () -> Words.of("put a \"\\q\""));
  }
}

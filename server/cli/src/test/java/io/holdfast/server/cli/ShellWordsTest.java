package io.holdfast.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.server.cli.text.ShellWords;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class ShellWordsTest {
  @Test
  void quotesKeepWhatTheyEnclose() {
    assertEquals(List.of("put", "a", "two  words"), ShellWords.of("  put a\t\"two  words\" "));
    assertEquals(List.of("a b", "", "c"), ShellWords.of("'a b' '' c"));
    assertEquals(List.of("--user=a b", "it's"), ShellWords.of("--user='a b' it\"'\"s"));
    assertEquals(List.of("\"\n\t\\Aü"), ShellWords.of("\"\\\"\\n\\t\\\\\\u0041ü\""));
    assertEquals(List.of("\\n$1"), ShellWords.of("'\\n$1'"));
  }

  @Test
  void anOpenQuoteIsNoWord() {
    assertThrows(IllegalArgumentException.class, () -> ShellWords.of("put a \"b"));
    assertThrows(IllegalArgumentException.class, () -> ShellWords.of("put a 'b"));
    assertThrows(IllegalArgumentException.class, () -> ShellWords.of("put a \"\\q\""));
  }
}

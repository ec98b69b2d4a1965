package io.holdfast.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.text.InvalidFileException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A refusal names the position and the cause, and never a value. */
@Tag("unit")
class InvalidFilesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          a.yaml       | a: 1⏎    b: [canary             | line 2, column 6  | indentation
          a.yaml       | a: 1⏎b: 'canary                 | line 2, column 4  | quote is not closed
          a.yaml       | a: *canary                      | line 1, column 4  | undefined alias
          a.yaml       | a: "\\ucanary"                  | line 1, column 7  | escape
          a.yaml       | a: @canary@                     | line 1, column 4  | must be quoted
          a.yaml       | db:\u00a0canary⏎  host: n1      | line 1, column 4  | U+00A0
          a.yaml       | a: canary\1x                    | line 1, column 10 | U+0001
          a.yaml       | - canary                        | line 1, column 1  | expected a mapping
          settings     | # db⏎A=canary⏎B=2               | line 2, column 1  | --format env
          a.json       | {"a": 1,⏎"b": "canary" "c": 2}  | line 2, column 15 | invalid JSON
          a.json       | {"a": "canary"                  | line 1, column 14 | unexpected end
          a.properties | a=1⏎b=C:\\users\\canary         | line 2, column 5  | hexadecimal
          .env         | A=1⏎B="canary                   | line 2, column 3  | not closed
          .env         | A=1⏎canary                      | line 2, column 1  | NAME=value
          a.json       | [{"key": "a", "flags": 0, "value": "canary!"}] | line 1, column 36 | base64
          a.json       | {"holdfastExport": 2, "keys": []}              | line 1, column 1  | newer
          """)
  void refusal(String name, String text, String position, String cause) {
    String message = refused(name, text.replace('⏎', '\n'));
    assertTrue(message.startsWith(position + ": ") && message.contains(cause), message);
    assertFalse(message.contains("canary"), message);
  }

  @Test
  void aliasesCannotExplode() {
    StringBuilder lists = new StringBuilder("a0: &a0 [x, y]\n");
    StringBuilder merges = new StringBuilder("a0: &a0 {}\n");
    for (int level = 1; level < 40; level++) {
      lists.append("a%1$d: &a%1$d [*a%2$d, *a%2$d]%n".formatted(level, level - 1));
      merges.append("a%1$d: &a%1$d {<<: [*a%2$d, *a%2$d]}%n".formatted(level, level - 1));
    }
    assertTrue(refused("a.yaml", lists.toString()).contains("more than 100,000 values"));
    assertTrue(refused("a.yaml", merges.toString()).contains("more than 100,000 values"));
    String longText = "a: &a " + "x".repeat(10_000) + "\nb: [" + "*a, ".repeat(5_000) + "]";
    assertTrue(refused("a.yaml", longText).contains("8 times its size"));
    String longName = "{\"" + "x".repeat(10_000) + "\": [" + "1,".repeat(5_000) + "1]}";
    assertTrue(refused("a.json", longName).contains("8 times its size"));
  }

  @Test
  void nestingIsLimited() {
    String allowed = "{\"a\":".repeat(100) + "1" + "}".repeat(100);
    for (String name : List.of("a.yaml", "a.json")) {
      assertEquals(1, new Keys().importing(name, allowed).seen().size());
      assertTrue(refused(name, "{\"a\":" + allowed + "}").contains("deeper than 100"));
      assertTrue(refused(name, "[".repeat(100_000)).contains("deeper than 100"));
    }
    assertTrue(refused("a.yaml", "a: &a\n  b: *a\n").contains("deeper than 100"));
    assertTrue(refused("a.yaml", "a: &a {<<: *a}").contains("deeper than 100"));
  }

  /** Memory for it would be quadratic in the number of indexes. */
  @Test
  void aNameMayHaveVeryManyIndexes() {
    Keys keys = new Keys().importing("a.properties", "a" + "[0]".repeat(300_000) + "=1");
    assertEquals(Map.of("shop/a" + "[0]".repeat(300_000), "1"), keys.texts());
  }

  private static String refused(String name, String text) {
    return Keys.worded(
        assertThrows(InvalidFileException.class, () -> new Keys().importing(name, text)));
  }
}

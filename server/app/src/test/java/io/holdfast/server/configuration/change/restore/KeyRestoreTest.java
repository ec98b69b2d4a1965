package io.holdfast.server.configuration.change.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.text.Octets;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Value;
import io.holdfast.server.mvcc.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In the texts, a semicolon is a line break, and null is an absent key. */
@Tag("unit")
class KeyRestoreTest {
  private static Optional<Value> value(String text) {
    return Optional.ofNullable(text)
        .map(one -> new Value(Octets.utf8(one.replace(';', '\n')), Octets.EMPTY));
  }

  private static KeyRestore restore(
      String path, String before, String after, String now, String... since) {
    return KeyRestore.of(
        path,
        new Change(Key.of(path), value(before), value(after), OptionalLong.empty()),
        value(now),
        Stream.of(since).map(one -> value(one).map(Value::bytes)).toList());
  }

  private static Optional<Value> result(KeyRestore restore, String now) {
    assertFalse(restore.blocked(), now);
    return restore.write().map(Change::after).orElse(value(now));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # key       | before | temporary | now | restored | left
          level       | INFO | DEBUG | DEBUG | INFO |
          level       |      | DEBUG | DEBUG |      |
          level       | INFO |       |       | INFO |
          level       | INFO | DEBUG | WARN  | WARN | level
          level       | INFO | DEBUG |       |      | level
          level       | INFO |       | WARN  | WARN | level
          level       | INFO | DEBUG | INFO  | INFO |
          log.json    | true | false | yes   | yes  | log.json
          a.properties | a=1;b=1; | a=2;b=2; | a=2;b=3;c=1; | a=1;b=3;c=1; | b
          a.properties | a=1;b=1; | b=1;     | b=2;         | a=1;b=2;     |
          a.properties |          | a=2;     | a=2;b=1;     | b=1;         |
          a.properties | é=ü;b=1; | é=ö;b=1; | b=2;é = ö;   | b=2;é = ü;   |
          a.yaml | a: 1 # one;b: 1; | a: 2;b: 1; | a: 2;b: 3 # new; | a: 1 # one;b: 3 # new; |
          a.yaml | a: 1; | a: 1;log:;  root: DEBUG; | a: 2;log:;  root: DEBUG; | a: 2; |
          a.yaml | a: 1; | a: 1;log:;  root: DEBUG; | a: 1;log:;  root: DEBUG;  web: WARN; | a: 1;log:;  web: WARN; |
          a.yaml | log:;  root: INFO;a: 1; | a: 1; | a: 2; | log:;  root: INFO;a: 2; |
          a.yaml | a:;  b: 1; | a:;  b: 2; | a:;    b: 2;    c: 1; | a:;    b: 1;    c: 1; |
          a.yaml | l:;- x;a: 1; | l:;- x;- y;a: 1; | l:;- x;- y;a: 2; | l:;- x;a: 2; |
          a.yaml | l:;- x;a: 1; | l:;- x;- y;a: 2; | l:;- z;- y;a: 2; | l:;- z;- y;a: 1; | l
          a.yaml | a: 1;---;spring.profiles: p;a: 1; | a: 1;---;spring.profiles: p;a: 2; | a: 3;---;spring.profiles: p;a: 2; | a: 3;---;spring.profiles: p;a: 1; |
          a.json | {"a":1,"b":1,"c":1} | {"a":22,"b":1,"c":2} | {"a":22,"b":2,"c":2} | {"a":1,"b":2,"c":1} |
          """)
  void restoresOnlyWhatNobodyHasChanged(
      String path, String before, String after, String now, String restored, String left) {
    KeyRestore restore = restore(path, before, after, now);
    assertEquals(value(restored), result(restore, now));
    assertEquals(left == null ? List.of() : List.of(left), restore.left());
  }

  @Test
  void keepsWindowsLineBreaks() {
    String now = "a=2\r;b=2\r;";
    assertEquals(
        value("a=1\r;b=2\r;"), result(restore("a.properties", "a=1;b=1;", "a=2;b=1;", now), now));
  }

  @Test
  void leavesAValueThatWasChangedAndSetAgain() {
    assertEquals(List.of("a"), restore("a", "1", "2", "2", "3", "2").left());
    assertEquals(value("1"), result(restore("a", "1", "2", "2", "2"), "2"));
    KeyRestore restore = restore("a.yaml", "a: 1;b: 1", "a: 2;b: 2", "a: 2;b: 2", "a: 3;b: 2");
    assertEquals(value("a: 2;b: 1"), result(restore, ""));
    assertEquals(List.of("a"), restore.left());
  }

  @Test
  void saysWhenItCannotEditADocument() {
    for (String now : List.of("{a: 1, t: 2, z: 3}", "t: [")) {
      KeyRestore restore = restore("a.yaml", "{a: 1}", "{a: 1, t: 2}", now);
      assertTrue(restore.blocked(), now);
      assertEquals(List.of("t"), restore.temporary());
    }
  }

  @Test
  void restoresRandomEditsOfPropertiesFiles() {
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      Map<String, String> before = edited(edited(Map.of(), random), random);
      Map<String, String> after = edited(before, random);
      Map<String, String> now = edited(after, random);
      Map<String, String> expected = new HashMap<>(now);
      for (char name = 'a'; name < 'i'; name++) {
        String key = String.valueOf(name);
        if (Optional.ofNullable(now.get(key)).equals(Optional.ofNullable(after.get(key)))) {
          expected.compute(key, (same, any) -> before.get(key));
        }
      }
      KeyRestore restore = restore("a.properties", text(before), text(after), text(now));
      List<String> lines =
          new ArrayList<>(
              result(restore, text(now)).orElseThrow().bytes().toString().lines().toList());
      lines.sort(null);
      assertEquals(text(expected).replace(';', '\n').lines().toList(), lines, "seed " + seed);
    }
  }

  private static Map<String, String> edited(Map<String, String> values, Random random) {
    Map<String, String> next = new HashMap<>(values);
    for (int edit = 0; edit < 4; edit++) {
      int value = random.nextInt(4);
      next.compute(
          String.valueOf((char) ('a' + random.nextInt(8))),
          (key, any) -> value == 0 ? null : Integer.toString(value));
    }
    return next;
  }

  private static String text(Map<String, String> values) {
    return new TreeMap<>(values)
        .entrySet().stream().map(one -> one + ";").collect(Collectors.joining());
  }
}

package io.holdfast.server.cli.content;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.Chars;
import net.jqwik.api.constraints.Size;
import net.jqwik.api.constraints.StringLength;

@Tag("unit")
class KeyFileTest {
  @Property(tries = 500)
  void everyFormReadsTheTextsThatItWrote(
      @ForAll @Size(max = 5) Map<String, String> texts, @ForAll KeyFile form) {
    SortedMap<String, Bytes> values = new TreeMap<>();
    texts.forEach((name, text) -> values.put(whole(name), Bytes.utf8(whole(text))));
    assertEquals(values, form.parse(form.write(values)));
  }

  @Property(tries = 500)
  void everyFormReadsTheOddOnesThatItWrote(
      @ForAll
          @Chars({
            '\n', '\r', '\t', ' ', '\u0085', '\u00a0', '\u2028', '\u2029', '\ufeff', ':', '#', '-',
            '\'', '"', '\\', 'a'
          })
          @StringLength(max = 8)
          String text,
      @ForAll KeyFile form) {
    SortedMap<String, Bytes> values =
        new TreeMap<>(Map.of("a", Bytes.utf8(text), text + "b", Bytes.EMPTY));
    assertEquals(values, form.parse(form.write(values)));
  }

  /** Half of a character is none, and no store has it. */
  private static String whole(String text) {
    return Bytes.utf8(text).asUtf8();
  }

  @Property(tries = 200)
  void yamlHoldsAnyBytes(@ForAll byte[] content) {
    SortedMap<String, Bytes> values = new TreeMap<>(Map.of("a", Bytes.of(content)));
    assertEquals(values, KeyFile.yaml.parse(KeyFile.yaml.write(values)));
  }

  @Example
  void filesArePleasantToRead() {
    SortedMap<String, Bytes> values =
        new TreeMap<>(
            Map.of(
                "mail/host", Bytes.utf8("post"),
                "motd", Bytes.utf8("Grüße\nund mehr"),
                "port", Bytes.utf8("5432")));
    assertEquals(
        "mail/host: post\nmotd: |-\n  Grüße\n  und mehr\nport: '5432'\n",
        KeyFile.yaml.write(values));
    assertEquals(
        "{\n  \"mail/host\": \"post\",\n  \"motd\": \"Grüße\\nund mehr\",\n  \"port\": \"5432\"\n}\n",
        KeyFile.json.write(values));
    assertEquals(
        "mail/host=post\nmotd=Gr\\u00FC\\u00DFe\\nund mehr\nport=5432\n",
        KeyFile.properties.write(values));
  }

  @Example
  void nestedNamesAreJoinedAndValuesStayAsWritten() {
    String text =
        "defaults: &d {pool: 1, size: 2}\n"
            + "db:\n  <<: *d\n  pool: 0x10\n  version: 1.10\n  'a b': yes\n"
            + "servers: [n1, {port: 007}]\nempty:\nnone: []\n---\nmore: 2026-12-24\n";
    assertEquals(
        Map.of(
            "defaults/pool", "1",
            "defaults/size", "2",
            "db/pool", "0x10",
            "db/size", "2",
            "db/version", "1.10",
            "db/a b", "yes",
            "servers[0]", "n1",
            "servers[1]/port", "007",
            "empty", "",
            "more", "2026-12-24"),
        texts(text, KeyFile.yaml).entrySet().stream()
            .filter(entry -> !entry.getKey().equals("none"))
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
    assertEquals(
        Map.of("a/b", "1", "c", "\uD83D\uDE00"),
        texts("{\t\"a\": {\"b\": 1},\r\n\t\"c\": \"\\ud83d\\ude00\"}", KeyFile.json));
  }

  private static Map<String, String> texts(String text, KeyFile form) {
    return form.parse(text).entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue().asUtf8()));
  }

  @Example
  void saysWhereAFileIsWrongAndNothingOfItsValues() {
    for (String text :
        new String[] {
          "a: 1\nb: 'geheim\n",
          "a: 1\na: geheim\n",
          "- geheim\n",
          "geheim",
          "a: {b: 1}\na/b: geheim"
        }) {
      IllegalArgumentException wrong =
          assertThrows(IllegalArgumentException.class, () -> KeyFile.yaml.parse(text));
      assertTrue(wrong.getMessage().matches("(?s).*\\(line \\d, column \\d+\\)"), wrong::toString);
      assertFalse(wrong.getMessage().contains("geheim"), wrong::toString);
    }
    IllegalArgumentException blank =
        assertThrows(
            IllegalArgumentException.class, () -> KeyFile.yaml.parse("db:\u00a0x\n  host: n1\n"));
    assertTrue(blank.getMessage().contains("a blank there is none"), blank::toString);
    String bomb =
        "a: &a [x,x,x,x,x,x,x,x,x,x]\nb: &b [*a,*a,*a,*a,*a,*a,*a,*a,*a,*a]\n"
            + "c: &c [*b,*b,*b,*b,*b,*b,*b,*b,*b,*b]\nd: &d [*c,*c,*c,*c,*c,*c,*c,*c,*c,*c]\n"
            + "e: [*d,*d,*d,*d,*d,*d,*d,*d,*d,*d]\n";
    assertThrows(IllegalArgumentException.class, () -> KeyFile.yaml.parse(bomb));
  }

  @Example
  void aFilesEndingTellsItsForm() {
    assertEquals(KeyFile.properties, KeyFile.ofName("a/b.Properties"));
    assertEquals(KeyFile.json, KeyFile.ofName("x.y.json"));
    assertEquals(KeyFile.yaml, KeyFile.ofName("x.yml"));
    assertEquals(KeyFile.yaml, KeyFile.ofName("-"));
  }
}

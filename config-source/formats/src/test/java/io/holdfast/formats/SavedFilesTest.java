package io.holdfast.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.importing.ImportOptions;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Octets;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How an editor saved a file makes no difference, or is reported. */
@Tag("unit")
class SavedFilesTest {
  private static final Map<String, String> FILES =
      Map.of(
          "a.yaml",
          "mail:\n  from: Jürgen\n  ports: [25]\n---\nplain: text\n",
          "a.json",
          "{\n\"mail\": {\"from\": \"Jürgen\"}\n}\n",
          "a.properties",
          "# from\nmail.from=Jürgen\nlong=a\\\n  b\n",
          ".env",
          OtherFormatsTest.ENV + "FROM=Jürgen\n",
          "consul.json",
          OtherFormatsTest.CONSUL,
          "map.yaml",
          OtherFormatsTest.CONFIG_MAP);

  @ParameterizedTest
  @ValueSource(strings = {"a.yaml", "a.json", "a.properties", ".env", "consul.json", "map.yaml"})
  void marksLineEndsEncodingsAndBlanks(String name) {
    String text = FILES.get(name);
    Map<String, String> expected = new Keys().importing(name, text).seen();
    List<String> variants =
        new ArrayList<>(List.of(text, "\ufeff" + text, "\ufeff" + text.replace("\n", "\r\n")));
    if (!name.endsWith(".properties")) {
      variants.add(text.replace("\n", "  \n"));
    }
    for (String variant : variants) {
      for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE")) {
        byte[] saved = variant.getBytes(Charset.forName(charset));
        assertEquals(expected, imported(new ImportOptions(name), saved).seen(), charset);
        if (name.startsWith("a.")) {
          assertEquals(expected, stored(name, saved).seen(), charset);
        }
      }
    }
  }

  /** An application that reads the file itself gets them too. */
  @Test
  void trailingBlanksInPropertiesAreKeptAndReported() {
    Keys keys = new Keys().importing("a.properties", "a=1\nb=2 \n");
    assertEquals(Keys.fromFile("a.properties", "a=1\nb=2 \n"), keys.seen());
    assertTrue(keys.notes().contains("line 2: trailing whitespace"), keys.notes());
  }

  @Test
  void latin1Properties() {
    byte[] saved = "from=Jürgen\n".getBytes(StandardCharsets.ISO_8859_1);
    Keys keys = imported(new ImportOptions("a.properties"), saved);
    assertEquals(Map.of("from", "Jürgen"), keys.seen());
    assertTrue(keys.notes().contains("in ISO-8859-1"), keys.notes());
    assertEquals(keys.seen(), stored("a.properties", saved).seen());
  }

  @Test
  void otherEncodingsMustBeNamed() {
    byte[] windows = "a=1\nprice=5 €\n".getBytes(Charset.forName("windows-1252"));
    byte[] mixed = "a=Ã¼\nprice=5 £\n".getBytes(StandardCharsets.ISO_8859_1);
    for (byte[] saved : List.of(windows, mixed)) {
      String refusal =
          Keys.worded(
              assertThrows(
                  InvalidFileException.class,
                  () -> imported(new ImportOptions("a.properties"), saved)));
      assertTrue(refusal.matches("line 2, column 9: .*--encoding.*"), refusal);
    }
    ImportOptions named = new ImportOptions("a.properties").withEncoding("cp1252");
    assertEquals("5 €", imported(named, windows).seen().get("price"));
  }

  /** Windows PowerShell's {@code >>} appends UTF-16 to any file. */
  @ParameterizedTest
  @ValueSource(strings = {"a.properties", ".env"})
  void zeroBytesNeverBecomePartOfAName(String name) {
    byte[] appended = "a=1\nb\0=\0c\0\r\0\n\0".getBytes(StandardCharsets.UTF_8);
    byte[] utf32 = "\ufeffa=1\n".getBytes(Charset.forName("UTF-32LE"));
    for (byte[] saved : List.of(appended, utf32)) {
      String refusal =
          assertThrows(InvalidFileException.class, () -> imported(new ImportOptions(name), saved))
              .getMessage();
      assertTrue(refusal.matches("line \\d, column \\d: a zero byte.*save it as UTF-8"), refusal);
    }
    assertEquals("1", stored("a.properties", appended).seen().get("a"));
  }

  private static Keys imported(ImportOptions options, byte[] saved) {
    return new Keys().importing(Keys.SHOP, options, saved);
  }

  private static Keys stored(String name, byte[] saved) {
    return new Keys()
        .put(Octets.utf8(Keys.SHOP + name), StoredValue.of(Octets.of(saved), Optional.empty()));
  }
}

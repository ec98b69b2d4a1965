package io.holdfast.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.formats.exporting.Export.Style;
import io.holdfast.formats.importing.ImportOptions;
import io.holdfast.formats.importing.ImportOptions.Names;
import io.holdfast.formats.parse.Syntax;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Generated files give the same properties to SmallRye Config, imported, and as a document; and
 * importing an export is a fixed point. {@code -Dholdfast.seed=N} runs one seed.
 */
@Tag("unit")
@Tag("slow")
class ThreeWaysTest {
  private static final int SEEDS = Integer.getInteger("holdfast.files", 200);
  private static final List<List<String>> PROFILES =
      List.of(List.of(), List.of("dev"), List.of("test"), List.of("test", "dev"));

  private static long[] seeds() {
    Long one = Long.getLong("holdfast.seed");
    return (one == null ? LongStream.rangeClosed(1, SEEDS) : LongStream.of(one)).toArray();
  }

  /** Names with slashes are ambiguous in a flat file, which the option decides. */
  private static Keys imported(String name, String text, boolean flat) {
    return new Keys()
        .importing(new ImportOptions(name).withNames(flat ? Names.PROPERTIES : null), text);
  }

  @ParameterizedTest
  @EnumSource(Syntax.class)
  void fileImportAndDocumentAreEqual(Syntax syntax) {
    String name = "application." + syntax;
    for (long seed : seeds()) {
      String text = new RandomFiles(seed).file(syntax);
      Keys imported = imported(name, text, syntax == Syntax.PROPERTIES);
      Keys document = new Keys().put(Keys.SHOP + name, text);
      for (List<String> active : PROFILES) {
        String[] profiles = active.toArray(String[]::new);
        Map<String, String> expected = Keys.fromFile(name, text, profiles);
        String where = "seed " + seed + ", profiles " + active + ", file\n" + text;
        assertEquals(expected, imported.seen(profiles), where);
        assertEquals(expected, document.seen(profiles), where);
      }
    }
  }

  @ParameterizedTest
  @EnumSource(Syntax.class)
  void anApplicationReadsItsExportAndImportingItIsAFixedPoint(Syntax syntax) {
    String name = "application." + syntax;
    for (long seed : seeds()) {
      String original = new RandomFiles(seed).file(Syntax.YAML);
      Keys keys = imported("a.yaml", original, false);
      String text = keys.export(Style.APPLICATION, syntax);
      String where = "seed " + seed + ", export\n" + text;
      Keys document = new Keys().put(Keys.SHOP + "a.yaml", original);
      assertEquals(text, document.export(Style.APPLICATION, syntax), where);
      for (List<String> active : PROFILES) {
        String[] profiles = active.toArray(String[]::new);
        assertEquals(keys.seen(profiles), Keys.fromFile(name, text, profiles), where);
      }
      Keys again = imported(name, text, syntax == Syntax.PROPERTIES);
      assertEquals(text, again.export(Style.APPLICATION, syntax), where);
    }
  }

  @ParameterizedTest
  @CsvSource({"FLAT,YAML", "FLAT,JSON", "FLAT,PROPERTIES", "EXACT,YAML", "EXACT,JSON"})
  void importingAnExportRestoresTheKeys(Style style, Syntax syntax) {
    for (long seed : seeds()) {
      Keys keys = new RandomFiles(seed).keys(style == Style.EXACT);
      String text = keys.export(style, syntax);
      Keys again = new Keys().importing("export." + syntax, text);
      assertEquals(keys.contents(), again.contents(), "seed " + seed + ", export\n" + text);
    }
  }
}

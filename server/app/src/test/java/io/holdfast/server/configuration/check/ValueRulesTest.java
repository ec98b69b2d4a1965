package io.holdfast.server.configuration.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The store follows each runtime. {@code PortableVerdicts} compares it with the real ones. */
@Tag("unit")
@Tag("slow")
class ValueRulesTest {
  private static final List<String> RULES = List.of("smallrye", "helidon", "payara");
  private static SchemaStore store;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    store = new SchemaStore(directory);
    for (String rules : RULES) {
      store.put(rules + "/shop/empty", "");
      store.set(
          rules + "/shop/",
          SchemaStore.shop(
                  "'rules':'" + rules + "','#provided':[]",
                  "'name':'size','type':'#int'",
                  "'name':'text','type':'#string'",
                  "'name':'flag','type':'#boolean'",
                  "'name':'pause','type':'#duration'",
                  "'name':'mode','type':'#enum','values':['READ_ONLY']",
                  "'name':'sizes','type':'#int','list':true")
              .replace("#", rules.equals("smallrye") ? "" : rules + ":"));
    }
  }

  @AfterAll
  static void stop() throws IOException {
    store.close();
  }

  @ParameterizedTest
  @CsvSource({
    "x, true",
    "$$, false",
    "${undefined:x}, true",
    "${undefined}, false",
    "$${undefined}, true"
  })
  void version4OfSmallRyeKeepsTwoDollarSigns(String value, boolean accepted) throws Exception {
    store.set(
        "four/shop/",
        SchemaStore.shop("'rules':'smallrye_4','provided':[]", "'name':'letter','type':'char'"));
    assertEquals(
        accepted,
        store.schemas().check(List.of(SchemaStore.putOf("four/shop/letter", value))).isValid());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          size  | ten           | ''
          size  | ' 4'          | smallrye payara
          size  | ${empty:4}    | helidon payara
          size  | ${undefined}  | payara
          text  | a${b          | helidon payara
          text  | ${ENV=HOME}   | helidon payara
          flag  | ture          | ''
          flag  | OFF           | smallrye helidon payara
          flag  | oui           | smallrye
          pause | ' PT1S'       | payara
          mode  | read_only     | smallrye helidon
          mode  | read-only     | smallrye
          sizes | 1,,2          | smallrye payara
          sizes | ,             | payara
          """)
  void aValueIsAcceptedForTheRuntimesThatTakeIt(String name, String value, String expected) {
    assertEquals(
        expected,
        String.join(
            " ",
            RULES.stream()
                .filter(
                    rules ->
                        store
                            .schemas()
                            .check(List.of(SchemaStore.putOf(rules + "/shop/" + name, value)))
                            .isValid())
                .toList()));
  }
}

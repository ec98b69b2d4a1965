package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.cli.content.ImportCommand;
import java.io.IOException;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An import prints one screen, and a dry run everything. */
@Tag("unit")
@Tag("slow")
class ImportSummaryTest extends ShopFixture {
  private static final int SCREEN_LINES = 23;
  private static final String FILE = "application.properties";
  private static final String FRAMEWORK =
      """
      quarkus.application.name=shop
      quarkus.datasource.db-kind=postgresql
      quarkus.datasource.password=hush-1
      quarkus.hibernate-orm.dialect=postgresql
      quarkus.http.port=8081
      quarkus.http.root-path=/shop
      quarkus.native.resources.includes=*.txt
      quarkus.swagger-ui.always-include=true
      quarkus.acme-extension.mode=fast
      holdfast.config.application=shop
      %test.p1=2
      %test.p2=2
      %dev.p1=3
      %prod.p1=4
      """;

  private Result importing(String... options) {
    Stream<String> words = Stream.of(prefix + "shop", folder.resolve(FILE).toString(), ROOT);
    return run(
        new ImportCommand(), Stream.concat(words, Stream.of(options)).toArray(String[]::new));
  }

  private static Result oneScreen(Result result) {
    String text = result.out() + result.err();
    assertTrue(text.lines().count() <= SCREEN_LINES, text);
    return result;
  }

  @Test
  void newPropertiesAreCountedAndOtherValuesListed() throws IOException {
    schema(
        "",
        "'name':'retention-days','type':'int','default':'365'",
        "'name':'p7','type':'int','restartRequired':true");
    file(FILE, lines(60) + FRAMEWORK + "retention-days=30\n");
    importing("--dry-run").exits(0).says(prefix + "shop/p59\n+ 1\n", "+ p59: 1");

    oneScreen(importing().exits(2))
        .says("retention-days: 365 -> 30", "--yes", "--dry-run", "restart required for p7")
        .omits("hush-1");
    assertEquals(Map.of(), keys());

    oneScreen(importing("--yes").exits(0))
        .says(prefix + "shop,prod/: add 1 key\n", " new properties\n", "quarkus.application.name");
    assertEquals("1", properties("shop").get("p59"));
  }

  @Test
  void manyChangedValuesStillFit() throws IOException {
    file(FILE, lines(60) + "db.password=hush-1\nold=1\n");
    importing().exits(0);
    file(FILE, lines(60).replace("=1", "=2") + "db.password=hush-2\n");
    oneScreen(importing("--replace").exits(0))
        .says("update db.password, p0, p1 and 58 more; delete old\n", "- old: 1", "p0: 1 -> 2")
        .says("and 56 more lines", "changed 62 keys")
        .omits("hush-");
  }

  @Test
  void whatHoldsForAllProfileFilesIsSaidOnce() throws IOException {
    file(FILE, lines(60));
    for (int profile = 0; profile < 6; profile++) {
      file("application-p" + profile + ".properties", lines(10));
    }

    Result result = oneScreen(importing().exits(0)).says("shop,p5/: add 10 keys");

    assertEquals(1, result.err().lines().filter(line -> line.contains("read as")).count());
  }

  @Test
  void aDocumentIsNotPrintedWhole() throws IOException {
    file(FILE, lines(60));
    oneScreen(importing("--document").exits(0)).says("add 1 key\n", "60 new properties");
  }

  @Test
  void anInvalidValueIsNamed() throws IOException {
    schema("", "'name':'size','type':'int'");
    file(FILE, lines(60) + "size=ten\n");
    oneScreen(importing().exits(1)).says("+ size: ten", "1 schema violation");
  }

  @Test
  void aShortImportIsPrintedInFull() throws IOException {
    file(FILE, lines(3));
    importing().exits(0).says(prefix + "shop/p2\n+ 1\n", "+ p2: 1").omits("summary");
  }
}

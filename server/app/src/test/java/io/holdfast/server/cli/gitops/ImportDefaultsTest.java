package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.cli.PutCommand;
import io.holdfast.server.cli.content.ExportCommand;
import io.holdfast.server.cli.content.ImportCommand;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An import gives each profile the values that the files gave it, or writes nothing. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class ImportDefaultsTest extends ShopFixture {
  private static final String BASE = "application.properties";
  private static final String DAYS = "'name':'retention-days','type':'int','default':'365'";

  private Result importing(String file, String... options) {
    return importInto("shop", file, options);
  }

  private Result importInto(String target, String file, String... options) {
    Stream<String> words = Stream.of(prefix + target, folder.resolve(file).toString(), ROOT);
    return run(
        new ImportCommand(), Stream.concat(words, Stream.of(options)).toArray(String[]::new));
  }

  @Test
  void theEmptyKeyOfALayerIsNeitherExportedNorReplaced() throws IOException {
    put("shop/", "");
    put("shop/size", "1");
    for (String format : List.of("yaml", "properties")) {
      String text = run(new ExportCommand(), prefix + "shop", "--format", format, ROOT).out();
      assertEquals(1, text.lines().count(), text);
      file("flat." + format, text);
      importing("flat." + format, "--replace", "--yes").exits(0);
      assertEquals(Map.of("shop/", "", "shop/size", "1"), keys());
    }
  }

  @Test
  void aProfileFileInTheFolderConfigIsNotHidden() throws IOException {
    file("application.properties", "db=dev\n");
    file("config/application-prod.properties", "db=prod\n");
    String file = folder.resolve("application.properties").toString();
    run(new ImportCommand(), prefix + "shop", file, ROOT)
        .exits(2)
        .says("application-prod.properties");
    assertEquals(Map.of(), keys());
    run(new ImportCommand(), prefix + "shop", file, "--profile=", ROOT).exits(0);
  }

  @Test
  void theNameOfAnApplicationIsNotItsFolder() throws IOException {
    store.put("config/named/size", "1");
    file("application.properties", "size=2\n");
    String file = folder.resolve("application.properties").toString();
    run(new ImportCommand(), "named", file, ROOT).exits(2).says("config/named/");
    assertTrue(store.get("named/size").isEmpty());
    run(new ImportCommand(), "named", file, "--prefix=", ROOT).exits(0);
  }

  @Test
  void aQuotedNumberNeedsNoDialect() throws IOException {
    file("shop.yaml", "port: '8080'\n");
    run(new ImportCommand(), prefix + "shop", folder.resolve("shop.yaml").toString(), ROOT)
        .exits(0);
    assertEquals(Map.of("port", "8080"), properties("shop"));
  }

  @Test
  void aFileThatImportsAnotherIsRefused() throws IOException {
    file(BASE, "db.url=dev\nspring.config.import=optional:classpath:db.properties\n");
    file("db.properties", "db.url=prod\n");
    importing(BASE).exits(2).says("imports db.properties");
    assertEquals(Map.of(), keys());
    importing(BASE, "--profile=").exits(0);
    importing("db.properties", "--profile=").exits(0);
    assertEquals("prod", properties("shop").get("db.url"));
  }

  @Test
  void theProfileFilesComeWithTheBaseFile() throws IOException {
    file(BASE, "db.url=dev\n%prod.pool.size=2\n%prod.mode=fast\n");
    file("application-prod.yaml", "db: {url: prod}\npool: {size: 3}\n");
    file("application-local.properties", "# nothing yet\n");
    long before = revision();
    importing(BASE).exits(0).says("application-prod.yaml");
    assertEquals(before + 1, revision());
    Map<String, String> prod = Map.of("db.url", "prod", "pool.size", "3", "mode", "fast");
    assertEquals(prod, properties("shop", "prod"));
    assertEquals(Map.of("db.url", "dev"), properties("shop"));
    importing(BASE).exits(0).says("nothing to change");

    put("shop,prod/other", "1");
    importing(BASE, "--replace").exits(0).says("nothing to change");
    importing(BASE, "--replace-profiles").exits(0);
    assertEquals(prod, properties("shop", "prod"));
  }

  @Test
  void aDraftHasTheProfileFilesToo() throws IOException {
    file(BASE, "db.url=dev\n");
    file("application-prod.properties", "db.url=prod\n");
    admin(
            "draft create files --application=shop --prefix=%s --file=%s"
                .formatted(prefix, folder.resolve(BASE)))
        .exits(0)
        .says(prefix + "shop,prod/db.url");
  }

  @Test
  void anInvalidProfileFileStopsTheImport() throws IOException {
    file(BASE, "db.url=dev\n");
    file("application-prod.yaml", "db: [\n");
    importing(BASE).exits(2).says("application-prod.yaml, line");
    assertEquals(Map.of(), keys());
    importing(BASE, "--profile=").exits(0);
    assertEquals(Map.of("shop/db.url", "dev"), keys());
  }

  @Test
  void aFileIsRefusedIfAnotherOneOfItsProfileSetsTheSameProperty() throws IOException {
    file(BASE, "db.url=a\n");
    file("application.yaml", "db: {url: b}\n");
    importing("application.yaml").exits(2).says(BASE, "both set db.url");
    file("application.yaml", "db: {user: b}\n");
    file("application-prod.yaml", "a: {b: 1}\n");
    file("application-prod.properties", "a.b=2\n");
    importing(BASE).exits(2).says("both set a.b");
    assertEquals(Map.of(), keys());
    file("application-prod.properties", "a.c=2\n");
    importing(BASE).exits(0);
    assertEquals(Map.of("db.url", "a", "a.b", "1", "a.c", "2"), properties("shop", "prod"));
  }

  @Test
  void aNameThatMayHaveAProfileNeedsTheOption() throws IOException {
    file("shop.yaml", "db: {url: dev}\n");
    file("shop-prod.yaml", "db: {url: prod}\n");
    file("other/application-prod.yaml", "db: {url: prod}\n");
    importing("shop.yaml").exits(2).says("shop-prod.yaml", "--profile");
    importing("shop-prod.yaml").exits(2).says("--profile prod");
    importInto("shop,dev", "other/application-prod.yaml").exits(2).says("--profile");
    assertEquals(Map.of(), keys());
    importing("shop-prod.yaml", "--profile=prod").exits(0);
    importing("shop.yaml", "--profile=").exits(0);
    assertEquals(Map.of("shop/db/url", "dev", "shop,prod/db/url", "prod"), keys());
  }

  @Test
  void aFileThatTheFrameworksReadDifferentlyNeedsItsDialect() throws IOException {
    file("application.yaml", "log: {org.acme: INFO}\n");
    importing("application.yaml").exits(2).says("line 1", "--dialect spring");
    assertEquals(Map.of(), keys());
    schema("", "'name':'size'");
    importing("application.yaml").exits(0);
  }

  @Test
  void aPlanShowsTheApplicationsOwnValueAndAnImportAsksFirst() throws IOException {
    schema("'profiles':['prod'],'provided':['retention-days']", DAYS);
    file("shop/" + BASE, "retention-days=30\n");
    String change = "~ retention-days: 365 -> 30";
    plan().exits(0).says("shop in prod:\n  " + change);
    importing("shop/" + BASE, "--dry-run").exits(0).says(change);
    importing("shop/" + BASE).exits(2).says(change, "--yes");
    assertEquals(Map.of(), keys());
    importing("shop/" + BASE, "--yes").exits(0);
    assertEquals(Map.of("shop/retention-days", "30"), keys());
  }

  @Test
  void anOwnValueThatTheStoreDoesNotKnowIsAskedForToo() throws IOException {
    schema(
        "'profiles':['prod'],'provided':['retention-days','db.password','motto'],'defined':['quarkus.http.port']",
        DAYS,
        "'name':'db.password','secret':true",
        "'name':'size'");
    file(BASE, "retention-days=365\nsize=1\n");
    importing(BASE).exits(0).says("+ retention-days: 365");
    file(BASE, "db.password=hunter2\nmotto=a\n");
    importing(BASE).exits(2).says("~ db.password: (unknown) -> ***", "~ motto: (unknown) -> a");
    file(BASE, "quarkus.http.port=81\n");
    importing(BASE).exits(2).says("~ quarkus.http.port: (unknown) -> 81");
  }

  @Test
  void aPlanHasNoOwnValueOfAProfileThatTheCallerMayNotRead() throws IOException {
    schema("'profiles':['prod']", DAYS);
    file("shop/" + BASE, "retention-days=30\n");
    plan(user("dora", "shop", "viewer", "dev")).says("+ retention-days: 30").omits("365");
  }

  @Test
  void aStoredValueIsReplacedUnaskedOnlyWhereNoInstanceRuns() throws IOException {
    put("shop,prod/size", "1");
    put("shop,dev/size", "1");
    report("one", "prod", "'others':'applied'");
    file(BASE, "size=2\n");
    importInto("shop,dev", BASE).exits(0);
    importInto("shop,prod", BASE).exits(2).says("~ size: 1 -> 2", "--yes");
  }

  @Test
  void whatTheStoreCannotChangeIsLeftOut() throws IOException {
    String settings = "holdfast.config.application=shop\n%prod.holdfast.config.url=etcd://a\n";
    file(BASE, settings + "quarkus.http.root-path=/api\nsize=1\n");
    Result result = importing(BASE).exits(0);
    assertEquals(Map.of("shop/size", "1"), keys());
    assertEquals(1, result.err().lines().filter(line -> line.contains("holdfast.config")).count());
    result.says("left out", "%prod.holdfast.config.url", "quarkus.http.root-path");
    file(BASE, settings);
    importing(BASE, "--replace").exits(1).says("left out");
  }

  @Test
  void anExportedLiteralIsImportedAsALiteral() throws IOException {
    run(new PutCommand(), "--literal", prefix + "shop/motto", "pa$$word", ROOT).exits(0);
    put("shop/url", "${motto}");
    String exact = export("shop", "--style=exact").out();
    for (String format : new String[] {"yaml", "properties"}) {
      file("copy." + format, export("shop", "--format=" + format).exits(0).out());
      importInto(format, "copy." + format).exits(0);
      assertEquals(exact, export(format, "--style=exact").out());
    }
    export("shop", "--format=json").exits(1).says("motto", "--style exact");
    file("application.yaml", export("shop", "--style=application").exits(0).out());
    importing("application.yaml").exits(0).says("nothing to change");
  }

  @Test
  void aKeyThatIsADocumentByItsContentTypeStaysOne() throws IOException {
    file(
        "typed.json",
        "{'holdfastExport':1,'keys':[{'key':'db','value':'size: 3','contentType':'application/yaml'}],'count':1}"
            .replace('\'', '"'));
    importInto("shop", "typed.json").exits(0);
    assertEquals(Map.of("db.size", "3"), properties("shop"));
    for (String format : new String[] {"yaml", "properties"}) {
      file("copy." + format, export("shop", "--format=" + format).exits(0).out());
      importInto(format, "copy." + format).exits(0);
      assertEquals(Map.of("db.size", "3"), properties(format));
    }
    export("shop", "--format=json").exits(1).says("db", "--style exact");
  }

  private Result export(String source, String option) {
    return run(new ExportCommand(), prefix + source, option, ROOT);
  }
}

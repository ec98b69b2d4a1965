package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.admin.Administration;
import io.holdfast.server.cli.application.ConfigCommand;
import io.holdfast.server.cli.content.ImportCommand;
import io.holdfast.server.configuration.check.SchemaStore;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The commands name what cannot move to the store and what it cannot check, on standard error only.
 */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class LocalNotesTest extends GitOpsFixture {
  private static final String OWN_FILE = "own file: quarkus.resteasy.path";
  private static final String ADVICE = "keep the application's files as defaults";

  private static void assertNotes(Result result, String... notes) {
    for (String note : notes) {
      assertTrue(result.exits(0).err().contains(note), result.err());
      assertFalse(result.out().contains(note), result.out());
    }
  }

  @Test
  void planAndApplyNameThemWhileThereIsSomethingToWrite() throws IOException {
    file("shop/application.properties", "quarkus.resteasy.path=/api\nholdfast.config.report=true");
    file("shop/application-test.properties", "db.url=h2");
    for (Result result : List.of(plan("--write-out=json"), plan("--write-out=markdown"), apply())) {
      assertNotes(result, OWN_FILE, "own file: holdfast.config.report", "own file: db.url", ADVICE);
    }
    apply().exits(0).omits(OWN_FILE).omits(ADVICE);
  }

  @Test
  void applyStoresNoSettingOfTheLibrary() throws IOException {
    file(
        "shop/application.properties",
        "size=1\nholdfast.config.password=tiger\n%prod.holdfast.config.url=holdfast://a:b@c\n");
    assertNotes(apply(), "left out", "holdfast.config.password");
    assertEquals(List.of("1"), List.copyOf(keys().values()));
    assertSettled("--prune");
  }

  @Test
  void importNamesThem() throws IOException {
    file("application.properties", "quarkus.resteasy.path=/api\nsize=1");
    String file = folder.resolve("application.properties").toString();
    assertNotes(
        run(new ImportCommand(), prefix + "shop", file, ROOT), "left out", OWN_FILE, ADVICE);
  }

  @Test
  void configShowNamesTheStoredSettingsThatNoSchemaChecks() {
    put("shop/size", "1");
    put("shop/mp.messaging.incoming.orders.retries", "ten");
    run(new ConfigCommand(), "show", "shop", "--prefix=" + prefix, ROOT)
        .exits(0)
        .omits("not checked");
    Administration.of(store)
        .schemas()
        .set(prefix + "shop/", Bytes.utf8(SchemaStore.shop("", "'name':'size','type':'int'")));
    assertNotes(
        run(new ConfigCommand(), "show", "shop", "--prefix=" + prefix, ROOT),
        "not checked: the value of mp.messaging.incoming.orders.retries: no schema");
  }
}

package io.holdfast.server.configuration.check;

import static io.holdfast.server.configuration.check.SchemaStore.deletionOf;
import static io.holdfast.server.configuration.check.SchemaStore.putOf;
import static io.holdfast.server.configuration.check.SchemaStore.shop;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Permission;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The schemas of one team neither reveal another's values nor stop its writes. */
@Tag("unit")
@Tag("slow")
@Timeout(300)
@Isolated("it captures the log")
class TeamSchemasTest {
  private static final String SHOP = "config/shop/";
  private static final String SHARED = "config/application/";
  private static final String VERSIONS = "holdfast/schemas/config/shop/@application/";
  private static final String PROD = "'profiles':['prod'],'provided':[]";
  private static final String SIZE = "'name':'size','type':'int'";

  @TempDir static Path directory;
  private static SchemaStore store;
  private static Connection root;
  private static Connection editor;

  @BeforeAll
  static void start() throws Exception {
    store = new SchemaStore(directory);
    addUser("root");
    addUser(
        "editor",
        readWrite(SHOP),
        Permission.read(KeyRange.prefix(SHARED)),
        Permission.write(KeyRange.prefix("inbox/")));
    addUser("mail", readWrite(SHOP + "mail/"));
    addUser("dev", Permission.read(KeyRange.prefix("config/shop,dev/")), readWrite(VERSIONS));
    addUser("platform", readWrite(SHARED));
    addUser(
        "owner", readWrite(SHARED), readWrite(SHOP), readWrite("holdfast/schemas/" + SHARED + "@"));
    Administration.of(store.connection()).users().enableAuthentication();
    root = store.connect("root", "");
    editor = store.connect("editor", "");
  }

  private static Permission readWrite(String prefix) {
    return Permission.readWrite(KeyRange.prefix(prefix));
  }

  private static void addUser(String name, Permission... permissions) {
    Administration all = Administration.of(store.connection());
    all.users().add(name, name.toCharArray());
    all.roles().add(name);
    Stream.of(permissions).forEach(one -> all.roles().grantPermission(name, one));
    all.users().grantRole(name, name);
  }

  @AfterAll
  static void stop() throws Exception {
    editor.close();
    root.close();
    store.close();
  }

  @AfterEach
  void deleteEverything() {
    root.delete(DeleteRequest.of(KeyRange.prefix("")));
  }

  private static void set(String target, String schema) {
    Administration.of(root).schemas().set(target, Bytes.utf8(schema));
  }

  private static List<String> check(Connection user, Operation... changes) {
    return Administration.of(user).schemas().check(List.of(changes)).findings().stream()
        .map(one -> (one.violation() ? "error: " : "") + one.message())
        .toList();
  }

  private static void assertRefused(String expected, Executable write) {
    String message = assertThrows(HoldfastException.class, write).getMessage();
    assertTrue(message.contains(expected), message);
  }

  private static List<String> logged(String name, Runnable action) {
    List<String> lines = new CopyOnWriteArrayList<>();
    Logger logger = Logger.getLogger(name);
    logger.setFilter(line -> lines.add(line.getMessage()));
    try {
      action.run();
    } finally {
      logger.setFilter(null);
    }
    return lines;
  }

  private static void store17Megabytes(String layer) {
    for (int i = 0; i < 17; i++) {
      root.put(layer + "blob" + i, "x".repeat(1 << 20));
    }
  }

  @Test
  void anUnknownBooleanIsStoredWithAWarningUnderTheSchemaOfAnEarlierLibrary() {
    set(
        SHOP,
        shop("", "'name':'flag','type':'boolean'", "'name':'all','type':'boolean','list':true"));
    List<String> notes =
        logged(
            "io.holdfast.driver.notes",
            () -> {
              try (Connection writer = store.connect("editor", "")) {
                writer.put(SHOP + "flag", "off");
                writer.put(SHOP + "flag", "ture");
                writer.put(SHOP + "all", "true,${word}");
                writer.put(SHOP + "word", "ture");
              }
            });
    assertEquals(2, notes.size(), notes::toString);
    assertTrue(notes.get(0).contains("flag is neither true nor false"), notes::toString);
    assertTrue(notes.get(1).contains("all is neither true nor false"), notes::toString);
  }

  @Test
  void aSettingThatTheBuildHasFixedIsStoredWithAWarning() {
    set(SHOP, shop("'runtimeV1':{'quarkus.ui':'{*=fixed enabled=boolean}'}", SIZE));
    List<String> notes =
        logged(
            "io.holdfast.driver.notes",
            () -> {
              try (Connection writer = store.connect("editor", "")) {
                // The second write finds everything cached, as most writes do.
                writer.put(SHOP + "quarkus/ui/enabled", "true");
                writer.put(SHOP + "quarkus/ui/always-include", "true");
              }
            });
    assertEquals(1, notes.size(), notes::toString);
    assertTrue(notes.get(0).contains("ui.always-include is fixed at build time"), notes::toString);
  }

  @Test
  void aPatternDoesNotRevealAnUnreadableValue() {
    set(
        SHOP,
        shop(
            PROD,
            "'name':'probe','type':'string','constraints':[{'rule':'pattern','limit':'s.*'}]"));
    for (String token : List.of("secret", "other")) {
      root.put("config/shop,prod/mail/token", token);
      assertEquals(
          List.of(
              "not checked against the values in config/shop,prod/ and config/application,prod/,"
                  + " which you may not read",
              "probe was not checked, because it depends on a layer that was not read"
                  + " [application shop, profile prod]"),
          check(editor, putOf(SHOP + "probe", "${mail.token}")));
    }
    assertRefused("must match", () -> root.put(SHOP + "probe", "${mail.token}"));
    assertRefused("must match", () -> editor.put(SHOP + "probe", "literal"));
    List<String> notes =
        logged(
            "io.holdfast.driver.notes",
            () -> {
              try (Connection writer = store.connect("editor", "")) {
                writer.put(SHOP + "probe", "${mail.token}");
              }
            });
    assertTrue(
        notes.toString().contains("not checked against the values in config/shop,prod/"),
        notes::toString);
  }

  @Test
  void aRequiredPropertyMayBeInAnUnreadableLayer() {
    root.put(SHOP + "size", "1");
    set(SHOP, shop(PROD, SIZE + ",'required':true"));
    List<String> without = check(editor, deletionOf(SHOP + "size"));
    root.put("config/shop,prod/application.yaml", "size: 2");

    assertEquals(without, check(editor, deletionOf(SHOP + "size")));
    assertTrue(without.get(1).startsWith("size was not checked"), without::toString);
  }

  @Test
  void aPermissionOnAPartOfALayerRevealsNothingOfTheRest() {
    root.put(SHOP + "token", "ten");
    root.put(SHOP + "mail/port", "old");
    set(SHOP, shop("", "'name':'mail.port','type':'int'"));
    try (Connection mail = store.connect("mail", "")) {
      mail.put(SHOP + "mail/port", "old");
      assertRefused("whole number", () -> mail.put(SHOP + "mail/port", "new"));
      mail.put(SHOP + "mail/port", "${token}");
    }
  }

  @Test
  void writingAnInvalidValueAgainDoesNotConfirmAGuess() {
    root.put("inbox/pin", "secret");
    set("inbox/", "type: integer");

    assertRefused("integer expected", () -> editor.put("inbox/pin", "secret"));
    root.put("inbox/pin", "secret");
  }

  @Test
  void anOversizedApplicationStopsOnlyItself() {
    store17Megabytes(SHOP);
    set(SHOP, shop("", SIZE));
    String document = SHARED + "application.yaml";

    root.put(document, "size: 1");

    assertEquals(
        List.of(
            "not checked against the values in config/shop/, because the layers are too large for one check"),
        check(root, putOf(document, "size: 2")));
    assertRefused("whole number", () -> root.put(document, "size: ten"));
    assertRefused("16 MiB", () -> root.put(SHOP + "application.yaml", "size: 1"));
    root.delete(DeleteRequest.of(KeyRange.prefix(SHOP + "blob")));
    root.put(SHOP + "application.yaml", "size: 1");
  }

  @Test
  void anOversizedEnvironmentStopsOnlyItself() {
    store17Megabytes("config/shop,dev/");
    set(SHOP, shop(PROD, SIZE));
    set(SHOP, shop("'profiles':['dev']", SIZE));

    assertEquals(List.of(), check(root, putOf("config/shop,prod/application.yaml", "size: 1")));
    root.put(SHOP + "application.yaml", "size: 1");
  }

  @Test
  void theLimitOnSchemasIsForOneApplicationAndEnvironment() {
    String large = shop("'profiles':['dev']", SIZE) + " ".repeat(510 << 10);
    String keys = "holdfast/schemas/" + SHOP + "@";
    for (int version = 0; version < 16; version++) {
      root.put(keys + "application/" + version, large);
      root.put(keys + "running/" + version + "/1", "");
    }
    assertRefused("8 MiB", () -> root.put(keys + "application/16", large));

    set(SHOP, large.replace("dev", "prod"));
    set("config/billing/", large.replace("shop", "billing"));

    assertRefused("application billing", () -> root.put("config/billing/size", "ten"));
  }

  @Test
  void theOwnerOfTheSharedLayerOverridesAVetoAndNothingElse() {
    set(SHOP, shop("", SIZE));
    set("config/", "maxLength: 5");
    try (Connection platform = store.connect("platform", "&overrideSchema=true");
        Connection careful = store.connect("owner", "");
        Connection owner = store.connect("owner", "&overrideSchema=true")) {
      assertRefused(
          "[application shop]; the owner of config/application/ can override",
          () -> careful.put(SHARED + "size", "ten"));
      assertRefused("requires the privilege", () -> platform.put(SHARED + "size", "ten"));
      assertRefused("requires the privilege", () -> owner.put(SHOP + "size", "ten"));
      assertRefused("requires the privilege", () -> owner.put(SHARED + "size", "eleven"));
      owner.put(SHARED + "size", "ten");
    }
  }

  @Test
  void anInstanceChangesOnlyTheSchemasOfItsProfiles() {
    String ofProd = shop(PROD, SIZE);
    String ofDev = ofProd.replace("prod", "dev");
    root.put(VERSIONS + "old", ofProd);
    root.put(VERSIONS + "new", ofProd);
    try (Connection dev = store.connect("dev", "")) {
      dev.put(VERSIONS + "own", ofDev);
      String remedy = "requires read permission on config/shop,prod/";
      assertRefused(remedy, () -> dev.put(VERSIONS + "newer", ofProd));
      assertRefused(remedy, () -> dev.put(VERSIONS + "new", ofDev));
      assertRefused(remedy, () -> dev.delete(DeleteRequest.of(KeyRange.prefix(VERSIONS))));
      dev.delete(DeleteRequest.of(KeyRange.single(VERSIONS + "old")));
    }
  }

  @Test
  void aRangeDeleteThatIncludesSchemasIsLogged() {
    set(SHOP, shop("", SIZE));
    set("limits/", "type: integer");
    List<String> lines =
        logged(
            "io.holdfast.server.configuration.check.usecase.SchemaCheck",
            () -> {
              Administration.of(root).schemas().delete("limits/");
              deleteEverything();
            });

    assertEquals(1, lines.size(), lines::toString);
    assertTrue(
        lines.get(0).contains("user root has deleted the schemas of config/shop/;"),
        lines::toString);
  }
}

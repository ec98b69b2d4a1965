package io.holdfast.server.configuration.check;

import static io.holdfast.server.configuration.check.SchemaStore.putOf;
import static io.holdfast.server.configuration.check.SchemaStore.shop;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.ApplicationProperties;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.admin.Privilege;
import io.holdfast.driver.admin.Schema;
import io.holdfast.driver.admin.Schemas;
import io.holdfast.server.audit.AuditLog;
import io.holdfast.server.audit.AuditQuery;
import io.holdfast.server.logfile.LogRotation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Who may publish, see and override schemas. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class SchemaPermissionsTest {
  private static final String SHOP = "config/shop/";
  private static final String SIZE = "config/shop/size";
  private static final Bytes SCHEMA = Bytes.utf8(shop("", "'name':'size','type':'int'"));

  @TempDir static Path directory;
  private static AuditLog audit;
  private static SchemaStore store;

  @BeforeAll
  static void start() throws Exception {
    audit =
        AuditLog.open(
            directory.resolve("audit.log"),
            new LogRotation(1 << 20, 0, Duration.ZERO, false, false));
    store = new SchemaStore(directory.resolve("data"), audit);
    store.put("config/application/shared", "1");
    store.put("private/a", "x");
    store.set("private/", "type: integer");
    store.schemas().set(SHOP, SCHEMA);
    addUser("editor", SHOP);
    addUser("oncall", SHOP);
    addUser("publisher", "holdfast/schemas/" + SHOP + "@");
    addUser("root", "none/");
    Administration all = Administration.of(store.connection());
    all.roles().extensions().grantPrivileges("oncall", Set.of(Privilege.OVERRIDE_SCHEMA));
    all.users().enableAuthentication();
  }

  private static void addUser(String name, String prefix) {
    Administration all = Administration.of(store.connection());
    all.users().add(name, name.toCharArray());
    all.roles().add(name);
    all.roles().grantPermission(name, Permission.readWrite(KeyRange.prefix(prefix)));
    all.users().grantRole(name, name);
  }

  @AfterAll
  static void stop() throws Exception {
    store.close();
    audit.close();
  }

  private static ErrorState failureOf(Executable call) {
    return assertThrows(HoldfastException.class, call).errorState();
  }

  @Test
  void publishingNeedsItsOwnPermissionForThatApplication() {
    try (Connection editor = store.connect("editor", "");
        Connection publisher = store.connect("publisher", "")) {
      Schemas ofEditor = Administration.of(editor).schemas();
      Schemas ofPublisher = Administration.of(publisher).schemas();
      assertEquals(
          "keys that you may not read are left out",
          ofPublisher.set(SHOP, SCHEMA).get(0).message());
      for (Executable denied :
          List.<Executable>of(
              () -> ofEditor.set(SHOP, SCHEMA),
              () -> ofEditor.setMode(SHOP, Schemas.Mode.OFF),
              () -> ofEditor.delete(SHOP),
              () -> ofPublisher.set("config/other/", Bytes.utf8("type: integer")),
              () -> publisher.put(SIZE, "1"))) {
        assertEquals(ErrorState.PERMISSION_DENIED, failureOf(denied));
      }
    }
  }

  @Test
  void aUserLearnsNothingOfKeysThatTheyMayNotRead() {
    try (Connection editor = store.connect("editor", "")) {
      Schemas schemas = Administration.of(editor).schemas();
      assertEquals(List.of(SHOP), schemas.list().stream().map(Schema::target).toList());
      assertEquals(new Schemas.Verdict(List.of(), false), schemas.check("private/"));
      assertEquals(
          ErrorState.PERMISSION_DENIED,
          failureOf(() -> schemas.check(List.of(putOf("private/a", "x")))));
      assertEquals(
          ErrorState.PERMISSION_DENIED,
          failureOf(() -> schemas.properties("config/", "other", List.of(), true)));
      ApplicationProperties table = schemas.properties("config/", "shop", List.of(), true);
      assertEquals(List.of("config/application/"), table.unreadableLayers());
      assertEquals(1, table.properties().size());
    }
  }

  @Test
  void anOverrideNeedsThePrivilegeAndIsAudited() {
    try (Connection editor = store.connect("editor", "&overrideSchema=true");
        Connection careful = store.connect("oncall", "");
        Connection oncall = store.connect("oncall", "&overrideSchema=true")) {
      assertEquals(ErrorState.PERMISSION_DENIED, failureOf(() -> editor.put(SIZE, "ten")));
      assertEquals(ErrorState.SCHEMA_VIOLATION, failureOf(() -> careful.put(SIZE, "ten")));
      oncall.put(SIZE, "ten");
      oncall.put(SIZE, "10");
    }
    AuditQuery query =
        new AuditQuery(
            Optional.of(io.holdfast.server.mvcc.KeyRange.prefix(SIZE)),
            "oncall",
            0,
            Long.MAX_VALUE,
            false,
            0,
            100);
    assertEquals(
        List.of("KV/Put holdfast: schema violation", "KV/Put+override-schema ", "KV/Put "),
        audit.read(query).records().stream()
            .map(line -> line.origin().call() + " " + line.refusal())
            .toList());
  }
}

package io.holdfast.server.rest.v1;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.admin.Roles;
import io.holdfast.server.cli.admin.RoleCommand;
import io.holdfast.server.configuration.check.SchemaStore;
import io.quarkus.test.junit.QuarkusTest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** What {@code role grant-application} and its REST resource allow. */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(120)
class ApplicationGrantsTest {
  @TempDir static Path directory;
  private static SchemaStore store;
  private static JsonCaller http;
  private static Roles roles;

  @BeforeAll
  static void start() throws Exception {
    store = new SchemaStore(directory);
    http = new JsonCaller(new Probe(store.member()));
    roles = Administration.of(store.connection()).roles();
  }

  @AfterAll
  static void stop() throws Exception {
    store.close();
  }

  @Test
  void noKindReachesANeighborOrAnotherEnvironment() throws Exception {
    for (String kind : List.of("instance", "viewer", "editor", "approver", "owner")) {
      http.post(
          "application-grants?application=orders&profile=dev,eu&role=" + kind + "&as=" + kind, "");
      command("cli-" + kind + " orders --profile dev --profile eu --as " + kind);
      assertEquals(permissions(kind), permissions("cli-" + kind));
      for (String layer :
          List.of("orders2", "orders,prod", "orders,dev2", "application,prod", "billing")) {
        assertEquals("", access(kind, "config/" + layer + "/a"), kind + " " + layer);
        assertEquals("", access(kind, "holdfast/schemas/config/" + layer + "/@json"));
      }
      for (String layer : List.of("orders", "application", "application,eu")) {
        assertEquals("r", access(kind, "config/" + layer + "/a"), kind + " " + layer);
      }
      assertEquals(
          kind.matches("instance|viewer") ? "r" : "rw", access(kind, "config/orders,dev/a"));
      assertEquals("", access(kind, "holdfast/instances/orders2/1"));
      assertFalse(access(kind, "holdfast/schemas/config/orders/@mode").contains("w"));
    }
  }

  @Test
  void anOwnerOfAllProfilesUnderAnotherPrefix() throws Exception {
    http.post("application-grants?role=all&application=orders&as=owner&profile=*&prefix=eu", "");
    for (String key :
        List.of("eu/orders/a", "eu/orders,prod/a", "holdfast/schemas/eu/orders/@mode")) {
      assertEquals("rw", access("all", key), key);
    }
    assertEquals("", access("all", "config/orders/a") + access("all", "eu/orders-b/a"));
  }

  @Test
  void aLaterGrantTakesNothingAway() throws Exception {
    command("both orders --as editor");
    http.post("application-grants?role=both&application=orders&as=instance", "");
    List<Permission> before = permissions("both");
    command("both orders --as viewer");
    assertEquals(before, permissions("both"));
    assertEquals("rw", access("both", "config/orders/a"));
    assertEquals("rw", access("both", "holdfast/instances/orders/@@1"));
  }

  @Test
  void invalidNamesChangeNothing() throws Exception {
    for (String query :
        List.of(
            "a&as=admin",
            "a",
            "&as=owner",
            "a,prod&as=owner",
            "a/b&as=owner",
            "a&as=owner&profile=",
            "a&as=owner&profile=p*",
            "holdfast&as=owner&prefix=")) {
      http.refused(
          400,
          "invalid-parameter",
          "POST",
          "application-grants?role=none&application=" + query,
          "");
    }
    assertTrue(roles.get("none").isEmpty());
  }

  private static void command(String words) {
    String line =
        "grant-application "
            + words
            + " --dial-timeout=60s --command-timeout=60s --endpoints="
            + store.endpoint();
    assertEquals(0, new CommandLine(new RoleCommand()).execute(line.split(" ", -1)));
  }

  private static List<Permission> permissions(String role) {
    return roles.get(role).orElseThrow().permissions();
  }

  private static String access(String role, String key) {
    List<Permission.Kind> kinds =
        permissions(role).stream()
            .filter(one -> one.range().contains(Bytes.utf8(key)))
            .map(Permission::kind)
            .toList();
    return (kinds.stream().anyMatch(kind -> kind != Permission.Kind.WRITE) ? "r" : "")
        + (kinds.stream().anyMatch(kind -> kind != Permission.Kind.READ) ? "w" : "");
  }
}

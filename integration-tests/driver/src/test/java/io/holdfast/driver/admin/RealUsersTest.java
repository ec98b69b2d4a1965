package io.holdfast.driver.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.RealStore;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Users and roles, on a real member. */
@Tag("process")
@Tag("etcd")
@Tag("driver-features")
class RealUsersTest {
  /** A busy machine is no reason to fail. */
  private static final String PATIENTLY = "?requestTimeout=60s&connectTimeout=30s";

  private static RealStore store;

  @BeforeAll
  static void startStore() {
    store = RealStore.borrow();
  }

  @AfterAll
  static void stopStore() {
    if (store != null) {
      store.close();
    }
  }

  @Test
  void keepsUsersWithTheirRoles() {
    withAdministration(
        administration -> {
          Users users = administration.users();
          users.add("ann", "pa55".toCharArray());
          users.addWithoutPassword("machine");
          assertTrue(users.list().containsAll(List.of("ann", "machine")), users.list()::toString);
          refused("already exists", () -> users.add("ann", "other".toCharArray()));
          administration.roles().add("painter");
          users.grantRole("ann", "painter");
          users.grantRole("ann", "painter");
          assertEquals(Optional.of(new User("ann", List.of("painter"))), users.get("ann"));
          refused("not found", () -> users.grantRole("ann", "nobody's"));
          users.revokeRole("ann", "painter");
          refused("not granted", () -> users.revokeRole("ann", "painter"));
          assertEquals(Optional.of(new User("ann", List.of())), users.get("ann"));
          users.delete("ann");
          users.delete("machine");
          administration.roles().delete("painter");
          refused("not found", () -> users.delete("ann"));
          refused("not found", () -> users.changePassword("ann", "x".toCharArray()));
          assertEquals(Optional.empty(), users.get("ann"));
        });
  }

  @Test
  void keepsRolesWithTheirPermissions() {
    withAdministration(
        administration -> {
          Roles roles = administration.roles();
          roles.add("clerk");
          refused("already exists", () -> roles.add("clerk"));
          assertTrue(roles.list().contains("clerk"));
          assertEquals(Optional.of(new Role("clerk", List.of())), roles.get("clerk"));
          Bytes odd = Bytes.of(new byte[] {(byte) 0xff, 0});
          Set<Permission> granted =
              Set.of(
                  Permission.read(KeyRange.all()),
                  Permission.write(KeyRange.single("one")),
                  Permission.readWrite(KeyRange.prefix("all/")),
                  Permission.read(KeyRange.from("x")),
                  Permission.read(KeyRange.of("k", "m")),
                  Permission.read(KeyRange.single(odd)));
          granted.forEach(permission -> roles.grantPermission("clerk", permission));
          assertEquals(granted, Set.copyOf(roles.get("clerk").orElseThrow().permissions()));
          // Another kind for the same range takes the place of the first.
          roles.grantPermission("clerk", Permission.readWrite(KeyRange.single("one")));
          for (Permission permission : granted) {
            if (!permission.range().equals(KeyRange.single("one"))) {
              roles.revokePermission("clerk", permission.range());
            }
          }
          assertEquals(
              List.of(Permission.readWrite(KeyRange.single("one"))),
              roles.get("clerk").orElseThrow().permissions());
          refused("not granted", () -> roles.revokePermission("clerk", KeyRange.all()));
          roles.delete("clerk");
          refused("not found", () -> roles.delete("clerk"));
          assertEquals(Optional.empty(), roles.get("clerk"));
        });
  }

  /** What roles of etcd do not have. */
  @Test
  void rolesIncludeOthersAndDoAnOperatorsWork() {
    assumeTrue(Flavor.underTest() == Flavor.HOLDFAST, "etcd has no role extensions");
    withAdministration(
        administration -> {
          Roles roles = administration.roles();
          RoleExtensions extensions = roles.extensions();
          List.of("chief", "clerk", "guest").forEach(roles::add);
          extensions.include("chief", "clerk");
          extensions.include("chief", "clerk");
          extensions.grantPrivileges("chief", Set.of(Privilege.values()));
          extensions.revokePrivileges("chief", Set.of(Privilege.SNAPSHOT, Privilege.HASH));
          assertEquals(
              Optional.of(
                  new RoleExtension(
                      List.of("clerk"),
                      Set.of(
                          Privilege.COMPACT,
                          Privilege.CHANGE_MEMBERS,
                          Privilege.ALARM,
                          Privilege.DEFRAGMENT,
                          Privilege.MOVE_LEADER,
                          Privilege.DOWNGRADE,
                          Privilege.AUDIT,
                          Privilege.OVERRIDE_SCHEMA,
                          Privilege.EMERGENCY_WRITE),
                      false)),
              extensions.get("chief"));
          assertEquals(
              Optional.of(new RoleExtension(List.of(), Set.of(), true)), extensions.get("guest"));
          refused("cannot include itself", () -> extensions.include("clerk", "chief"));
          extensions.exclude("chief", "clerk");
          refused("is not included", () -> extensions.exclude("chief", "clerk"));
          List.of("chief", "clerk", "guest").forEach(roles::delete);
          assertEquals(Optional.empty(), extensions.get("chief"));
        });
  }

  @Test
  void refusesWhatIsForgotten() {
    withAdministration(
        administration -> {
          for (Executable call :
              List.<Executable>of(
                  () -> administration.users().add("", "x".toCharArray()),
                  () -> administration.users().add("ann", new char[0]),
                  () -> administration.roles().get(""))) {
            HoldfastException refused = assertThrows(HoldfastException.class, call);
            assertEquals(ErrorState.INVALID_ARGUMENT, refused.errorState());
            assertTrue(refused.getMessage().contains("must not be empty"), refused::getMessage);
          }
        });
  }

  /** A store of its own: users that have to sign in would be in the way of the other tests. */
  @Test
  void letsInWhomItKnowsAndNobodyElse() {
    try (RealStore closed = RealStore.borrow();
        Connection before = Drivers.connect(closed.url() + PATIENTLY);
        Connection root = connect(closed, "root", "r00t");
        Connection ann = connect(closed, "ann", "first")) {
      Users users = Administration.of(before).users();
      assertFalse(users.isAuthenticationOn());
      HoldfastException early =
          assertThrows(HoldfastException.class, () -> users.enableAuthentication());
      assertEquals(ErrorState.WRONG_STATE, early.errorState());
      users.add("root", "r00t".toCharArray());
      Administration.of(before).roles().add("root");
      users.grantRole("root", "root");
      users.add("ann", "first".toCharArray());
      users.enableAuthentication();

      assertTrue(users.isAuthenticationOn());
      assertEquals(
          ErrorState.INVALID_AUTHORISATION,
          assertThrows(HoldfastException.class, users::list).errorState());
      everythingIsForbidden(Administration.of(ann), closed.endpoint());
      assertTrue(Administration.of(ann).maintenance().status(closed.endpoint()).isLeader());
      assertEquals(Optional.of(new User("ann", List.of())), ofAnn(ann));

      Users allowed = Administration.of(root).users();
      assertEquals(Set.of("ann", "root"), Set.copyOf(allowed.list()));
      allowed.changePassword("ann", "second".toCharArray());
      try (Connection old = connect(closed, "ann", "first");
          Connection renewed = connect(closed, "ann", "second")) {
        HoldfastException wrong = assertThrows(HoldfastException.class, () -> ofAnn(old));
        assertEquals(ErrorState.INVALID_AUTHORISATION, wrong.errorState());
        assertTrue(ofAnn(renewed).isPresent());
      }
      allowed.enableAuthentication();
      allowed.disableAuthentication();
      assertFalse(users.isAuthenticationOn());
      assertEquals(2, users.list().size());
    }
  }

  private static Optional<User> ofAnn(Connection connection) {
    return Administration.of(connection).users().get("ann");
  }

  private static void everythingIsForbidden(Administration ann, String endpoint) {
    for (Executable call :
        List.<Executable>of(
            () -> ann.users().list(),
            () -> ann.users().add("eve", "x".toCharArray()),
            () -> ann.users().grantRole("ann", "root"),
            () -> ann.users().changePassword("root", "x".toCharArray()),
            () -> ann.users().disableAuthentication(),
            () -> ann.roles().list(),
            () -> ann.roles().add("r"),
            () -> ann.roles().grantPermission("r", Permission.read(KeyRange.all())),
            () -> ann.maintenance().defragment(endpoint),
            () -> ann.maintenance().hash(endpoint, 0),
            () -> ann.maintenance().snapshot(endpoint, java.io.OutputStream.nullOutputStream()))) {
      HoldfastException refused = assertThrows(HoldfastException.class, call);
      assertEquals(ErrorState.PERMISSION_DENIED, refused.errorState(), refused::getMessage);
      assertFalse(refused.outcomeUnknown());
    }
  }

  static void refused(String reason, Executable call) {
    HoldfastException refused = assertThrows(HoldfastException.class, call);
    assertEquals(ErrorState.WRONG_STATE, refused.errorState(), refused::getMessage);
    assertTrue(refused.getMessage().contains(reason), refused::getMessage);
    assertFalse(refused.outcomeUnknown());
  }

  private static void withAdministration(Consumer<Administration> work) {
    try (Connection connection = Drivers.connect(store.url() + PATIENTLY)) {
      work.accept(Administration.of(connection));
    }
  }

  private static Connection connect(RealStore store, String user, String password) {
    Properties properties = new Properties();
    properties.setProperty("password", password);
    return Drivers.connect("etcd://" + user + "@" + store.endpoint() + PATIENTLY, properties);
  }
}

package io.holdfast.server.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.backend.Backend;
import io.holdfast.server.backend.BackendOptions;
import io.holdfast.server.backend.StoredRecord;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.KeyRange;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Roles that include roles, name an operator's work, or belong to everybody. */
@Tag("unit")
class RoleExtensionTest {
  private static final Caller ALICE = new Caller.SignedIn("alice", Long.MAX_VALUE);

  @TempDir Path directory;
  private Backend backend;
  private AuthStore store;

  @BeforeEach
  void open() {
    backend = Backend.open(directory.resolve("store"), new BackendOptions(1 << 20, 0));
    store = new AuthStore(backend.bucket(AuthStore.BUCKET));
    store.addUser("root", "hash", false);
    store.grantRole("root", "root");
    store.addUser("alice", "hash", false);
    store.enable();
  }

  @AfterEach
  void close() {
    backend.close();
  }

  @Test
  void aRoleHasWhatItIncludesHoweverManyAreBetween() {
    chain(4);
    grant("role4", "far", AccessKind.READ);
    store.grantRole("alice", "role1");
    assertTrue(allows("far", AccessKind.READ));
    assertFalse(allows("far", AccessKind.WRITE));
    assertTrue(store.state().hasRole(new Caller.SignedIn("alice", 1), "role4"));
    store.exclude("role2", "role3");
    assertFalse(allows("far", AccessKind.READ));
    assertFalse(store.state().hasRole(new Caller.SignedIn("alice", 1), "role4"));
  }

  @Test
  void noRoleIncludesItself() {
    chain(3);
    refused(EtcdError.ROLE_INCLUDES_ITSELF, () -> store.include("role1", "role1"));
    refused(EtcdError.ROLE_INCLUDES_ITSELF, () -> store.include("role3", "role1"));
    refused(EtcdError.ROLE_NAME_NOT_FOUND, () -> store.include("role1", "none"));
    refused(EtcdError.ROLE_NAME_NOT_FOUND, () -> store.include("none", "role1"));
    refused(EtcdError.INVALID_AUTH_MANAGEMENT, () -> store.include("role1", "root"));
    refused(EtcdError.ROLE_IS_NOT_INCLUDED, () -> store.exclude("role1", "role3"));
    // Two ways to the same role are none in a circle.
    store.include("role1", "role3");
  }

  @Test
  void aChainOfRolesIsBounded() {
    chain(8);
    store.addRole("above");
    refused(EtcdError.ROLES_NESTED_TOO_DEEP, () -> store.include("above", "role1"));
    store.addRole("below");
    refused(EtcdError.ROLES_NESTED_TOO_DEEP, () -> store.include("role8", "below"));
    store.include("role7", "below");
  }

  @Test
  void aDeletedRoleIsNobodysAndComesBackEmpty() {
    chain(2);
    grant("role2", "key", AccessKind.READ);
    store.grantPrivileges("role2", Set.of(Privilege.HASH));
    store.grantRole("alice", "role1");
    store.deleteRole("role2");
    assertEquals(RoleExtension.NONE, store.state().role("role1").extension());
    store.addRole("role2");
    store.include("role1", "role2");
    assertFalse(allows("key", AccessKind.READ));
    refused(EtcdError.PERMISSION_DENIED, () -> store.state().checkPrivilege(ALICE, Privilege.HASH));
  }

  @Test
  void whatHasNoEffectLeavesTheRevision() {
    chain(2);
    store.grantPrivileges("role1", Set.of(Privilege.HASH));
    long revision = store.state().revision();
    store.include("role1", "role2");
    store.grantPrivileges("role1", Set.of(Privilege.HASH));
    store.revokePrivileges("role1", Set.of(Privilege.ALARM));
    assertEquals(revision, store.state().revision());
  }

  /** What that name meant to an earlier release must not open a store that is upgraded. */
  @Test
  void aRoleCalledGuestFromBeforeIsOrdinary() {
    store.addRole(Role.GUEST);
    grant(Role.GUEST, "key", AccessKind.READ);
    assertFalse(store.state().allows(Caller.ANONYMOUS, key("key"), AccessKind.READ));
    refused(EtcdError.USER_NAME_IS_EMPTY, () -> store.state().checkUser(Caller.ANONYMOUS));
    store.deleteRole(Role.GUEST);
    store.addRole(Role.GUEST, new RoleExtension(List.of(), Set.of(), true));
    grant(Role.GUEST, "key", AccessKind.READ);
    store.state().checkKeys(Caller.ANONYMOUS, key("key"), AccessKind.READ);
    assertTrue(allows("key", AccessKind.READ), "users may do what nobody needs to be one for");
    Caller stranger = new Caller.SignedIn("whom a certificate names", Long.MAX_VALUE);
    store.state().checkKeys(stranger, key("key"), AccessKind.READ);
  }

  @Test
  void everythingIsReadBackFromItsBucketAndPassedOverByEarlierReleases() {
    chain(3);
    store.addRole(Role.GUEST, new RoleExtension(List.of("role3"), Set.of(Privilege.HASH), true));
    grant("role3", "key", AccessKind.READ);
    store.grantPrivileges("role2", Set.of(Privilege.values()));
    store.exclude("role1", "role2");
    List<StoredRecord> records = new ArrayList<>();
    backend
        .bucket(AuthStore.BUCKET)
        .forEach((key, value) -> records.add(new StoredRecord(AuthStore.BUCKET, key, value)));
    assertEquals(store.state().roles(), AuthStore.read(records).roles());

    records.removeIf(record -> record.key()[0] == AuthCodec.EXTENSION);
    AuthState earlier = AuthStore.read(records);
    assertEquals(store.state().withoutExtensions().roles(), earlier.roles());
    assertEquals(store.state().revision(), earlier.revision());
    assertFalse(earlier.allows(Caller.ANONYMOUS, key("key"), AccessKind.READ));
  }

  @Test
  void flattenedARoleHasAllPermissionsItself() {
    chain(3);
    grant("role1", "b", AccessKind.READ);
    grant("role3", "a", AccessKind.WRITE);
    assertEquals(
        List.of(
            new Permission(key("a"), AccessKind.WRITE), new Permission(key("b"), AccessKind.READ)),
        store.state().flattened("role1").permissions());
  }

  @Test
  void anUpdateThatIsRefusedChangesNothing() {
    chain(2);
    grant("role2", "a", AccessKind.READ);
    RoleContent before = content("role2");
    AuthState state = store.state();
    Map.of(
            "role1", EtcdError.ROLE_INCLUDES_ITSELF,
            "none", EtcdError.ROLE_NAME_NOT_FOUND,
            "root", EtcdError.INVALID_AUTH_MANAGEMENT)
        .forEach(
            (included, error) -> {
              RoleContent after =
                  RoleContent.of(List.of(), List.of(included), Set.of(Privilege.AUDIT));
              refused(error, () -> store.updateRole("role2", before, after));
            });
    refused(
        EtcdError.ACCESS_CONFLICT, () -> store.updateRole("role2", content("role1"), permitting()));
    Permission empty = new Permission(KeyRange.of(new byte[] {2}, new byte[] {1}), AccessKind.READ);
    refused(
        EtcdError.INVALID_AUTH_MANAGEMENT,
        () -> store.updateRole("role2", before, permitting(empty)));
    assertSame(state, store.state());
    assertEquals(state.roles(), new AuthStore(backend.bucket(AuthStore.BUCKET)).state().roles());
  }

  @Test
  void anUpdateAddsUpPermissionsAndCanBeRepeated() {
    store.addRole("guest", new RoleExtension(List.of(), Set.of(Privilege.HASH), true));
    RoleContent before = content("guest");
    RoleContent after =
        permitting(
            new Permission(key("a"), AccessKind.READ), new Permission(key("a"), AccessKind.WRITE));
    long revision = store.state().revision();
    store.updateRole("guest", before, after);
    store.updateRole("guest", before, after);
    assertEquals(revision + 1, store.state().revision());
    assertEquals(
        new Role(
            "guest",
            List.of(new Permission(key("a"), AccessKind.READ_WRITE)),
            new RoleExtension(List.of(), Set.of(), true)),
        new AuthStore(backend.bucket(AuthStore.BUCKET)).state().role("guest"));
  }

  @Test
  void aUsersRolesChangeTogether() {
    chain(2);
    store.grantRole("alice", "role1");
    List<String> held = List.of("role1");
    refused(
        EtcdError.ROLE_NAME_NOT_FOUND,
        () -> store.updateRolesOf("alice", held, List.of("role2", "none")));
    refused(EtcdError.ACCESS_CONFLICT, () -> store.updateRolesOf("alice", List.of(), List.of()));
    refused(
        EtcdError.INVALID_AUTH_MANAGEMENT,
        () -> store.updateRolesOf("root", List.of("root"), held));
    assertEquals(held, store.state().user("alice").roles());
    store.updateRolesOf("alice", held, List.of("root", "role2"));
    store.updateRolesOf("alice", held, List.of("root", "role2"));
    assertEquals(List.of("role2", "root"), store.state().user("alice").roles());
  }

  private RoleContent content(String role) {
    return RoleContent.of(store.state().role(role));
  }

  private static RoleContent permitting(Permission... permissions) {
    return RoleContent.of(List.of(permissions), List.of(), Set.of());
  }

  /** Adds role1 to roleN, each of which includes the next. */
  private void chain(int roles) {
    for (int number = roles; number > 0; number--) {
      store.addRole("role" + number);
      if (number < roles) {
        store.include("role" + number, "role" + (number + 1));
      }
    }
  }

  private void grant(String role, String key, AccessKind kind) {
    store.grantPermission(role, new Permission(key(key), kind));
  }

  private boolean allows(String key, AccessKind kind) {
    return store.state().allows(ALICE, key(key), kind);
  }

  private static KeyRange key(String key) {
    return KeyRange.single(key.getBytes(StandardCharsets.UTF_8));
  }

  private static void refused(EtcdError error, Executable action) {
    assertEquals(error, assertThrows(StoreException.class, action).error());
  }
}

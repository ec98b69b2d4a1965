package io.holdfast.server.configuration.manage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.shared.internal.CoordinationKeys;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.AuthStore;
import io.holdfast.server.auth.Permission;
import io.holdfast.server.auth.Role;
import io.holdfast.server.backend.Backend;
import io.holdfast.server.backend.BackendOptions;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("unit")
class RoleIndexTest {
  private final RoleIndex index = new RoleIndex();
  private final Random random = new Random(1);
  @TempDir Path directory;
  private Backend backend;
  private AuthStore store;

  @BeforeEach
  void open() {
    backend = Backend.open(directory.resolve("store"), new BackendOptions(1 << 20, 0));
    store = new AuthStore(backend.bucket(AuthStore.BUCKET));
  }

  @AfterEach
  void close() {
    backend.close();
  }

  @Test
  void theRolesOfOtherApplicationsAreNotExamined() {
    for (int number = 0; number < 200; number++) {
      String name = "app" + number;
      grant(name, KeyRange.prefix("config/" + name + ",prod/"));
      grant(name, KeyRange.prefix("config/application/"));
      grant(name, KeyRange.prefix(coordination(name).services("prod") + "/"));
      grant(name + "-registry", KeyRange.prefix(coordination(name).instances("prod")));
    }
    grant("wide", KeyRange.prefix("config/"));
    List<String> prefixes = List.of("config/app1/", "config/app1,");
    assertEquals(List.of("app1", "wide"), names(index.near(store.state(), prefixes)));

    grant("app2", KeyRange.single(Key.of("config/app1/size")));
    store.deleteRole("wide");
    List<Role> found =
        WorkMeter.run(
            0,
            (bytes, steps) -> {},
            () ->
                WorkMeter.part(
                    20 * RoleIndex.PERMISSION_STEPS,
                    () -> index.near(store.state(), prefixes, coordination("app1"))));
    assertEquals(List.of("app1", "app1-registry", "app2"), names(found));
  }

  @Test
  void noRoleIsMissedAfterAnyChangeOrInAnEarlierState() {
    List<AuthState> states = new ArrayList<>();
    for (int step = 0; step < 1_000; step++) {
      String name = "role" + random.nextInt(8);
      if (store.state().roles().containsKey(name) && random.nextInt(3) == 0) {
        store.deleteRole(name);
      } else {
        grant(name, anyRange());
      }
      states.add(store.state());
      AuthState state = states.get(Math.max(0, step - random.nextInt(5)));
      String prefix = anyKey();
      List<Role> found = index.near(state, List.of(prefix));
      for (Role role : state.roles().values()) {
        boolean overlaps =
            role.permissions().stream()
                .map(Permission::range)
                .anyMatch(KeyRange.prefix(prefix)::overlaps);
        assertTrue(!overlaps || found.contains(role), () -> role + " and " + prefix);
      }
      assertTrue(state.roles().values().containsAll(found));
    }
  }

  private KeyRange anyRange() {
    Key start = Key.of(anyKey());
    KeyRange between = KeyRange.of(start.bytes(), Key.of(anyKey()).bytes());
    return switch (random.nextInt(8)) {
      case 0 -> KeyRange.fromKey(start.bytes());
      case 1, 2 -> KeyRange.single(start);
      case 3, 4 -> KeyRange.prefix(start.bytes());
      default -> between.isEmpty() ? KeyRange.single(start) : between;
    };
  }

  private String anyKey() {
    StringBuilder key = new StringBuilder();
    random.ints(1 + random.nextInt(3), 0, 4).forEach(at -> key.append("/0äö".charAt(at)));
    return key.toString();
  }

  private static CoordinationKeys coordination(String application) {
    return new CoordinationKeys("config/", application);
  }

  private static List<String> names(List<Role> roles) {
    return roles.stream().map(Role::name).toList();
  }

  private void grant(String role, KeyRange range) {
    if (!store.state().roles().containsKey(role)) {
      store.addRole(role);
    }
    store.grantPermission(role, new Permission(range, AccessKind.READ));
  }
}

package io.holdfast.server.cli.admin;

import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Role;
import io.holdfast.driver.admin.RoleExtension;
import io.holdfast.driver.shared.internal.JsonText;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * A role with its inheritance and privileges. Attributes that etcd's roles lack are shown only if
 * they are set.
 */
record ExtendedRole(Role role, RoleExtension extension) {
  private static final RoleExtension NONE = new RoleExtension(List.of(), Set.of(), false);

  static ExtendedRole of(Administration administration, Role role) {
    try {
      return new ExtendedRole(
          role, administration.roles().extensions().get(role.name()).orElse(NONE));
    } catch (HoldfastException failed) {
      if (failed.errorState() != ErrorState.NOT_SUPPORTED) {
        throw failed;
      }
      return new ExtendedRole(role, NONE);
    }
  }

  /** Returns the named roles and all roles that they include. A missing role grants nothing. */
  static Collection<ExtendedRole> withIncluded(Administration administration, List<String> names) {
    Map<String, ExtendedRole> found = new LinkedHashMap<>();
    Deque<String> left = new ArrayDeque<>(names);
    while (!left.isEmpty()) {
      String name = left.remove();
      if (!found.containsKey(name)) {
        Role role = administration.roles().get(name).orElse(new Role(name, List.of()));
        found.put(name, of(administration, role));
        left.addAll(found.get(name).extension.includes());
      }
    }
    return found.values();
  }

  /** Formats the role as etcdctl does, followed by lines for the attributes that etcd lacks. */
  String text() {
    return Permissions.text(role)
        + line("Includes: ", extension.includes())
        + line("Privileges: ", privileges())
        + (extension.forGuests() ? "Anybody has this role, without signing in.\n" : "");
  }

  private static String line(String title, List<String> words) {
    return words.isEmpty() ? "" : title + String.join(" ", words) + "\n";
  }

  private List<String> privileges() {
    return extension.privileges().stream()
        .sorted()
        .map(privilege -> privilege.name().toLowerCase(Locale.ROOT).replace('_', '-'))
        .toList();
  }

  CommandOutput answer() {
    Map<String, Object> json = JsonText.object();
    json.put("perm", Permissions.json(role));
    if (!extension.equals(NONE)) {
      json.put("includes", extension.includes());
      json.put("privileges", privileges());
      json.put("for_guests", extension.forGuests());
    }
    return new CommandOutput(text(), json);
  }
}

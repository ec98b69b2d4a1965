package io.holdfast.server.configuration.manage;

import com.google.common.base.Strings;
import com.google.common.collect.TreeMultimap;
import io.holdfast.driver.shared.internal.CoordinationKeys;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Permission;
import io.holdfast.server.auth.Role;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Finds the roles that have a permission on some keys, without examining the permissions of the
 * others. It is built on first use, and each later use indexes only the roles that have changed.
 * Thread-safe.
 */
public final class RoleIndex {
  static final long PERMISSION_STEPS = 50;

  /** Matches the profile in the key of a service registration, which precedes the application. */
  private static final Pattern PROFILE = Pattern.compile("@[^/]*/");

  /** The names of roles, by the prefix that all keys of a permission share. */
  private final TreeMultimap<String, String> byPrefix = TreeMultimap.create();

  /** In the order of their names. */
  private List<Role> indexed = List.of();

  /**
   * Returns the roles with a permission on a key that has one of the prefixes, in the order of
   * their names. The result may include a few other roles.
   */
  List<Role> near(AuthState auth, List<String> prefixes) {
    return find(auth, names -> prefixes.forEach(prefix -> addOverlapping(prefix, names)));
  }

  /** Also finds the permissions that start in an application's registrations, in any profile. */
  List<Role> near(AuthState auth, List<String> prefixes, CoordinationKeys application) {
    return find(
        auth,
        names -> {
          prefixes.forEach(prefix -> addOverlapping(prefix, names));
          addWithin(withoutProfile(textOf(application.instances(""))), names);
        });
  }

  private List<Role> find(AuthState auth, Consumer<Set<String>> search) {
    Set<String> names = new TreeSet<>();
    long examined;
    synchronized (this) {
      examined = update(List.copyOf(auth.roles().values()));
      search.accept(names);
    }
    // The meter may throw, which must not leave the index partly updated.
    WorkMeter.spend(PERMISSION_STEPS * (examined + names.size()));
    return names.stream().map(auth::role).toList();
  }

  private void addOverlapping(String prefix, Set<String> names) {
    String text = textOf(prefix);
    addWithin(text, names);
    for (int end = 0; end < text.length(); end++) {
      names.addAll(byPrefix.get(text.substring(0, end)));
    }
  }

  private void addWithin(String text, Set<String> names) {
    byPrefix.asMap().subMap(text, text + Character.MAX_VALUE).values().forEach(names::addAll);
  }

  /**
   * Replaces the indexed roles, and returns how many permissions that has examined. A role that has
   * not changed is the same object in both lists.
   */
  @SuppressWarnings("ReferenceEquality")
  private long update(List<Role> roles) {
    long examined = 0;
    int old = 0;
    int next = 0;
    while (old < indexed.size() || next < roles.size()) {
      Role former = old < indexed.size() ? indexed.get(old) : null;
      Role current = next < roles.size() ? roles.get(next) : null;
      if (former == current) {
        old++;
        next++;
      } else if (current == null
          || (former != null && former.name().compareTo(current.name()) <= 0)) {
        examined += forEachPrefix(former, byPrefix::remove);
        old++;
      } else {
        examined += forEachPrefix(current, byPrefix::put);
        next++;
      }
    }
    indexed = roles;
    return examined;
  }

  private static int forEachPrefix(Role role, BiConsumer<String, String> action) {
    for (Permission permission : role.permissions()) {
      KeyRange range = permission.range();
      String start = textOf(range.start());
      if (range.isSingle() || range.equals(KeyRange.prefix(range.start()))) {
        action.accept(start, role.name());
      } else {
        String end = range.isOpenEnded() ? "" : textOf(range.end());
        action.accept(Strings.commonPrefix(start, end), role.name());
      }
      if (start.indexOf('@') >= 0) {
        action.accept(withoutProfile(start), role.name());
      }
    }
    return role.permissions().size();
  }

  private static String withoutProfile(String key) {
    return PROFILE.matcher(key).replaceAll("@/");
  }

  private static String textOf(String key) {
    return textOf(Key.of(key).bytes());
  }

  /** Returns one character for each byte, because a key need not be UTF-8. */
  private static String textOf(byte[] key) {
    return new String(key, StandardCharsets.ISO_8859_1);
  }
}

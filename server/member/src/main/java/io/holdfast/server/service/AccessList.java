package io.holdfast.server.service;

import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Role;
import io.holdfast.server.auth.User;
import io.holdfast.server.mvcc.Key;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/** The users and roles that match a filter. A name that equals the filter comes first. */
public record AccessList(List<User> users, List<Role> roles) {
  /** Searches the names, the roles of users and the first keys of permissions, ignoring case. */
  public static AccessList of(AuthState state, String filter) {
    return new AccessList(
        matching(state.users().values(), filter, User::name, user -> user.roles().stream()),
        matching(state.roles().values(), filter, Role::name, AccessList::firstKeys));
  }

  private static Stream<String> firstKeys(Role role) {
    return role.permissions().stream().map(one -> Key.of(one.range().start()).toString());
  }

  private static <T> List<T> matching(
      Collection<T> all,
      String filter,
      Function<T, String> name,
      Function<T, Stream<String>> more) {
    String wanted = filter.toLowerCase(Locale.ROOT);
    return all.stream()
        .filter(
            one ->
                Stream.concat(Stream.of(name.apply(one)), more.apply(one))
                    .anyMatch(text -> text.toLowerCase(Locale.ROOT).contains(wanted)))
        .sorted(Comparator.comparing(one -> !name.apply(one).equals(filter)))
        .toList();
  }
}

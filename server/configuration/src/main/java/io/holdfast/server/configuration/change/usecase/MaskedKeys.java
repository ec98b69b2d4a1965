package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.text.Octets;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Value;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.service.Secrecy;
import io.holdfast.server.service.SecretService;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the changed keys whose old or new value is masked. */
final class MaskedKeys {
  private MaskedKeys() {}

  static Set<String> among(
      SecretService secrets, Caller caller, Optional<String> root, List<Change> changes) {
    return of(
        secrets,
        caller,
        root,
        changes.stream()
            .filter(one -> one.newList().isEmpty())
            .flatMap(one -> valuesOf(one.key(), one.before(), one.after()).stream())
            .toList());
  }

  static Set<String> of(
      SecretService secrets,
      Caller caller,
      Optional<String> root,
      List<SecretService.Value> values) {
    List<Secrecy> found = secrets.classify(caller, root, values);
    return IntStream.range(0, values.size())
        .filter(at -> found.get(at).isMasked())
        .mapToObj(at -> values.get(at).key())
        .collect(Collectors.toSet());
  }

  /**
   * Returns a changed key's old and new values, to be checked for secrets. If it has neither,
   * returns an empty value, so that its name is still checked.
   */
  static List<SecretService.Value> valuesOf(
      Key key, Optional<Value> before, Optional<Value> after) {
    String name = key.toString();
    List<SecretService.Value> values =
        Stream.concat(before.stream(), after.stream())
            .distinct()
            .map(one -> new SecretService.Value(name, one.bytes(), one.type()))
            .toList();
    return values.isEmpty()
        ? List.of(new SecretService.Value(name, Octets.EMPTY, Optional.empty()))
        : values;
  }
}

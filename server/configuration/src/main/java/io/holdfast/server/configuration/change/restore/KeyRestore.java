package io.holdfast.server.configuration.change.restore;

import com.google.common.collect.Sets;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Value;
import io.holdfast.server.configuration.change.restore.DocumentVersion.Property;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;

/**
 * How one key is restored when a temporary change reaches its deadline.
 *
 * @param write the change that restores the key; empty if the key stays as it is
 * @param temporary the properties that still have their temporary values
 * @param left the properties that are not restored because someone has since given them another
 *     value
 * @param blocked whether the key holds a document in which the temporary properties cannot be
 *     restored without changing other properties
 */
public record KeyRestore(
    Optional<Change> write, List<String> temporary, List<String> left, boolean blocked) {
  private static final KeyRestore NOTHING =
      new KeyRestore(Optional.empty(), List.of(), List.of(), false);

  /**
   * Decides how to restore a key that a temporary change has written.
   *
   * @param path the key without its layer's prefix
   * @param since the known values of the key since the temporary change; an empty element stands
   *     for a deletion
   */
  public static KeyRestore of(
      String path, Change change, Optional<Value> now, List<Optional<Octets>> since) {
    List<String> own = List.of(PropertyName.of(path).orElse(path));
    boolean untouched =
        now.equals(change.after()) && since.stream().allMatch(now.map(Value::bytes)::equals);
    if (!untouched && now.equals(change.before())) {
      return NOTHING;
    }
    Optional<KeyRestore> inDocument = inDocument(path, change, now, since);
    if (untouched) {
      List<String> names = inDocument.map(KeyRestore::temporary).orElse(own);
      return new KeyRestore(Optional.of(change.inverse()), names, List.of(), false);
    }
    return inDocument.orElseGet(() -> new KeyRestore(Optional.empty(), List.of(), own, false));
  }

  /**
   * Decides how to restore a document. Returns empty unless the key was a document, and still is
   * one of the same kind.
   */
  private static Optional<KeyRestore> inDocument(
      String path, Change change, Optional<Value> now, List<Optional<Octets>> since) {
    Optional<StoredDocument> kind = now.flatMap(value -> documentOf(path, value));
    if (kind.isEmpty() || !kind.equals(change.after().flatMap(one -> documentOf(path, one)))) {
      return Optional.empty();
    }
    Optional<KeyRestore> unreadable = Optional.empty();
    for (Dialect dialect : Dialect.values()) {
      Function<Octets, Optional<DocumentVersion>> parser =
          bytes -> DocumentVersion.parse(kind.get(), dialect, bytes);
      Optional<DocumentVersion> before =
          parser.apply(change.before().map(Value::bytes).orElse(Octets.EMPTY));
      Optional<DocumentVersion> after = parser.apply(change.after().orElseThrow().bytes());
      if (before.isEmpty() || after.isEmpty()) {
        continue;
      }
      Optional<DocumentVersion> stored = parser.apply(now.orElseThrow().bytes());
      if (stored.isPresent()) {
        Set<Property> touched = touched(after.get(), stored.get(), since, parser);
        Set<Property> changed = before.get().differencesFrom(after.get());
        Set<Property> restored = Sets.difference(changed, touched).immutableCopy();
        DocumentEdit edit = new DocumentEdit(before.get(), after.get(), stored.get(), restored);
        return Optional.of(of(edit, change, now.orElseThrow(), parser));
      }
      List<String> all = names(before.get().differencesFrom(after.get()));
      unreadable = Optional.of(new KeyRestore(Optional.empty(), all, List.of(), true));
    }
    return unreadable;
  }

  private static KeyRestore of(
      DocumentEdit edit,
      Change change,
      Value now,
      Function<Octets, Optional<DocumentVersion>> parser) {
    Set<Property> left =
        Sets.intersection(
            Sets.difference(edit.before().differencesFrom(edit.after()), edit.restored()),
            edit.before().differencesFrom(edit.now()));
    boolean needed = !edit.restored().isEmpty();
    Optional<Change> write =
        (needed ? edit.result(parser) : Optional.<Octets>empty())
            .map(text -> Optional.of(new Value(text, now.contentType())))
            .map(value -> new Change(change.key(), Optional.of(now), value, OptionalLong.empty()));
    return new KeyRestore(write, names(edit.restored()), names(left), needed && write.isEmpty());
  }

  /**
   * Returns the properties that have had another value at any time since the temporary change.
   * Versions that do not parse are ignored, because no instance has used them.
   */
  private static Set<Property> touched(
      DocumentVersion after,
      DocumentVersion now,
      List<Optional<Octets>> since,
      Function<Octets, Optional<DocumentVersion>> parser) {
    Set<Property> touched = new HashSet<>(after.differencesFrom(now));
    for (Optional<Octets> text : since) {
      touched.addAll(
          WorkMeter.part(
              () ->
                  parser
                      .apply(text.orElse(Octets.EMPTY))
                      .map(after::differencesFrom)
                      .orElse(Set.of())));
    }
    return touched;
  }

  private static Optional<StoredDocument> documentOf(String path, Value value) {
    return StoredDocument.of(
        path, Optional.of(value.contentType().toString().strip()).filter(one -> !one.isEmpty()));
  }

  private static List<String> names(Set<Property> properties) {
    return properties.stream()
        .map(one -> one.name() + (one.condition().isEmpty() ? "" : " (" + one.condition() + ")"))
        .toList();
  }
}

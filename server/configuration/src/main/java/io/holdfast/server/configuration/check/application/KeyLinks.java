package io.holdfast.server.configuration.check.application;

import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.Dependencies;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The properties that one key may set under any profiles, and the properties that each of them
 * refers to. Each is identified by its root, the name without list indexes, because only names with
 * the same root can override each other.
 */
final class KeyLinks {
  private static final StoredValue EMPTY = StoredValue.of(Octets.EMPTY, Optional.empty());
  private static final long ROOT_BYTES = 150;

  private final Map<String, Set<String>> references = new HashMap<>();
  private boolean opaque;

  KeyLinks(Application stored, Octets key) {
    stored.parse(key).ifPresent(one -> add(one.layer(), one.key(), stored.values().get(key)));
  }

  /** Returns the usual key paths of a property, such as {@code db.url} and {@code db/url}. */
  static List<String> pathsOf(String root) {
    return root.indexOf('.') < 0 ? List.of(root) : List.of(root, root.replace('.', '/'));
  }

  private void add(String layer, StoredKey key, StoredValue value) {
    String name = key.key().toString();

    String text = value.value().toString();
    // Drop zero bytes, so that references are also found in a document encoded as UTF-16.
    Set<String> referred = rootsIn(text.replace("\0", ""));
    opaque |= !referred.isEmpty() && (text.indexOf('\0') >= 0 || value.value().text().isEmpty());
    // A key named like a file, whose content type prevents parsing, becomes a document as soon as
    // that content type is deleted. Its properties are therefore not known.
    opaque |=
        value.isVerbatim()
            && StoredDocument.of(name.substring(layer.length()), Optional.empty()).isPresent();
    new StoredKey(key.key(), Octets.utf8(layer).length(), EMPTY, false)
        .read()
        .claims()
        .forEach(claim -> add(claim.name(), referred));
    key.entries().forEach(entry -> add(entry.name(), rootsIn(entry.value().toString())));
  }

  private void add(String name, Set<String> referred) {
    WorkMeter.hold(ROOT_BYTES * (1 + referred.size()) + name.length());
    references
        .computeIfAbsent(Dependencies.rootOf(name), first -> new HashSet<>(0))
        .addAll(referred);
  }

  private Set<String> rootsIn(String text) {
    if (text.indexOf('$') < 0) {
      return Set.of();
    }
    Dependencies found = new Dependencies();
    found.scan(text);
    Optional<Set<String>> roots = found.referencedRoots();
    opaque |= roots.isEmpty();
    return roots.orElse(Set.of());
  }

  /**
   * Maps the name of each property that the key sets to the names in its value's {@code ${...}}
   * references. List indexes are removed from all names, so {@code hosts[0]} becomes {@code hosts}.
   */
  Map<String, Set<String>> references() {
    return references;
  }

  /**
   * Whether {@link #references} may be incomplete, because not all names that the key sets or
   * refers to could be determined. An example is a UTF-16 document with {@code ${...}} references.
   */
  boolean isOpaque() {
    return opaque;
  }
}

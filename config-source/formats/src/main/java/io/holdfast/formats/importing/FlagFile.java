package io.holdfast.formats.importing;

import io.holdfast.formats.flags.FlagDocument;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.parse.Tree;
import io.holdfast.formats.text.Message;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Remedy.Option;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A file of feature flags in flagd's format, which is one property and is stored whole. */
final class FlagFile {
  private FlagFile() {}

  /**
   * Returns whether the parsed file holds flagd flag definitions. An ordinary configuration file
   * may also have a top-level {@code flags} entry, so a file with unrelated top-level entries does
   * not match.
   */
  static boolean matches(List<Tree> documents) {
    return documents.size() == 1
        && documents.get(0) instanceof Tree.Mapping root
        && root.members().stream()
            .map(Tree.Member::name)
            .allMatch(name -> name.startsWith("$") || List.of("flags", "metadata").contains(name))
        && root.mapping("flags").stream()
            .flatMap(flags -> flags.members().stream())
            .anyMatch(
                flag ->
                    flag.value() instanceof Tree.Mapping fields
                        && (fields.mapping("variants").isPresent()
                            || fields.get("defaultVariant").isPresent()));
  }

  static FileKeys read(String text) {
    StoredValue value = StoredValue.of(Octets.utf8(text), Optional.of(StoredValue.LITERAL));
    return new FileKeys(
        new Message(
            "feature flag definitions, for the property " + FlagDocument.PROPERTY,
            Option.NAMES.as("properties", "make a property of each entry")),
        FileKeys.Kind.TYPED_KEYS,
        new TreeMap<>(Map.of(Octets.utf8(FlagDocument.PROPERTY), value)));
  }
}

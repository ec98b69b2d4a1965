package io.holdfast.server.cli.admin;

import io.holdfast.driver.Connection;
import io.holdfast.driver.admin.ApplicationProperties;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Layers;
import io.holdfast.formats.layers.Overlaps;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.cli.content.Folder;
import io.holdfast.server.cli.content.StoredFolders;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the keys of an application's layers that set the same property, of which the last modified
 * one wins.
 */
public final class RivalKeys {
  /**
   * Keys of one layer that set the same property.
   *
   * @param documents whether they hold documents, such as YAML files, instead of single values
   * @param keys their full names, starting with the key whose value is in effect
   */
  public record Group(boolean documents, List<String> keys) {
    String remedy() {
      return documents
          ? "the last modified one wins, so set it in only one"
          : "delete " + String.join(" and ", keys.subList(1, keys.size()));
    }

    public String note() {
      return (documents ? "overlapping documents " : "duplicate keys ")
          + String.join(" and ", keys)
          + ": "
          + remedy();
    }

    public Map<String, Object> json() {
      return JsonText.object(
          "kind", documents ? "documents" : "duplicates", "keys", keys, "remedy", remedy());
    }
  }

  private final Map<String, List<Group>> byProperty = new HashMap<>();

  private final Dialect dialect;

  private RivalKeys(Dialect dialect) {
    this.dialect = dialect;
  }

  public static RivalKeys read(Connection store, ApplicationProperties found, Dialect dialect) {
    RivalKeys rivals = new RivalKeys(dialect);
    for (String layer : found.layers()) {
      StoredFolders stored = new StoredFolders();
      if (!found.unreadableLayers().contains(layer)
          && stored.readIfPermitted(store, Folder.of(layer), 0)) {
        Layers.only(layer).split(stored.values()).values().forEach(keys -> rivals.add(layer, keys));
      }
    }
    return rivals;
  }

  /**
   * Records each group of keys in a layer that set the same property. A group of documents, such as
   * YAML files, is not recorded if they all give the property the same value.
   */
  private void add(String layer, Map<Octets, StoredValue> keys) {
    Set<String> differing =
        Overlaps.of(keys, dialect).stream()
            .map(Overlaps.Overlap::property)
            .collect(Collectors.toSet());
    for (Overlaps.Rivals one : Overlaps.rivals(keys, dialect)) {
      if (!one.inDocuments() || differing.contains(one.property())) {
        byProperty
            .computeIfAbsent(one.property(), first -> new ArrayList<>())
            .add(
                new Group(one.inDocuments(), one.keys().stream().map(key -> layer + key).toList()));
      }
    }
  }

  public List<Group> of(String property) {
    String name = ProfileNames.plain(property);
    return Stream.of(dialect.visible(name), dialect.visibleRoot(name))
        .flatMap(one -> byProperty.getOrDefault(one, List.of()).stream())
        .distinct()
        .toList();
  }
}

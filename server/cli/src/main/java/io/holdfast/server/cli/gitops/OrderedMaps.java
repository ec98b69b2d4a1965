package io.holdfast.server.cli.gitops;

import io.holdfast.formats.exporting.Writers;
import io.holdfast.formats.importing.ApplicationFiles.Setting;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.parse.Entry;
import io.holdfast.formats.text.Octets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The maps of one layer whose order matters, such as one with the keys {@code /login} and {@code
 * /**}. Keys have no order of their own, so such maps are stored together in a document.
 *
 * @param names for each map, the names of its properties in the order of the files
 * @param settings all properties of the layer
 */
record OrderedMaps(Map<String, List<String>> names, Map<String, Setting> settings) {
  /** The key of the document, relative to its layer. */
  static final Octets KEY = Octets.utf8("ordered-maps.properties");

  /** Returns the names of the properties of all maps, in their order. */
  List<String> properties() {
    return names.keySet().stream().flatMap(this::propertiesOf).toList();
  }

  private Stream<String> propertiesOf(String map) {
    return names.get(map).stream().filter(settings::containsKey);
  }

  /** Returns whether separate keys, which are listed alphabetically, would have the same order. */
  boolean isAlphabetical() {
    Comparator<String> byKey = Comparator.comparing(name -> Octets.utf8(settings.get(name).path()));
    return names.keySet().stream().allMatch(map -> isOrderOf(map, propertiesOf(map).sorted(byKey)));
  }

  /** Returns whether a document of the layer already has each map in this order. */
  boolean isKeptBy(StoredLayer layer) {
    return names.keySet().stream()
        .allMatch(
            map ->
                layer.documents().values().stream()
                    .anyMatch(
                        document ->
                            isOrderOf(
                                map,
                                document
                                    .entries()
                                    .map(Entry::name)
                                    .filter(names.get(map)::contains))));
  }

  private boolean isOrderOf(String map, Stream<String> others) {
    return entries(map, propertiesOf(map)).equals(entries(map, others));
  }

  private static List<String> entries(String map, Stream<String> properties) {
    int depth = SpringNames.elements(map).size();
    return properties.map(name -> SpringNames.elements(name).get(depth)).distinct().toList();
  }

  Octets text() {
    return Octets.utf8(
        properties().stream()
            .map(name -> Writers.properties(Map.of(name, settings.get(name).value().toString())))
            .collect(Collectors.joining()));
  }
}

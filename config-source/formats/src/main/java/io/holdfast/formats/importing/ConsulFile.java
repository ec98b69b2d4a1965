package io.holdfast.formats.importing;

import io.holdfast.formats.importing.FileKeys.Kind;
import io.holdfast.formats.layers.ProfileLayers;
import io.holdfast.formats.parse.Entry;
import io.holdfast.formats.parse.Tree;
import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Position;
import io.holdfast.formats.text.Remedy;
import io.holdfast.formats.text.Warnings;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the JSON of {@code consul kv export}: a list of keys with values in base64. */
final class ConsulFile {
  private static final Remedy OTHER_PREFIX = Remedy.Option.STRIP_PREFIX.to("remove another prefix");

  private ConsulFile() {}

  static boolean matches(List<Tree> documents) {
    return documents.size() == 1
        && documents.get(0) instanceof Tree.Sequence list
        && list.elements().stream()
            .allMatch(
                one ->
                    one instanceof Tree.Mapping record
                        && record.get("key").isPresent()
                        && record.get("flags").isPresent());
  }

  static FileKeys read(
      List<Tree> documents, String folder, Optional<String> stripPrefix, Warnings warnings) {
    if (documents.size() != 1 || !(documents.get(0) instanceof Tree.Sequence list)) {
      throw new InvalidFileException(
          Position.START, "expected the JSON array that consul kv export prints");
    }
    Map<String, Entry> entries = new LinkedHashMap<>();
    for (Tree element : list.elements()) {
      Tree.Mapping record = KeyRecords.record(element);
      String key = record.text("key").orElseThrow(() -> KeyRecords.missing(record, "key"));
      Octets value =
          KeyRecords.base64(
              record.get("value").orElseThrow(() -> KeyRecords.missing(record, "value")));
      if (!record.text("flags").orElse("0").equals("0")) {
        warnings.add(record.position(), "Consul's flags are not imported");
      }
      if (key.endsWith("/data")) {
        warnings.add(
            record.position(),
            "a key named data is one property; if it holds a file, as for Spring Cloud Consul,"
                + " store its value under application.yaml or application.properties");
      }
      boolean isFolder = key.endsWith("/") && value.length() == 0;
      if (!isFolder && entries.put(key, new Entry(key, value, record.position())) != null) {
        throw KeyRecords.duplicate(record);
      }
    }
    String prefix =
        stripPrefix.map(ProfileLayers::asFolder).orElseGet(() -> overlap(folder, entries.keySet()));
    Map<String, Octets> keys = new HashMap<>();
    for (Entry entry : entries.values()) {
      if (!entry.name().startsWith(prefix)) {
        throw new InvalidFileException(
            entry.position(), "this key does not start with " + prefix, OTHER_PREFIX);
      }
      keys.put(entry.name().substring(prefix.length()), entry.value());
    }
    return prefix.isEmpty()
        ? FileKeys.of("a Consul export", Kind.KEYS, keys)
        : FileKeys.of(
            "a Consul export, without the prefix " + prefix, Kind.KEYS, keys, OTHER_PREFIX);
  }

  /**
   * Returns the trailing segments of the import's target prefix, {@code folder}, that all imported
   * keys also start with; an empty string if there are none. For example, the prefix {@code
   * config/shop/} and the key {@code shop/port} give {@code shop/}. The longest match wins.
   */
  private static String overlap(String folder, Set<String> keys) {
    for (int start = 0; start < folder.length(); start = folder.indexOf('/', start) + 1) {
      String end = folder.substring(start);
      if (keys.stream().allMatch(key -> key.startsWith(end))) {
        return end;
      }
    }
    return "";
  }
}

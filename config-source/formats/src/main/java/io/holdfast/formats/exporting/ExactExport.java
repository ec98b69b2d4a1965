package io.holdfast.formats.exporting;

import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.Octets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/**
 * Writes the export format that restores keys byte for byte. The file's {@code count} field comes
 * last, so that an import can detect a truncated file.
 */
public final class ExactExport {
  /** The field that identifies the format, and holds its version. */
  public static final String MARKER = "holdfastExport";

  public static final int VERSION = 1;

  /**
   * The optional field that records the modification order of keys that set the same property,
   * because that order can decide which one wins. A greater number was modified later.
   */
  public static final String ORDER = "order";

  private ExactExport() {}

  static String write(SortedMap<Octets, StoredValue> keys, Set<Octets> contested, Syntax syntax) {
    long[] revisions =
        contested.stream()
            .mapToLong(key -> keys.get(key).modRevision())
            .distinct()
            .sorted()
            .toArray();
    List<Map<String, Object>> records = new ArrayList<>();
    keys.forEach(
        (key, stored) -> {
          Map<String, Object> record = new LinkedHashMap<>();
          put(record, "key", key);
          put(record, "value", stored.value());
          stored.contentType().ifPresent(type -> record.put("contentType", type));
          if (contested.contains(key)) {
            record.put(ORDER, 1 + Arrays.binarySearch(revisions, stored.modRevision()));
          }
          records.add(record);
        });
    Map<String, Object> file = new LinkedHashMap<>();
    file.put(MARKER, VERSION);
    file.put("keys", records);
    file.put("count", records.size());
    return Writers.tree(file, syntax);
  }

  private static void put(Map<String, Object> record, String field, Octets bytes) {
    bytes
        .text()
        .ifPresentOrElse(
            text -> record.put(field, text),
            () ->
                record.put(
                    field + "Base64", Base64.getEncoder().encodeToString(bytes.toByteArray())));
  }
}

package io.holdfast.formats.importing;

import io.holdfast.formats.exporting.ExactExport;
import io.holdfast.formats.importing.FileKeys.Kind;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.parse.Tree;
import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Message;
import io.holdfast.formats.text.Octets;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Reads an exact export: the file that {@link ExactExport} writes, with each key's bytes and
 * content type.
 */
final class ExactFile {
  private ExactFile() {}

  static boolean matches(List<Tree> documents) {
    return documents.size() == 1
        && documents.get(0) instanceof Tree.Mapping file
        && file.text(ExactExport.MARKER).isPresent()
        && file.sequence("keys").isPresent();
  }

  static FileKeys read(Tree document) {
    Tree.Mapping file = (Tree.Mapping) document;
    if (!file.text(ExactExport.MARKER).equals(Optional.of(Integer.toString(ExactExport.VERSION)))) {
      throw new InvalidFileException(
          file.position(),
          "this export has a newer format version; import it with a newer Holdfast");
    }
    SortedMap<Octets, StoredValue> keys = new TreeMap<>();
    for (Tree element : file.sequence("keys").orElseThrow().elements()) {
      Tree.Mapping record = KeyRecords.record(element);
      StoredValue value =
          new StoredValue(bytes(record, "value"), record.text("contentType"), order(record));
      if (keys.put(bytes(record, "key"), value) != null) {
        throw KeyRecords.duplicate(record);
      }
    }
    if (!file.text("count").equals(Optional.of(Integer.toString(keys.size())))) {
      throw new InvalidFileException(
          file.position(),
          "count does not match the " + keys.size() + " keys; export again, or correct count");
    }
    return new FileKeys(new Message("an exact export"), Kind.TYPED_KEYS, keys);
  }

  private static long order(Tree.Mapping record) {
    String order = record.text(ExactExport.ORDER).orElse("0");
    if (!order.matches("[0-9]{1,9}")) {
      throw new InvalidFileException(record.position(), "order must be a number of up to 9 digits");
    }
    return Long.parseLong(order);
  }

  private static Octets bytes(Tree.Mapping record, String field) {
    return record
        .get(field)
        .map(KeyRecords::scalar)
        .or(() -> record.get(field + "Base64").map(KeyRecords::base64))
        .orElseThrow(() -> KeyRecords.missing(record, field));
  }
}

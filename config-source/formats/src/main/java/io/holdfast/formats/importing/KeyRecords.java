package io.holdfast.formats.importing;

import io.holdfast.formats.parse.Tree;
import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Octets;
import java.util.Base64;

/**
 * Reads the fields of import formats that have one object for each key, such as Consul's export.
 */
final class KeyRecords {
  private KeyRecords() {}

  static Tree.Mapping record(Tree tree) {
    if (tree instanceof Tree.Mapping mapping) {
      return mapping;
    }
    throw new InvalidFileException(tree.position(), "expected an object with a key and a value");
  }

  /**
   * Returns the bytes of a YAML or JSON scalar; no bytes for a null. Throws for a list or mapping.
   */
  static Octets scalar(Tree tree) {
    if (tree instanceof Tree.Scalar scalar) {
      return scalar.value();
    }
    if (tree instanceof Tree.Null) {
      return Octets.EMPTY;
    }
    throw new InvalidFileException(tree.position(), "expected a string");
  }

  static Octets base64(Tree tree) {
    String text = scalar(tree).toString().replaceAll("\\s", "");
    try {
      return Octets.of(Base64.getDecoder().decode(text));
    } catch (IllegalArgumentException notBase64) {
      throw new InvalidFileException(tree.position(), "the value is not valid base64");
    }
  }

  static InvalidFileException missing(Tree record, String field) {
    return new InvalidFileException(record.position(), "the field " + field + " is missing");
  }

  static InvalidFileException duplicate(Tree record) {
    return new InvalidFileException(record.position(), "duplicate key; remove one of the two");
  }
}

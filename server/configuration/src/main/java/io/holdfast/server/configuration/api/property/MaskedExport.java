package io.holdfast.server.configuration.api.property;

import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.v1.Masks;
import io.holdfast.server.service.Secrecy;
import io.holdfast.server.service.SecretService;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Replaces the secrets in exported configuration with bullets, for an export that is displayed and
 * not saved.
 */
record MaskedExport(Exchange exchange, SortedMap<Octets, StoredValue> stored) {
  /**
   * Returns the stored values with their secrets masked. It serves the export styles that list keys
   * and values; {@link #file} masks an export that is an application's configuration file.
   */
  SortedMap<Octets, StoredValue> values() {
    Iterator<Secrecy> found = classify().iterator();
    SortedMap<Octets, StoredValue> masked = new TreeMap<>(stored);
    masked.replaceAll(
        (key, value) -> {
          Secrecy one = found.next();
          return one.isMasked()
              ? new StoredValue(
                  Octets.utf8(one.mask(value.value().toString())),
                  value.contentType(),
                  value.modRevision())
              : value;
        });
    return masked;
  }

  /** Returns the keys whose values are secret or encrypted. */
  List<String> secretKeys() {
    Iterator<Secrecy> found = classify().iterator();
    List<String> keys = new ArrayList<>();
    for (Octets key : stored.keySet()) {
      if (found.next().isMasked()) {
        keys.add(key.toString());
      }
    }
    return keys;
  }

  /**
   * Turns the masks in the text of a properties file back into bullets. A mask is the row of bullet
   * characters that replaces a secret, and writing the file has turned each into a Unicode escape.
   */
  static String withReadableMasks(String file) {
    return file.replace("\\u2022".repeat(Secrecy.MASK.length()), Secrecy.MASK);
  }

  /**
   * Masks the secrets in an exported application file, such as {@code application.yaml}. The whole
   * file is masked if a value is secret for a reason that the file's text does not show, such as
   * encryption or the name of the document that it came from.
   */
  String file(String folder, Syntax syntax, String text) {
    String key = folder + "application." + syntax.name().toLowerCase(Locale.ROOT);
    Secrecy file =
        Masks.classify(
                exchange,
                Optional.empty(),
                List.of(new SecretService.Value(key, Octets.utf8(text), Optional.empty())))
            .get(0);
    String masked = file.mask(text);
    boolean complete =
        classify().stream()
            .allMatch(
                one ->
                    !one.encrypted()
                        && one.properties().stream()
                            .allMatch(
                                name -> file.properties().contains(name) || isList(file, name)));
    return complete ? masked : Secrecy.MASK;
  }

  /**
   * Whether a property is secret because its list is secret under another name. A list can be one
   * property, {@code hosts}, or one for each element, {@code hosts[0]}. This returns true for
   * {@code hosts} if {@code hosts[0]} is secret, and for any {@code hosts[N]} if {@code hosts} is.
   *
   * @param file has the names of the secret properties in the exported file
   */
  private static boolean isList(Secrecy file, String name) {
    return file.properties().contains(name + "[0]")
        || file.properties().contains(name.replaceFirst("\\[\\d+]$", ""));
  }

  private List<Secrecy> classify() {
    return Masks.classify(
        exchange,
        Optional.empty(),
        stored.entrySet().stream()
            .map(
                one ->
                    new SecretService.Value(
                        one.getKey().toString(),
                        one.getValue().value(),
                        one.getValue().contentType()))
            .toList());
  }
}

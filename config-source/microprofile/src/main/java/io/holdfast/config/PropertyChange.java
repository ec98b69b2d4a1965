package io.holdfast.config;

import io.holdfast.config.core.Change;
import io.holdfast.formats.keys.Secrets;
import io.holdfast.formats.keys.StoredProperty;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A property's value in the store before and after a change. Another source may override it; the
 * application's {@code Config} has the effective value.
 *
 * <p>{@code toString} omits the values, so events are safe to log.
 *
 * @param before the previous value; empty if there was none, or if {@link #hidden}
 * @param after the new value; empty if it was removed, or if {@link #hidden}
 * @param source the key and revision of the new value, or of the previous one if it was removed
 * @param hidden whether the values are omitted, because the name indicates a secret or a value
 *     contains one, such as a document with a secret property or a URL with credentials
 */
public record PropertyChange(
    Optional<String> before, Optional<String> after, String source, boolean hidden) {
  /** The placeholder for a change of which only the property name is known. */
  static final PropertyChange UNKNOWN =
      new PropertyChange(Optional.empty(), Optional.empty(), "", true);

  static PropertyChange of(String name, Change.Difference difference) {
    Optional<StoredProperty> before = difference.before();
    Optional<StoredProperty> after = difference.after();
    boolean hidden =
        isSecret(name)
            || Stream.concat(before.stream(), after.stream()).anyMatch(PropertyChange::holdsSecret);
    return new PropertyChange(
        before.map(StoredProperty::text).filter(value -> !hidden),
        after.map(StoredProperty::text).filter(value -> !hidden),
        difference.source(),
        hidden);
  }

  /** Returns whether a property name indicates a secret. */
  public static boolean isSecret(String name) {
    return Secrets.isName(name);
  }

  /**
   * Returns whether a value contains a secret. Examines the raw text, so that it also works for a
   * document that is malformed or is not parsed.
   */
  private static boolean holdsSecret(StoredProperty property) {
    // In a properties file, a space is enough to separate a name from its value.
    return Secrets.isIn(property.value())
        || (property.key().endsWith(".properties") && Secrets.isName(property.value()));
  }

  @Override
  public String toString() {
    return source;
  }
}

package io.holdfast.config;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the store said of a property before a change and after it. Another source may have a
 * stronger word: what is in force, the application's {@code Config} knows.
 *
 * <p>As text it shows no value, so that an event can be logged.
 *
 * @param before the former value; empty if there was none, or {@link #hidden}
 * @param after the value now; empty if there is none any more, or {@link #hidden}
 * @param source the key and the revision that the value now comes from, or the former one if it is
 *     gone
 * @param hidden whether the values are left out, because the name is that of a secret, or because
 *     one of them holds such a name with its value, as a document or a URL may
 */
public record PropertyChange(
    Optional<String> before, Optional<String> after, String source, boolean hidden) {
  private static final Pattern SECRET =
      Pattern.compile(
          "password|passwd|passphrase|pwd|secret|token|credential|api.?key|private.?key|access.?key");

  /** As in {@code "password": "..."} and {@code ?token=...}. */
  private static final Pattern SECRET_ENTRY =
      Pattern.compile("(?:" + SECRET.pattern() + ")[\\w.\\[\\]\"' \\t-]{0,100}[:=]");

  /** What a change is of which nothing but the name is known. */
  static final PropertyChange UNKNOWN =
      new PropertyChange(Optional.empty(), Optional.empty(), "", true);

  static PropertyChange of(
      String name,
      Optional<ConfigSnapshot.Property> before,
      Optional<ConfigSnapshot.Property> after) {
    boolean hidden =
        isSecret(name)
            || Stream.concat(before.stream(), after.stream()).anyMatch(PropertyChange::holdsSecret);
    return new PropertyChange(
        before.map(ConfigSnapshot.Property::value).filter(value -> !hidden),
        after.map(ConfigSnapshot.Property::value).filter(value -> !hidden),
        after.or(() -> before).map(ConfigSnapshot.Property::provenance).orElse(""),
        hidden);
  }

  /** Whether this is what people call a property that holds a secret. */
  public static boolean isSecret(String name) {
    return SECRET.matcher(name.toLowerCase(Locale.ROOT)).find();
  }

  /** By its text, so that it holds also for a document that is broken, or is not read as one. */
  private static boolean holdsSecret(ConfigSnapshot.Property property) {
    String text = property.value().toLowerCase(Locale.ROOT);
    // There a blank is enough between a name and its value.
    boolean ofProperties = property.key().endsWith(".properties") || text.contains("\n");
    return (ofProperties ? SECRET : SECRET_ENTRY).matcher(text).find();
  }

  /** This change and what happened to the same property after it as one. */
  PropertyChange and(PropertyChange later) {
    return hidden || later.hidden
        ? new PropertyChange(Optional.empty(), Optional.empty(), later.source, true)
        : new PropertyChange(before, later.after, later.source, false);
  }

  @Override
  public String toString() {
    return source;
  }
}

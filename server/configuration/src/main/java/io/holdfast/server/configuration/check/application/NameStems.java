package io.holdfast.server.configuration.check.application;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.schema.ApplicationSchema;
import io.holdfast.formats.schema.PropertySchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * How the names begin that a schema has a rule for. It is small enough to keep for every schema, so
 * a write of any other property needs no parsed schema. Immutable.
 *
 * <p>A stem is the first letters and digits of a name, in lower case, so that all spellings of the
 * name have it. It ends before a wildcard, an index, a quote or any other unusual character.
 *
 * @param stems each is followed by a space
 */
public record NameStems(Dialect dialect, String stems) {
  private static final int STEM_CHARS_MAX = 12;
  private static final int CHARS_MAX = 1_000;
  private static final Pattern USUAL = Pattern.compile("[A-Za-z][\\w-]*+(?:\\.[A-Za-z][\\w-]*+)*+");

  public static NameStems of(Declarations declarations) {
    ApplicationSchema schema = declarations.schema();
    List<String> names = new ArrayList<>(schema.mappings());
    names.addAll(schema.overridden());
    names.addAll(schema.runtime().sections().keySet());
    names.addAll(declarations.referencedByDefaults().orElse(Set.of("")));
    for (PropertySchema property : schema.properties()) {
      names.add(property.name());
      property.group().ifPresent(names::add);
    }
    String stems = joined(names, STEM_CHARS_MAX);
    for (int length = STEM_CHARS_MAX / 2; stems.length() > CHARS_MAX; length /= 2) {
      stems = joined(names, length);
    }
    return new NameStems(schema.dialect(), stems);
  }

  private static String joined(List<String> names, int length) {
    SortedSet<String> stems = new TreeSet<>();
    names.forEach(name -> stems.add(stemOf(name, length) + " "));
    return String.join("", stems);
  }

  private static String stemOf(String name, int length) {
    StringBuilder stem = new StringBuilder(length);
    for (int at = 0; at < name.length() && stem.length() < length; at++) {
      char next = name.charAt(at);
      if (next < 0x80 && Character.isLetterOrDigit(next)) {
        stem.append(Character.toLowerCase(next));
      } else if (next != '.' && next != '-' && next != '_') {
        break;
      }
    }
    return stem.toString();
  }

  /** Returns false only if the schema has no rule for a property, nor for one above or below it. */
  boolean mayConcern(String name) {
    String own = stemOf(name, STEM_CHARS_MAX);
    for (int start = 0, end; (end = stems.indexOf(' ', start)) >= 0; start = end + 1) {
      if (stems.regionMatches(start, own, 0, Math.min(end - start, own.length()))) {
        return true;
      }
    }
    return !USUAL.matcher(name).matches();
  }
}

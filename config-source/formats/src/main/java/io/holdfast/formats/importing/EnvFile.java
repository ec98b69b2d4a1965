package io.holdfast.formats.importing;

import io.holdfast.formats.importing.FileKeys.Kind;
import io.holdfast.formats.importing.ImportOptions.Names;
import io.holdfast.formats.parse.Entry;
import io.holdfast.formats.parse.EnvParser;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Remedy.Option;
import io.holdfast.formats.text.Warnings;
import java.util.Collection;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The keys of a {@code .env} file. An application sees a variable under two names, {@code DB_HOST}
 * and {@code db.host}, so there is a key for each.
 */
final class EnvFile {
  private static final Pattern VARIABLE = Pattern.compile("\\w+");
  private static final Pattern PROFILE = Pattern.compile("^_(?=[a-z0-9])");
  private static final Pattern INDEX = Pattern.compile("_(\\d+)_(?=_|$)");
  private static final Pattern QUOTED = Pattern.compile("__(.+?)__(?:(.)|$)");

  private EnvFile() {}

  static FileKeys read(String text, ImportOptions options, Warnings warnings) {
    Collection<Entry> variables = EnvParser.parse(text, warnings).entries().values();
    Map<String, Octets> keys = new HashMap<>();
    if (options.hasNames(Names.KEYS)) {
      variables.forEach(variable -> keys.put(variable.name(), variable.value()));
      return FileKeys.of("a .env file", Kind.KEYS, keys);
    }
    for (Entry variable : variables) {
      if (VARIABLE.matcher(variable.name()).matches()) {
        Entry property = variable.named(propertyName(variable.name()));
        keys.put(ApplicationProperties.path(property, true), variable.value());
      }
    }
    variables.forEach(one -> keys.put(ApplicationProperties.path(one, false), one.value()));
    return FileKeys.of(
        "a .env file: A_B gives the properties A_B and a.b, but not a-b",
        Kind.PROPERTIES,
        keys,
        Option.NAMES.as("keys", "get only A_B"));
  }

  /** Converts an environment variable's name to a property name, as SmallRye Config does. */
  static String propertyName(String variable) {
    String name = PROFILE.matcher(variable.toLowerCase(Locale.ROOT)).replaceFirst("%");
    name = INDEX.matcher(name).replaceAll("[$1]");
    name =
        QUOTED.matcher(name).replaceAll(part -> part.group(2) == null ? "_\"$1\"" : "_\"$1\"_$2");
    return name.replace('_', '.');
  }
}

package io.holdfast.config;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The config source for Helidon. Helidon names a field of a list element {@code sockets.0.port},
 * and the store {@code sockets[0].port}, so each such property is offered under both names.
 */
final class HelidonConfigSource extends HoldfastConfigSource {
  private static final Pattern DOTTED = Pattern.compile("\\.(\\d+)(?=\\.)");
  private static final Pattern BRACKETED = Pattern.compile("\\[(\\d+)](?=[.\\[])");

  HelidonConfigSource(MicroProfileStore store, int ordinal) {
    super(store, ordinal);
  }

  @Override
  public String getValue(String name) {
    String value = super.getValue(name);
    if (value != null) {
      return value;
    }
    String stored = DOTTED.matcher(name).replaceAll("[$1]");
    return stored.equals(name) ? null : super.getValue(stored);
  }

  @Override
  public Set<String> getPropertyNames() {
    return getProperties().keySet();
  }

  @Override
  public Map<String, String> getProperties() {
    Map<String, String> stored = super.getProperties();
    Map<String, String> all = new HashMap<>(stored);
    stored.forEach(
        (name, value) -> all.putIfAbsent(BRACKETED.matcher(name).replaceAll(".$1"), value));
    return all;
  }
}

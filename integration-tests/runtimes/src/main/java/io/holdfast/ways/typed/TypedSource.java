package io.holdfast.ways.typed;

import java.util.Set;
import org.eclipse.microprofile.config.spi.ConfigSource;

/** Provides the properties without a default, so that only the tests of schemas must store any. */
public class TypedSource implements ConfigSource {
  /** While this system property is true, only the store has the required properties. */
  public static final String STORE_ONLY = "ways.store-only";

  @Override
  public Set<String> getPropertyNames() {
    return Boolean.getBoolean(STORE_ONLY)
        ? Set.of("typed.packaged", "members.list")
        : Set.of(
            "typed.packaged",
            "members.list",
            "typed.required",
            "typed.requiredList",
            "members.required");
  }

  @Override
  public String getValue(String name) {
    return getPropertyNames().contains(name) ? "7" : null;
  }

  @Override
  public String getName() {
    return "typed";
  }
}

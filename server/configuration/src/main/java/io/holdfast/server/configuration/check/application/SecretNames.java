package io.holdfast.server.configuration.check.application;

import io.holdfast.formats.schema.ApplicationSchema;
import io.holdfast.formats.schema.BoundNames;
import io.holdfast.formats.schema.PropertySchema;
import io.holdfast.formats.schema.PropertySchema.Trait;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The property names that some schemas declare secret, although the names do not look secret.
 * Thread-safe once it is filled.
 */
public final class SecretNames implements Predicate<String> {
  /** The estimated memory per character of a name, which covers one index node per segment. */
  private static final long BYTES_PER_CHAR = 50;

  private final Set<String> names = new HashSet<>();
  private final NamePatterns<String> wildcards = new NamePatterns<>();
  private final Set<String> springNames = new HashSet<>();
  private final SpringPatterns<String> relaxed = new SpringPatterns<>();
  private long heapBytes;

  /** Whether {@link #addFrom} finds a name in a schema. */
  public static boolean hasAny(ApplicationSchema schema) {
    return schema.properties().stream().anyMatch(SecretNames::isOnlyDeclared);
  }

  private static boolean isOnlyDeclared(PropertySchema property) {
    return property.is(Trait.SECRET) && !SecretRule.looksSecret(property.name());
  }

  public void addFrom(Declarations declarations) {
    for (PropertySchema property : declarations.schema().properties()) {
      if (!isOnlyDeclared(property)) {
        continue;
      }
      if (declarations instanceof SpringDeclarations) {
        if (springNames.add(property.name())) {
          heapBytes += BYTES_PER_CHAR * property.name().length();
          relaxed.add(property.name(), "");
        }
      } else if (names.add(property.name())) {
        heapBytes += BYTES_PER_CHAR * property.name().length();
        if (property.name().contains("*")) {
          wildcards.add(property.name(), "");
        }
      }
    }
  }

  /** Whether a name is declared a secret. An element of a list is a secret if the list is. */
  @Override
  public boolean test(String name) {
    return has(name)
        || (name.endsWith("]") && has(name.substring(0, Math.max(0, name.lastIndexOf('[')))));
  }

  private boolean has(String name) {
    return names.contains(name)
        || !wildcards.matching(name).isEmpty()
        || (!springNames.isEmpty() && !relaxed.matching(BoundNames.elements(name)).isEmpty());
  }

  /** Returns an estimate of the heap size. */
  public long heapBytes() {
    return heapBytes;
  }
}

package io.holdfast.driver.shared.internal;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Passwords from MicroProfile Config, which expands expressions in every value. Nothing tells
 * whether {@code pa$$word} is a password or the escaped form of {@code pa$word}, so the driver gets
 * both readings and uses the one that is accepted.
 */
public final class LiteralSecrets {
  /** The suffix of the connection property that passes the unexpanded form of a secret property. */
  public static final String SUFFIX = ".literal";

  private static final Pattern REFERENCE = Pattern.compile("\\$\\{([\\w.-]+)(?::[^:].*|:)?}");

  private LiteralSecrets() {}

  /**
   * Returns the value of a secret property as it is written, without expanding expressions. If the
   * value is nothing but a reference, such as {@code ${PASSWORD}}, returns the value that it refers
   * to.
   *
   * @param written looks up a value as it is written
   * @return empty if the key, or the one that it refers to, is not set
   */
  public static Optional<String> of(String key, Function<String, Optional<String>> written) {
    return written.apply(holder(key, written));
  }

  /**
   * Returns the name of the property that really holds a property's value. If {@code password} is
   * set to just {@code ${DB_PASSWORD}}, that is {@code DB_PASSWORD}. Chains of such references are
   * followed, and a property without one gives its own name.
   *
   * @param written looks up a property's value without expanding its expressions
   */
  public static String holder(String key, Function<String, Optional<String>> written) {
    Set<String> visited = new HashSet<>();
    String name = key;
    while (visited.add(name)) {
      Matcher reference = REFERENCE.matcher(written.apply(name).orElse("").strip());
      if (reference.matches()) {
        name = reference.group(1);
      }
    }
    return name;
  }
}

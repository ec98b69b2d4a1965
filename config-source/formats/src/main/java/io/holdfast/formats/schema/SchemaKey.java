package io.holdfast.formats.schema;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a key under {@code holdfast/schemas/}. It starts with the folder or key that the
 * schema applies to (the target), so that a permission on a key prefix can be limited to that
 * target's schemas:
 *
 * <pre>
 * holdfast/schemas/config/shop/&#64;application/ID
 * holdfast/schemas/config/shop/&#64;application/ID.next
 * holdfast/schemas/config/shop/&#64;running/ID/LEASE
 * holdfast/schemas/config/shop/&#64;json
 * holdfast/schemas/config/shop/&#64;mode
 * holdfast/schemas/config/shop/&#64;dialect
 * holdfast/schemas/config/shop/&#64;secret/NAME
 * holdfast/schemas/config/shop/&#64;secret/ordinary/NAME
 * </pre>
 *
 * @param target the prefix or the single key that the schema applies to
 * @param id of an application's schema, or the name of a secret; empty for the other kinds
 */
public record SchemaKey(String target, Kind kind, String id) {
  public static final String PREFIX = "holdfast/schemas/";

  /**
   * The suffix of a schema's ID if that version of the application is registered before it is
   * deployed.
   */
  public static final String NEXT = ".next";

  private static final String ID = "[A-Za-z0-9._+-]{1,100}";
  private static final Pattern REST =
      Pattern.compile(
          "json|mode|dialect|secret/(?:ordinary/)?[^/]{1,200}|application/"
              + ID
              + "|running/"
              + ID
              + "/[0-9a-f]{1,16}");

  /** What the key holds. */
  public enum Kind {
    /** An {@link ApplicationSchema}. */
    APPLICATION,
    /**
     * A key with an empty value that shows that an application instance is running with the schema
     * whose ID is in the key's name. The key has a lease, so it disappears when the instance stops.
     */
    RUNNING,
    /** A JSON Schema. */
    JSON,
    /**
     * How writes that violate the schemas are handled: {@code enforce}, {@code warn} or {@code
     * off}.
     */
    MODE,
    /**
     * A key whose value, {@code spring} or {@code smallrye}, says by which framework's rules the
     * application reads its configuration. It is used only if no schema or running instance of the
     * application states that.
     */
    DIALECT,
    /**
     * A key with an empty value that marks a property, and all properties nested under it, as
     * secret. The property's name is the end of the key's name.
     */
    SECRET,
    /**
     * An empty key that marks a property as not secret, although its name suggests a secret. It is
     * stored under {@code secret/}, so the permission to mark secrets covers it. Earlier releases
     * ignore it.
     */
    ORDINARY
  }

  /**
   * Returns the key that records whether an application reads its configuration by Spring's or
   * SmallRye's rules.
   *
   * @param target the application's key prefix, such as {@code config/shop/}
   */
  public static SchemaKey dialectOf(String target) {
    return new SchemaKey(target, Kind.DIALECT, "");
  }

  /** Parses a schema key; empty for any other key. */
  public static Optional<SchemaKey> parse(String key) {
    int at = key.lastIndexOf('@');
    if (!key.startsWith(PREFIX) || at <= PREFIX.length()) {
      return Optional.empty();
    }
    Matcher rest = REST.matcher(key.substring(at + 1));
    if (!rest.matches()) {
      return Optional.empty();
    }
    String[] parts = rest.group().replaceFirst("^secret/(?=ordinary/)", "").split("/", -1);
    return Optional.of(
        new SchemaKey(
            key.substring(PREFIX.length(), at),
            Kind.valueOf(parts[0].toUpperCase(Locale.ROOT)),
            parts.length > 1 ? parts[1] : ""));
  }

  /**
   * Returns the full key in the store. For {@link Kind#RUNNING} it is only a prefix, to which a
   * lease ID in hexadecimal is appended.
   */
  public String key() {
    String start = prefixOf(target) + kind.name().toLowerCase(Locale.ROOT);
    return switch (kind) {
      case APPLICATION, SECRET -> start + "/" + id;
      case ORDINARY -> prefixOf(target) + "secret/ordinary/" + id;
      case RUNNING -> start + "/" + id + "/";
      case JSON, MODE, DIALECT -> start;
    };
  }

  /** Returns whether this key marks a property as secret or as not secret. */
  public boolean isDeclaration() {
    return kind == Kind.SECRET || kind == Kind.ORDINARY;
  }

  /** Returns whether this key is for a version that is not deployed yet. */
  public boolean isNext() {
    return id.endsWith(NEXT);
  }

  /**
   * Returns the common prefix of the schema keys for a key prefix or a single key. For {@code
   * config/shop/} it is {@code holdfast/schemas/config/shop/@}.
   */
  public static String prefixOf(String target) {
    return PREFIX + target + "@";
  }
}

package io.holdfast.formats.keys;

import java.util.Objects;
import java.util.Optional;

/** A value with the key that it comes from. Immutable. */
public final class StoredProperty {
  /** Where an application sees a property. */
  public enum Visibility {
    /** The property is visible to lookups and among the property names. */
    LISTED,
    /**
     * The property can be looked up, but is not among the property names, where it would break
     * config mappings. Used for the whole text of a stored file.
     */
    UNLISTED,
    /**
     * The property appears only in change events. Used for {@code %prod.name} while {@code prod} is
     * active, because the application reads that value as {@code name}.
     */
    EVENTS_ONLY
  }

  private final String value;
  private final Optional<String> literal;
  private final String key;
  private final long modRevision;
  private final Visibility visibility;
  private final Optional<EntryOrder> order;

  /**
   * The cached result of {@link #sourceName(String)}. It is created on first use, because most
   * properties never need it. A race is harmless.
   */
  private String sourceName;

  /**
   * Creates a property that is visible to lookups and among the property names.
   *
   * @param value its value
   * @param key the key that it comes from
   * @param modRevision the revision that last changed it
   */
  public StoredProperty(String value, String key, long modRevision) {
    this(value, Optional.empty(), key, modRevision, Visibility.LISTED, Optional.empty());
  }

  private StoredProperty(
      String value,
      Optional<String> literal,
      String key,
      long modRevision,
      Visibility visibility,
      Optional<EntryOrder> order) {
    this.order = order;
    this.literal = literal;
    this.value = value;
    this.key = key;
    this.modRevision = modRevision;
    this.visibility = visibility;
  }

  public StoredProperty with(Visibility other) {
    return other == visibility
        ? this
        : new StoredProperty(value, literal, key, modRevision, other, order);
  }

  /**
   * Returns a copy that is marked as literal, which means that applications read exactly {@code
   * text} and expand no {@code ${...}} in it. This property's {@link #value} must already be the
   * escaped form of that text.
   */
  public StoredProperty asLiteral(String text) {
    return new StoredProperty(value, Optional.of(text), key, modRevision, visibility, order);
  }

  /** Returns a copy with another revision. */
  public StoredProperty at(long revision) {
    return new StoredProperty(value, literal, key, revision, visibility, order);
  }

  /**
   * Returns a copy that records the property's position in a stored YAML, JSON or properties file.
   */
  public StoredProperty inOrder(EntryOrder place) {
    return new StoredProperty(value, literal, key, modRevision, visibility, Optional.of(place));
  }

  /**
   * Returns the property's position among the entries of a stored YAML, JSON or properties file.
   * Spring binds the entries of a map in that order. The result is empty unless the application
   * uses Spring and a file in the same layer sets this property.
   */
  public Optional<EntryOrder> order() {
    return order;
  }

  /**
   * Returns the text to pass to the application's framework, which expands {@code ${...}} in it. If
   * the property is literal (exempt from expansion), the text is escaped to prevent that.
   */
  public String value() {
    return value;
  }

  /**
   * Returns the property's text without added escapes. It differs from {@link #value} only for a
   * literal property, whose value is escaped so that the framework expands no {@code ${...}} in it.
   */
  public String text() {
    return literal.orElse(value);
  }

  public boolean isLiteral() {
    return literal.isPresent();
  }

  public String key() {
    return key;
  }

  public long modRevision() {
    return modRevision;
  }

  public Visibility visibility() {
    return visibility;
  }

  public boolean isListed() {
    return visibility == Visibility.LISTED;
  }

  /** Returns the key and revision that the value comes from, for display. */
  public String provenance() {
    return key + "@" + modRevision;
  }

  /**
   * Returns the config source name that a lookup of this property reports: the store's name,
   * followed by {@code key@revision}.
   */
  public String sourceName(String store) {
    String name = sourceName;
    if (name == null) {
      name = store + " " + provenance();
      sourceName = name;
    }
    return name;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof StoredProperty that
        && value.equals(that.value)
        && literal.equals(that.literal)
        && key.equals(that.key)
        && modRevision == that.modRevision
        && visibility == that.visibility
        && order.equals(that.order);
  }

  @Override
  public int hashCode() {
    return Objects.hash(value, literal, key, modRevision, visibility, order);
  }

  /** Omits the value, which may be a secret. */
  @Override
  public String toString() {
    return provenance();
  }
}

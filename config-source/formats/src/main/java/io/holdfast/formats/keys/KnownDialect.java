package io.holdfast.formats.keys;

import java.util.Optional;

/**
 * Which framework's rules (Spring Boot's or SmallRye Config's) an application follows, as far as
 * the store knows. These rules are called its dialect.
 *
 * @param published the dialect according to the application's schema or a running instance
 * @param presumed the fallback if none is published: the dialect that a command such as {@code
 *     holdfast apply} has recorded in the store, or else one inferred from the application's
 *     property names
 */
public record KnownDialect(Optional<Dialect> published, Optional<Dialect> presumed) {
  public static final KnownDialect NONE = new KnownDialect(Optional.empty(), Optional.empty());

  /** Parses the two dialect names of a server response. An empty string means unknown. */
  public static KnownDialect of(String published, String presumed) {
    return new KnownDialect(Dialect.named(published), Dialect.named(presumed));
  }

  /**
   * Returns the dialect to use unless a request specifies one: the published one, or else the
   * presumed one.
   */
  public Optional<Dialect> effective() {
    return published.or(() -> presumed);
  }
}

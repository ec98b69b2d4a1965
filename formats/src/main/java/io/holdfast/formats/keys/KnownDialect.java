package io.holdfast.formats.keys;

import java.util.Optional;

/**
 * What the store knows of an application's dialect.
 *
 * @param published what the application itself says, in its schema or an instance's report
 * @param presumed otherwise what was recorded for it, or else what its stored names show
 */
public record KnownDialect(Optional<Dialect> published, Optional<Dialect> presumed) {
  public static final KnownDialect NONE = new KnownDialect(Optional.empty(), Optional.empty());

  /** Takes the names in a response, which are empty if they are not known. */
  public static KnownDialect of(String published, String presumed) {
    return new KnownDialect(Dialect.named(published), Dialect.named(presumed));
  }

  /** The dialect that applies if a request names none. */
  public Optional<Dialect> effective() {
    return published.or(() -> presumed);
  }
}

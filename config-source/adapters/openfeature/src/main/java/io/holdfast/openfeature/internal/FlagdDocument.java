package io.holdfast.openfeature.internal;

import io.holdfast.openfeature.FlagDefinitions;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The converted value of the property {@code flagd}. A change with an invalid flag is rejected, so
 * the previous definitions stay in effect. At startup there are no previous definitions, so only
 * the invalid flags are dropped.
 */
public record FlagdDocument(FlagDefinitions definitions) {
  private static final System.Logger LOG = System.getLogger(FlagDefinitions.class.getName());

  /**
   * Set while the value at startup is converted. It is a thread-local because the frameworks pass
   * only the text to a converter.
   */
  private static final ThreadLocal<Boolean> FIRST_VALUE = new ThreadLocal<>();

  /**
   * Supplies the current flag definitions. This is a record and not a lambda because Holdfast
   * analyzes bytecode to find properties that are read only at startup. With a lambda, it could
   * wrongly conclude that {@code flagd} is one of them.
   */
  record Current(Supplier<FlagdDocument> document) implements Supplier<FlagDefinitions> {
    @Override
    public FlagDefinitions get() {
      return document.get().definitions();
    }
  }

  /**
   * Supplies the reason why some flags were dropped as invalid, for the status report that this
   * instance sends to the store.
   */
  record Problem(Supplier<FlagDefinitions> definitions) implements Supplier<Optional<String>> {
    @Override
    public Optional<String> get() {
      return definitions.get().problems().stream()
          .findFirst()
          .map(first -> "some feature flags are invalid: " + first);
    }
  }

  /**
   * Runs {@code injection}, which reads the property {@code flagd} for the first time, and returns
   * its result. During this call, invalid flag definitions are dropped instead of making the
   * property's conversion fail.
   */
  static <T> T first(Supplier<T> injection) {
    FIRST_VALUE.set(true);
    try {
      return injection.get();
    } finally {
      FIRST_VALUE.remove();
    }
  }

  /**
   * Parses flag definitions. Logs why they are invalid, because the report of a rejected
   * configuration change omits the converter's message.
   */
  public static FlagdDocument valueOf(String json) {
    FlagDefinitions definitions = FlagDefinitions.lenient(json);
    boolean first = FIRST_VALUE.get() != null;
    String effect =
        first
            ? "; starting without it, so the default in the code applies"
            : "; fix the property flagd";
    definitions.problems().forEach(one -> LOG.log(System.Logger.Level.WARNING, one + effect));
    if (!first && !definitions.problems().isEmpty()) {
      throw new IllegalArgumentException(definitions.problems().get(0));
    }
    return new FlagdDocument(definitions);
  }
}

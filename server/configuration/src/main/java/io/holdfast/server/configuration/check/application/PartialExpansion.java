package io.holdfast.server.configuration.check.application;

import io.holdfast.formats.layers.EffectiveConfig;
import java.util.Optional;
import java.util.function.Function;

/** Expands {@code ${...}} references with the stored values alone, without a schema. */
public final class PartialExpansion {
  private PartialExpansion() {}

  /**
   * Returns a function that expands references to these properties, and leaves other references as
   * they are. Its result is empty if references are circular or nested too deeply. Call it only
   * inside {@code ClientWork}.
   */
  public static Function<String, Optional<String>> within(EffectiveConfig config) {
    return Expansion.partial(config, Optional.empty(), name -> false)
        .andThen(
            result ->
                result instanceof Expansion.Text text
                    ? Optional.of(text.value())
                    : Optional.empty());
  }
}

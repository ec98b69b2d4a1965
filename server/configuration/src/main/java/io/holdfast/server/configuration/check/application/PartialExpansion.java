package io.holdfast.server.schema.application;

import io.holdfast.formats.layers.EffectiveConfig;
import io.holdfast.server.service.ExpansionService;
import java.util.Optional;
import java.util.function.Function;

/** Expands {@code ${...}} references with the stored values alone, without a schema. */
public final class PartialExpansion implements ExpansionService {
  @Override
  public Function<String, Optional<String>> within(EffectiveConfig config) {
    return Expansion.partial(config, Optional.empty(), name -> false)
        .andThen(
            result ->
                result instanceof Expansion.Text text
                    ? Optional.of(text.value())
                    : Optional.empty());
  }
}

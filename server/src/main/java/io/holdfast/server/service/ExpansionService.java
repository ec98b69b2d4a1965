package io.holdfast.server.service;

import io.holdfast.formats.layers.EffectiveConfig;
import java.util.Optional;
import java.util.function.Function;

/**
 * Expands references such as {@code ${db.host}} in property values. Call it only from a task that
 * {@code ClientWork} runs, which limits the work and memory spent on a client's request.
 */
public interface ExpansionService {
  /**
   * Returns a function that expands references to these properties, and leaves other references as
   * they are. Its result is empty if references are circular or nested too deeply.
   */
  Function<String, Optional<String>> within(EffectiveConfig config);
}

package io.holdfast.server.configuration.check.application;

import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.EffectiveConfig;
import io.holdfast.server.configuration.model.PendingRestore;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The effective properties that will be set or removed when a temporary change is undone at its
 * deadline.
 */
public record TemporaryProperties(PendingRestore restore, List<String> names) {
  /**
   * Finds the properties of an application that will change when a temporary change is undone.
   *
   * @param stored the application with its currently stored keys
   * @param profiles the active profiles, highest precedence first
   * @param restore the writes that will undo the temporary change
   */
  public static TemporaryProperties of(
      Application stored, List<String> profiles, PendingRestore restore) {
    EffectiveConfig now = stored.resolve(profiles);
    EffectiveConfig then = stored.with(restore.writes()).resolve(profiles);
    return new TemporaryProperties(
        restore,
        Stream.concat(now.names().stream(), then.names().stream())
            .distinct()
            .filter(name -> !originOf(now, name).equals(originOf(then, name)))
            .sorted()
            .toList());
  }

  private static Optional<List<String>> originOf(EffectiveConfig config, String name) {
    return config.winner(name).map(one -> List.of(one.property().key(), one.property().text()));
  }
}

package io.holdfast.config;

import io.holdfast.config.core.Change;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A CDI event: the store has changed the application's configuration, and the new values are in
 * force, in injected fields too. Comes in order and on a thread of its own; changes that happen
 * while observers are busy are told together.
 *
 * <pre>{@code
 * void onChange(@Observes ConfigChanged changed) {
 *   if (changed.names().contains("greeting")) { ... config.getOptionalValue("greeting", String.class) ... }
 * }
 * }</pre>
 *
 * <p>Two of them are equal when revision and names are.
 *
 * @param revision the store's revision that the values are of
 * @param names the properties that have another value than before, including new and removed ones,
 *     and those that {@linkplain #restartRequired need a restart}, but not rejected ones
 * @param changes what became of each of them
 */
public record ConfigChanged(long revision, Set<String> names, Map<String, PropertyChange> changes) {
  /** Takes unmodifiable copies. */
  public ConfigChanged {
    names = names instanceof ChangedNames ? names : Set.copyOf(names);
    changes = Map.copyOf(changes);
    if (!changes.keySet().equals(names)) {
      throw new IllegalArgumentException("names must match the keys of changes");
    }
  }

  /** A change of which no values are known. */
  public ConfigChanged(long revision, Set<String> names) {
    this(
        revision,
        names,
        names.stream()
            .collect(Collectors.toMap(Function.identity(), name -> PropertyChange.UNKNOWN)));
  }

  static ConfigChanged of(Change change, Set<String> restartRequired) {
    Map<String, PropertyChange> changes = new HashMap<>();
    change.properties().forEach((name, one) -> changes.put(name, PropertyChange.of(name, one)));
    return new ConfigChanged(
        change.revision(), new ChangedNames(change.names(), restartRequired), changes);
  }

  /**
   * Those of the {@link #names} that something reads only at startup: a constructor, a producer or
   * the runtime itself. They keep their previous values until a restart, also in {@link #changes}.
   * Empty without a CDI container.
   */
  public Set<String> restartRequired() {
    return names instanceof ChangedNames changed ? changed.restartRequired() : Set.of();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ConfigChanged that
        && revision == that.revision
        && names.equals(that.names);
  }

  @Override
  public int hashCode() {
    return Objects.hash(revision, names);
  }
}

package io.holdfast.config;

import java.util.AbstractSet;
import java.util.Iterator;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The set of changed property names in a {@link ConfigChanged}, which also carries the subset that
 * needs a restart. Adding that as a record component would break record patterns in applications.
 * Immutable.
 */
final class ChangedNames extends AbstractSet<String> {
  private final Set<String> names;
  private final Set<String> restartRequired;

  /**
   * Creates the set. Entries of {@code restartRequired} that are not in {@code names} are dropped.
   */
  ChangedNames(Set<String> names, Set<String> restartRequired) {
    this.names = Set.copyOf(names);
    this.restartRequired =
        restartRequired.stream().filter(names::contains).collect(Collectors.toUnmodifiableSet());
  }

  Set<String> restartRequired() {
    return restartRequired;
  }

  @Override
  public Iterator<String> iterator() {
    return names.iterator();
  }

  @Override
  public boolean contains(Object name) {
    return names.contains(name);
  }

  @Override
  public int size() {
    return names.size();
  }
}

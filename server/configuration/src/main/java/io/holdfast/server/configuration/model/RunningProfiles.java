package io.holdfast.server.configuration.model;

import io.holdfast.formats.keys.Dialect;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The lists of profiles that an application's instances run with, each with the highest precedence
 * first.
 *
 * @param readOnce for each list, the properties that its instances report as needing a restart,
 *     whether or not they have changed
 */
public record RunningProfiles(Map<List<String>, Set<String>> readOnce) {
  public Set<List<String>> lists() {
    return readOnce.keySet();
  }

  /**
   * Returns a test for the properties whose change needs a restart under these profiles. If no
   * instance runs with them, all the others count, because they have the same code.
   */
  public Predicate<String> needsRestart(List<String> profiles, Dialect dialect) {
    List<String> active = dialect.inEffect(profiles);
    Set<String> names =
        (readOnce.containsKey(active) ? List.of(readOnce.get(active)) : readOnce.values())
            .stream().flatMap(Set::stream).map(dialect::uniform).collect(Collectors.toSet());
    return name ->
        !names.isEmpty()
            && (names.contains(dialect.uniform(name)) || names.contains(dialect.root(name)));
  }
}

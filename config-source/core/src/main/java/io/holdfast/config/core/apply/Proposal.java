package io.holdfast.config.core.apply;

import io.holdfast.formats.keys.ProfileNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The part of a change that can take effect without a restart, with the result of its validation.
 * The whole change is validated first, because the next start reads all of it. Not thread-safe.
 */
final class Proposal {
  /** The values to publish, unless {@link #round} rejects some. */
  Snapshots candidate;

  Round round;
  Runnable publication;
  private final Snapshots wanted;

  /** The units that need a restart by themselves, and not because others are held back. */
  private final Set<String> causes;

  /** The code that needs a restart, by {@link Rejection#unit}. */
  private final Map<String, Set<String>> readers = new HashMap<>();

  /**
   * Validates a change.
   *
   * @param wanted the stored values, apart from the rejected ones
   * @param rejected the units of the rejected properties
   * @param late the units that a commit has found to need a restart, although they are published
   * @param beforeCommit has the values to which those return
   */
  Proposal(
      Adapter adapter,
      Snapshots published,
      Snapshots wanted,
      Set<String> rejected,
      Map<String, Set<String>> late,
      Snapshots beforeCommit) {
    this.wanted = wanted;
    candidate = wanted;
    round = new Round(rejected);
    publication = adapter.prepare(published, candidate, round);
    round.restarts.putAll(late);
    causes = Set.copyOf(round.restarts.keySet());
    // This terminates, because each repetition holds back more properties.
    while (round.isFinal() && !readers.keySet().containsAll(round.restarts.keySet())) {
      round.restarts.forEach(readers::putIfAbsent);
      candidate = wanted.keeping(readers.keySet(), published).keeping(late.keySet(), beforeCommit);
      round = new Round(rejected);
      publication = adapter.prepare(published, candidate, round);
      deferInvalidRest();
    }
  }

  /**
   * Handles values that are valid only together with one that needs a restart, such as a minimum
   * and its maximum. They wait for the restart too, and are not rejected.
   */
  private void deferInvalidRest() {
    round.rejections.removeIf(
        one -> {
          boolean deferred = false;
          for (String name : one.names()) {
            if (!round.holdsBack(name) && !readers.containsKey(Rejection.unit(name))) {
              round.requireRestart(
                  name, Set.of(one.target() + " (with another property that needs a restart)"));
              deferred = true;
            }
          }
          return deferred;
        });
  }

  /**
   * Returns the properties that keep their values until a restart, each with the code that needs
   * it. One that only keeps its position in a document is listed only if that needs the restart.
   */
  Map<String, Set<String>> restarts() {
    Map<Boolean, List<String>> byValue =
        candidate.changedIn(wanted).stream()
            .collect(Collectors.partitioningBy(this::hasOtherValue));
    List<String> names = new ArrayList<>(byValue.get(true));
    Set<String> moved = new HashSet<>(causes);
    names.forEach(name -> moved.remove(Rejection.unit(name)));
    byValue.get(false).stream()
        .filter(name -> moved.contains(Rejection.unit(name)))
        .forEach(names::add);
    Map<String, Set<String>> byName = new HashMap<>();
    names.forEach(name -> byName.put(ProfileNames.plain(name), readers.get(Rejection.unit(name))));
    return byName;
  }

  private boolean hasOtherValue(String name) {
    return candidate.byStore().entrySet().stream()
        .anyMatch(store -> store.getValue().differsIn(name, wanted.of(store.getKey())));
  }
}

package io.holdfast.formats.rollout;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Decides in which order a rollout restarts application instances, and what each restart waits for.
 * Both the leader and the command line's {@code --restart-with} use it.
 *
 * @param <T> an instance
 * @param all the instances that report
 * @param id returns an instance's ID, which unlike its name changes with each start
 */
public record RestartOrder<T>(
    List<T> all, Function<T, String> id, Function<T, Condition> condition) {
  /**
   * The number of consecutive restarts that bring up no instance with the new configuration, after
   * which a rollout fails.
   */
  public static final int FUTILE_MAX = 3;

  /** Whether an instance serves requests. */
  public enum Condition {
    STARTING,
    READY,
    NOT_READY,
    STOPPING
  }

  /**
   * Returns which of the {@code wanted} instances to restart next; empty if there are none.
   * Instances that serve no requests come first, so that no capacity is lost. Among otherwise equal
   * instances, replacements come last.
   *
   * @param wanted the instances that still need a restart
   * @param isReplacement tests whether an instance took the place of one that was already restarted
   */
  public Optional<T> next(Collection<T> wanted, Predicate<T> isReplacement) {
    return wanted.stream()
        .min(Comparator.comparing(this::serves).thenComparing(isReplacement::test));
  }

  public boolean serves(T instance) {
    return condition.apply(instance) == Condition.READY && runs(id.apply(instance));
  }

  public boolean runs(String instance) {
    return all.stream()
        .anyMatch(
            one -> id.apply(one).equals(instance) && condition.apply(one) != Condition.STOPPING);
  }

  /**
   * Returns an instance that is still starting, which the next restart should wait for; empty if
   * there is none.
   *
   * @param rolledBack the IDs of instances not to wait for. They started with a configuration that
   *     has since been rolled back, and may never become ready
   */
  public Optional<T> awaitedStart(Set<String> rolledBack) {
    return first(Condition.STARTING, rolledBack);
  }

  /**
   * Returns the instance that has replaced a restarted one: a ready instance whose ID is not in
   * {@code known}. The result is empty while the restarted instance still runs.
   */
  public Optional<T> replacement(String restarted, Set<String> known) {
    return runs(restarted) ? Optional.empty() : first(Condition.READY, known);
  }

  private Optional<T> first(Condition wanted, Set<String> except) {
    return all.stream()
        .filter(one -> condition.apply(one) == wanted && !except.contains(id.apply(one)))
        .findFirst();
  }
}

package io.holdfast.config.core.apply;

import io.holdfast.config.core.log.Loggers;
import io.holdfast.config.core.status.Outcome;
import io.holdfast.formats.rollout.Evidence;
import io.holdfast.formats.text.ShortList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Records which changes are rejected and which need a restart, and logs them. One thread at a time
 * updates it, and any thread may read it.
 */
public final class Findings {
  private static final System.Logger LOG = Loggers.named("Findings");
  private static final int TITLES_MAX = 10;

  private record Reader(String title, BooleanSupplier isStale) {}

  /**
   * By property and reader, the code that has missed a change that is in effect elsewhere, as when
   * a bean is created during the change.
   */
  private final Map<String, Map<Object, Reader>> stale = new ConcurrentHashMap<>();

  /** The properties that are held back until a restart, each with the code that needs it. */
  private volatile Map<String, Set<String>> deferred = Map.of();

  private Set<String> logged = Set.of();
  private volatile List<Rejection> rejections = List.of();

  /**
   * Records code that has read a property only once, if the value that it read is now outdated.
   * Further calls for the same property and reader are ignored.
   *
   * @param isStale whether the value that it read differs from the current one; evaluated after
   *     each change
   */
  public void readOnce(String name, Object reader, String title, BooleanSupplier isStale) {
    if (isStale.getAsBoolean()) {
      stale
          .computeIfAbsent(name, first -> new ConcurrentHashMap<>())
          .putIfAbsent(reader, new Reader(title, isStale));
    }
  }

  /**
   * Forgets which code holds an outdated value of a property. This is for a framework adapter that
   * determines that again after each change.
   */
  public void forgetReaders(String name) {
    stale.remove(name);
  }

  /** Returns the sorted names of the code because of which a property needs a restart. */
  public List<String> staleReadersOf(String name) {
    return Stream.concat(
            deferred.getOrDefault(name, Set.of()).stream(),
            stale.getOrDefault(name, Map.of()).values().stream().map(Reader::title))
        .distinct()
        .sorted()
        .toList();
  }

  public Set<String> restartRequired() {
    Set<String> names = new TreeSet<>(stale.keySet());
    names.addAll(deferred.keySet());
    return names;
  }

  /** Returns the sorted names of the fields and beans whose current rejections match. */
  public List<String> rejecting(Predicate<Rejection> matches) {
    return rejections.stream().filter(matches).map(Rejection::target).distinct().sorted().toList();
  }

  /**
   * Adds to {@code facts} the fields and beans that have rejected the property's value, and the
   * code that keeps an earlier value of it.
   */
  public void addTo(Facts facts, String name) {
    facts.rejectedBy(rejecting(one -> one.holds(name)));
    facts.keptBy(staleReadersOf(name));
  }

  Outcome conclude(
      List<Rejection> standing,
      Map<String, Set<String>> restarts,
      Outcome others,
      long revision,
      Set<String> changed) {
    Map<String, String> known = byTitle(Rejection::reason);
    List<Rejection> former = rejections;
    rejections = List.copyOf(standing);
    Map<String, String> reasons = byTitle(Rejection::reason);
    reasons.forEach(
        (title, reason) -> {
          if (!reason.equals(known.remove(title))) {
            LOG.log(
                System.Logger.Level.WARNING,
                "{0} keeps its previous value; the value of revision {1} is rejected: {2}",
                title,
                Long.toString(revision),
                reason);
          }
        });
    for (Rejection one : former) {
      // Log "valid again" only if the field or bean has no rejection left. It is not enough that
      // the old entry is gone: the same bean may now be listed under another title, because it
      // rejects other properties.
      if (known.remove(one.title()) != null
          && rejecting(other -> other.target().equals(one.target())).isEmpty()) {
        LOG.log(System.Logger.Level.INFO, "{0} is valid again and up to date", one.title());
      }
    }
    deferred = restarts;
    updateRestarts(changed);
    Map<String, String> published = byTitle(Rejection::published);
    reasons.putAll(others.rejected());
    published.putAll(others.published());
    return new Outcome(
        reasons,
        published,
        logged,
        standing.isEmpty() && others.complete(),
        standing.isEmpty() && others.startable());
  }

  private Map<String, String> byTitle(Function<Rejection, String> text) {
    Map<String, String> texts = new HashMap<>();
    rejections.forEach(one -> texts.putIfAbsent(one.title(), text.apply(one)));
    return texts;
  }

  private void updateRestarts(Set<String> changed) {
    stale
        .values()
        .forEach(readers -> readers.values().removeIf(one -> !one.isStale().getAsBoolean()));
    stale.values().removeIf(Map::isEmpty);
    Set<String> required = restartRequired();
    for (String name : required) {
      if (changed.contains(name) || !logged.contains(name)) {
        LOG.log(
            System.Logger.Level.WARNING,
            "restart required: {0} has changed, but is read only once by {1}. {2}"
                + Evidence.RESTART_SETTINGS,
            name,
            ShortList.of(staleReadersOf(name), TITLES_MAX),
            deferred.containsKey(name) ? "It keeps its previous value until the restart. " : "");
      }
    }
    logged = required;
  }
}

package io.holdfast.config.inject;

import io.holdfast.config.core.status.Outcome;
import io.holdfast.formats.keys.Secrets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What could not apply a change and has kept what it had. Each is logged once, and once more when
 * it is up to date again. Used by one thread at a time, except for {@link #targetsOf}.
 */
final class Rejections {
  private static final System.Logger LOG = System.getLogger(Rejections.class.getName());
  private static final String HIDDEN = "***";
  private static final int NAMES_MAX = 5;

  /** Shorter values are replaced only where they stand in quotes: they occur in any sentence. */
  private static final int DISTINCT_LENGTH = 6;

  private static final int CHANGED_NAMES_MAX = 20;

  /** A rejection, with the properties behind it that have changed since it was last valid. */
  private record Rejection(
      String target, String reason, List<String> changed, Set<String> madeFrom) {
    String published() {
      return "cannot apply the change"
          + (changed.isEmpty() ? "" : " of " + String.join(", ", changed))
          + Outcome.SEE_LOG;
    }
  }

  /** By subject: two things may have the same title. */
  private final Map<Object, Rejection> standing =
      Collections.synchronizedMap(new LinkedHashMap<>());

  private final Function<String, Optional<String>> values;
  private long revision;
  private Set<String> changedNames = Set.of();

  /**
   * @param values looks up the present value of a property
   */
  Rejections(Function<String, Optional<String>> values) {
    this.values = values;
  }

  /** What is reported from now on belongs to this revision, which changes these names. */
  void during(long next, Set<String> names) {
    changedNames = names;
    revision = next;
  }

  /**
   * How an attempt to apply the change has ended.
   *
   * @param subject what was attempted
   * @param target its name for people
   * @param madeFrom the properties behind it
   */
  void report(
      Object subject, String target, Set<String> madeFrom, Optional<? extends Throwable> failure) {
    if (failure.isEmpty()) {
      if (standing.remove(subject) != null) {
        LOG.log(System.Logger.Level.INFO, "{0} is valid again and up to date", target);
      }
      return;
    }
    Rejection former =
        standing.getOrDefault(subject, new Rejection(target, "", List.of(), Set.of()));
    List<String> changed =
        Stream.concat(former.changed().stream(), madeFrom.stream().filter(changedNames::contains))
            .distinct()
            .sorted()
            .limit(CHANGED_NAMES_MAX)
            .toList();
    Rejection rejection = new Rejection(target, reason(failure.get(), madeFrom), changed, madeFrom);
    standing.put(subject, rejection);
    if (!rejection.reason().equals(former.reason())) {
      LOG.log(
          System.Logger.Level.WARNING,
          "{0} keeps its previous value; the value of revision {1} is rejected: {2}",
          target,
          Long.toString(revision),
          rejection.reason());
    }
  }

  /**
   * Converters quote the value, or any part of it. Known values are removed from the message; if a
   * secret is involved, only the names of properties are kept.
   */
  private String reason(Throwable failure, Set<String> madeFrom) {
    String message = Objects.toString(failure.getMessage(), "");
    List<String> texts = madeFrom.stream().flatMap(name -> values.apply(name).stream()).toList();
    if (message.isEmpty()
        || Secrets.isName(message)
        || Secrets.isIn(message)
        || madeFrom.stream().anyMatch(Secrets::isName)
        || texts.stream().anyMatch(Secrets::isIn)) {
      String names =
          madeFrom.stream()
              .filter(name -> !name.isEmpty() && message.contains(name + " "))
              // A name that nothing defines may be a part of a password with "${" in it.
              .filter(name -> Secrets.isName(name) || values.apply(name).isPresent())
              .sorted()
              .limit(NAMES_MAX)
              .collect(Collectors.joining(", "));
      return failure.getClass().getSimpleName()
          + (names.isEmpty() ? "" : " for " + names)
          + (message.isEmpty() ? "" : "; the message is hidden, as it may contain a secret");
    }
    return withoutValues(message, texts);
  }

  private static String withoutValues(String message, List<String> texts) {
    List<String> longestFirst =
        texts.stream()
            .flatMap(text -> Stream.concat(Stream.of(text), Stream.of(text.split(",", -1))))
            .map(String::strip)
            .filter(text -> !text.isEmpty())
            .distinct()
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList();
    String result = message;
    for (String text : longestFirst) {
      result =
          text.length() < DISTINCT_LENGTH
              ? result.replace('"' + text + '"', '"' + HIDDEN + '"')
              : result.replace(text, HIDDEN);
    }
    return result;
  }

  /** What is made from a property, or is one of these values, and keeps a former value. */
  List<String> targetsOf(String name, Set<ValuePoint> points) {
    List<String> targets = new ArrayList<>();
    standing.forEach(
        (subject, rejection) -> {
          if (rejection.madeFrom().contains(name) || points.contains(subject)) {
            targets.add(rejection.target());
          }
        });
    return targets;
  }

  /** The properties behind the rejected values, including those that were deleted. */
  Set<String> inputsOfValues() {
    Set<String> names = new HashSet<>();
    standing.forEach(
        (subject, rejection) -> {
          if (subject instanceof ValuePoint) {
            names.addAll(rejection.madeFrom());
            names.addAll(rejection.changed());
          }
        });
    return names;
  }

  /** What keeps a former value at present, each with the reason. */
  Map<String, String> standing() {
    return byTarget(Rejection::reason);
  }

  /** The same without the exceptions' messages, from which values cannot be removed reliably. */
  Map<String, String> published() {
    return byTarget(Rejection::published);
  }

  private Map<String, String> byTarget(Function<Rejection, String> reason) {
    Map<String, String> reasons = new HashMap<>();
    standing
        .values()
        .forEach(rejection -> reasons.put(rejection.target(), reason.apply(rejection)));
    return reasons;
  }
}

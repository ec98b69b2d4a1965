package io.holdfast.config.inject;

import io.holdfast.config.core.apply.Rejection;
import io.holdfast.config.core.apply.Round;
import io.holdfast.config.core.status.Outcome;
import io.holdfast.formats.keys.Secrets;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Turns the exceptions from one attempt to apply a configuration change into rejections. Their
 * reasons contain no property values, which may be secret.
 */
final class TargetFailures {
  private static final String HIDDEN = "***";
  private static final int NAMES_MAX = 5;

  /**
   * The length from which a value is masked anywhere in a message. Shorter ones could occur in any
   * sentence, so they are masked only in quotes.
   */
  private static final int DISTINCT_LENGTH = 6;

  private static final int CHANGED_NAMES_MAX = 20;

  private final Function<String, Optional<String>> values;
  private final Set<String> changed;
  private final Round round;

  /**
   * Creates the collector of exceptions for one attempt to apply a configuration change.
   *
   * @param values looks up the new value of a property
   * @param changed the properties that this attempt changes
   * @param round receives the rejections that the exceptions are turned into
   */
  TargetFailures(Function<String, Optional<String>> values, Set<String> changed, Round round) {
    this.values = values;
    this.changed = changed;
    this.round = round;
  }

  boolean holdsBack(String name) {
    return round.holdsBack(name);
  }

  /**
   * Records that updating a field or bean has failed, and rejects the changed properties that it
   * depends on.
   *
   * @param target the name of the field or bean in messages
   * @param madeFrom the names or prefixes of the properties that it depends on
   * @return the names of the rejected properties
   */
  Set<String> report(String target, Set<String> madeFrom, Throwable failure) {
    Set<String> names = changed.stream().filter(madeFrom::contains).collect(Collectors.toSet());
    if (names.isEmpty()) {
      names = among(changed, madeFrom);
    }
    String shown =
        names.stream().sorted().limit(CHANGED_NAMES_MAX).collect(Collectors.joining(", "));
    String published =
        "cannot apply the change" + (names.isEmpty() ? "" : " of " + shown) + Outcome.SEE_LOG;
    round.reject(
        new Rejection(
            target,
            target,
            names,
            reason(failure, madeFrom),
            published,
            (before, after) -> among(before.changedIn(after), madeFrom)));
    return names;
  }

  /**
   * Returns the names that are in {@code inputs} or nested under one of them, as {@code a.b} and
   * {@code a[0]} are under {@code a}.
   */
  static Set<String> among(Set<String> names, Set<String> inputs) {
    return names.stream()
        .filter(
            name ->
                inputs.contains(name)
                    || IntStream.range(1, name.length())
                        .anyMatch(
                            end ->
                                ".[".indexOf(name.charAt(end)) >= 0
                                    && inputs.contains(name.substring(0, end))))
        .collect(Collectors.toSet());
  }

  /**
   * Returns the reason for a rejection, without any value. Converters may quote the value or a part
   * of it, so known values are removed; if a secret is involved, only property names are kept.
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
              // Show a property name only if the property has a value or its name indicates a
              // secret. Any other name could be part of a password: in "ab${cd}", "cd" is looked up
              // as a property.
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
}

package io.holdfast.formats.flags;

import io.holdfast.formats.text.WorkMeter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * Compares two versions of a feature flag document, flag by flag. In the result, a long definition
 * is shortened by omitting text that both versions share.
 */
public final class FlagComparison {
  private static final String PERCENTAGE = "";
  private static final int WHOLE_CHARS_MAX = 100;
  private static final int CONTEXT_CHARS = 30;
  private static final int USERS_MAX = 10;
  private static final long USE_STEPS = 100;

  private final List<FlagChange> changes = new ArrayList<>();
  private final FlagDocument after;

  /**
   * For each shared rule in {@code $evaluators}, the flags and the other shared rules that refer to
   * it.
   */
  private final Map<Object, Set<String>> usingFlags = new HashMap<>();

  private final Map<Object, Set<String>> usingEvaluators = new HashMap<>();

  private FlagComparison(FlagDocument after) {
    this.after = after;
    after.written().forEach((name, flag) -> index(name.toString(), flag, usingFlags));
    evaluators(after).forEach((name, rule) -> index(name.toString(), rule, usingEvaluators));
  }

  /**
   * Compares two flag documents. A blank text counts as a document without flags.
   *
   * @return empty if one cannot be read as flag definitions; an empty list if only their formatting
   *     differs
   */
  public static Optional<List<FlagChange>> of(String before, String after) {
    FlagDocument former = FlagDocument.read(before);
    FlagDocument next = FlagDocument.read(after);
    return former.isReadable() && next.isReadable()
        ? Optional.of(new FlagComparison(next).changesSince(former))
        : Optional.empty();
  }

  private List<FlagChange> changesSince(FlagDocument before) {
    forEachDifference(before.written(), after.written(), this::addFlag);
    forEachDifference(
        evaluators(before),
        evaluators(after),
        (name, sides) -> addJson(FlagDocument.EVALUATORS + "." + name, sides, usersOf(name)));
    forEachDifference(
        before.json(),
        after.json(),
        (name, sides) -> {
          if (!name.equals(FlagDocument.FLAGS) && !name.equals(FlagDocument.EVALUATORS)) {
            addJson("(" + name + ")", sides, "");
          }
        });
    return List.copyOf(changes);
  }

  /**
   * The values of one JSON member, such as a flag, in the old and the new document; either may be
   * absent.
   */
  private record Sides(Optional<Object> before, Optional<Object> after) {
    /**
     * Reorders the JSON members of the new value to match the old one, so that their texts differ
     * only where the values do.
     */
    Sides {
      Object model = before.orElse(null);
      after = after.map(value -> inOrderOf(model, value));
    }
  }

  /**
   * Reorders the members of the JSON objects in {@code json} to match those in {@code model}, with
   * new members last.
   */
  private static Object inOrderOf(Object model, Object json) {
    if (model instanceof Map<?, ?> former && json instanceof Map<?, ?> members) {
      Map<Object, Object> ordered = new LinkedHashMap<>();
      former.forEach(
          (name, value) -> {
            if (members.containsKey(name)) {
              ordered.put(name, inOrderOf(value, members.get(name)));
            }
          });
      members.forEach(ordered::putIfAbsent);
      return ordered;
    }
    if (model instanceof List<?> former && json instanceof List<?> elements) {
      List<Object> ordered = new ArrayList<>(elements);
      for (int at = 0; at < Math.min(former.size(), elements.size()); at++) {
        ordered.set(at, inOrderOf(former.get(at), elements.get(at)));
      }
      return ordered;
    }
    return json;
  }

  private static void forEachDifference(
      Map<?, ?> before, Map<?, ?> after, BiConsumer<String, Sides> visitor) {
    Set<Object> names = new LinkedHashSet<>(after.keySet());
    names.addAll(before.keySet());
    for (Object name : names) {
      if (before.containsKey(name) != after.containsKey(name)
          || !Objects.equals(before.get(name), after.get(name))) {
        visitor.accept(name.toString(), new Sides(member(before, name), member(after, name)));
      }
    }
  }

  private static Optional<Object> member(Map<?, ?> object, Object name) {
    return object.containsKey(name)
        ? Optional.of(Objects.requireNonNullElse(object.get(name), "null"))
        : Optional.empty();
  }

  private static Map<?, ?> evaluators(FlagDocument document) {
    return FlagJson.optionalObject(document.json(), FlagDocument.EVALUATORS);
  }

  private void addFlag(String name, Sides sides) {
    if (!(sides.before.orElse(null) instanceof Map<?, ?> old
        && sides.after.orElse(null) instanceof Map<?, ?> now)) {
      changes.add(
          new FlagChange(
              name,
              sides.before.map(FlagComparison::summary),
              sides.after.map(FlagComparison::summary)));
      return;
    }
    List<String> from = new ArrayList<>();
    List<String> to = new ArrayList<>();
    Map<String, String> oldAspects = aspects(old);
    Map<String, String> newAspects = aspects(now);
    Optional<Object> rule = ruleWithoutWeights(old);
    if (rule.isPresent() && rule.equals(ruleWithoutWeights(now))) {
      // The two targeting rules differ only in their weights. The change in the percentage of users
      // already shows that, so do not list the rule as changed.
      oldAspects.remove(FlagDocument.TARGETING);
      newAspects.remove(FlagDocument.TARGETING);
    }
    forEachDifference(
        oldAspects,
        newAspects,
        (field, texts) -> {
          String former = texts.before.map(Object::toString).orElse("");
          String next = texts.after.map(Object::toString).orElse("");
          from.add(labeled(field, excerpt(former, next)));
          to.add(labeled(field, excerpt(next, former)));
        });
    if (from.isEmpty()) {
      // The flag has changed, but the short display texts of its fields have not. For example,
      // weights of 1:1 and 50:50 give the same percentage. Show the flag's JSON instead.
      addJson(name, sides, "");
    } else {
      changes.add(
          new FlagChange(
              name, Optional.of(String.join(", ", from)), Optional.of(String.join(", ", to))));
    }
  }

  private static Optional<Object> ruleWithoutWeights(Map<?, ?> fields) {
    return Share.of(fields).map(share -> share.withoutWeights(fields.get(FlagDocument.TARGETING)));
  }

  private void addJson(String name, Sides sides, String remark) {
    Optional<String> former = sides.before.map(FlagJson::text);
    Optional<String> next = sides.after.map(FlagJson::text);
    changes.add(
        new FlagChange(
            name,
            former.map(text -> excerpt(text, next.orElse(""))),
            next.map(text -> excerpt(text, former.orElse("")) + remark)));
  }

  /** Summarizes a flag's definition on one line. */
  static String summary(Object flag) {
    return flag instanceof Map<?, ?> fields
        ? aspects(fields).entrySet().stream()
            .map(one -> labeled(one.getKey(), one.getValue()))
            .collect(Collectors.joining(", "))
        : FlagJson.text(flag);
  }

  /**
   * Returns the display text of each field of a flag, plus the percentage of users who get true if
   * the flag has one.
   */
  private static Map<String, String> aspects(Map<?, ?> fields) {
    Map<String, String> aspects = new LinkedHashMap<>();
    Object state = fields.get(FlagDocument.STATE);
    aspects.put(
        FlagDocument.STATE,
        "ENABLED".equals(state)
            ? "enabled"
            : "DISABLED".equals(state) ? "disabled" : "state " + FlagJson.text(state));
    Share.of(fields)
        .ifPresent(one -> aspects.put(PERCENTAGE, one.percentage().toPlainString() + "%"));
    fields.forEach(
        (field, value) -> {
          if (field.equals(FlagDocument.DEFAULT_VARIANT) && value instanceof String variant) {
            aspects.put(field.toString(), variant);
          } else if (!field.equals(FlagDocument.STATE)) {
            aspects.put(field.equals(PERCENTAGE) ? "\"\"" : field.toString(), FlagJson.text(value));
          }
        });
    return aspects;
  }

  private static String labeled(String field, String text) {
    String label = field.equals(FlagDocument.DEFAULT_VARIANT) ? "default" : field;
    if (text.isEmpty()) {
      return "no " + (field.equals(PERCENTAGE) ? "percentage" : label);
    }
    return field.equals(PERCENTAGE) || field.equals(FlagDocument.STATE) ? text : label + " " + text;
  }

  /**
   * Shortens a long text by omitting most of the prefix and suffix that it shares with the other.
   */
  private static String excerpt(String text, String other) {
    if (Math.max(text.length(), other.length()) <= WHOLE_CHARS_MAX) {
      return text;
    }
    int shorter = Math.min(text.length(), other.length());
    int start = 0;
    while (start < shorter && text.charAt(start) == other.charAt(start)) {
      start++;
    }
    int end = 0;
    while (end < shorter - start
        && text.charAt(text.length() - 1 - end) == other.charAt(other.length() - 1 - end)) {
      end++;
    }
    int from = boundary(text, Math.max(0, start - CONTEXT_CHARS));
    int to = boundary(text, text.length() - Math.max(0, end - CONTEXT_CHARS));
    return (from > 0 ? "..." : "") + text.substring(from, to) + (to < text.length() ? "..." : "");
  }

  private static int boundary(String text, int at) {
    return at > 0 && at < text.length() && Character.isLowSurrogate(text.charAt(at)) ? at - 1 : at;
  }

  private static void index(String user, Object json, Map<Object, Set<String>> users) {
    if (json instanceof Map<?, ?> members) {
      if (members.get("$ref") instanceof String evaluator) {
        users.computeIfAbsent(evaluator, first -> new HashSet<>()).add(user);
      }
      members.values().forEach(one -> index(user, one, users));
    } else if (json instanceof List<?> elements) {
      elements.forEach(one -> index(user, one, users));
    }
  }

  /**
   * Returns a remark such as " (used by a, b)" with the flags that use a shared rule from {@code
   * $evaluators}, directly or through other shared rules.
   */
  private String usersOf(String evaluator) {
    Set<String> flags = new TreeSet<>();
    Set<String> seen = new HashSet<>(Set.of(evaluator));
    for (Deque<String> open = new ArrayDeque<>(seen); !open.isEmpty(); ) {
      Set<String> direct = usingFlags.getOrDefault(open.peek(), Set.of());
      Set<String> further = usingEvaluators.getOrDefault(open.pop(), Set.of());
      WorkMeter.spend(USE_STEPS * (1L + direct.size() + further.size()));
      flags.addAll(direct);
      further.stream().filter(seen::add).forEach(open::add);
    }
    String more = flags.size() > USERS_MAX ? " and " + (flags.size() - USERS_MAX) + " more" : "";
    return flags.isEmpty()
        ? ""
        : flags.stream()
            .limit(USERS_MAX)
            .collect(Collectors.joining(", ", " (used by ", more + ")"));
  }
}

package io.holdfast.server.configuration.change.machine;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.input.Quantity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One stage of a rollout.
 *
 * @param selector a count such as {@code 2} or a percentage such as {@code 50%}, both including the
 *     instances of earlier stages; or labels such as {@code zone=a+tier=web}
 */
public record Stage(String selector, long bakeMillis) {
  private static final long BAKE_MILLIS_MAX = Duration.ofDays(7).toMillis();

  private static final int STAGES_MAX = 20;
  private static final int SELECTOR_CHARS_MAX = 500;
  private static final Pattern COUNT = Pattern.compile("[1-9]\\d{0,6}");
  private static final Pattern PERCENTAGE = Pattern.compile("(?:100|[1-9]\\d?)%");
  private static final Pattern LABEL = Pattern.compile("[^,+=@\\s]+=[^,+=@\\s]+");

  /**
   * Parses a comma-separated list of rollout stages, such as {@code 1,zone=a,50%@10m,100%}. Each
   * item selects instances by count, label or percentage, and may end in an at sign and a bake
   * time: how long they run with the change before the next stage. A blank text gives an empty
   * list.
   *
   * @param bakeMillis the bake time of the stages that specify none
   * @throws StoreException INVALID_ROLLOUT if the text is invalid
   */
  public static List<Stage> parse(String text, long bakeMillis) {
    if (text.isBlank()) {
      return List.of();
    }
    String[] items = text.split(",", -1);
    if (items.length > STAGES_MAX) {
      throw invalid("a rollout can have at most " + STAGES_MAX + " stages");
    }
    List<Stage> stages = new ArrayList<>();
    for (String item : items) {
      String[] parts = item.strip().split("@", 2);
      Stage stage = new Stage(parts[0], parts.length > 1 ? millis(parts[1]) : bakeMillis);
      stage.check(stages);
      stages.add(stage);
    }
    return List.copyOf(stages);
  }

  /** Returns the text that {@link #parse} reads, with the bake time of each stage. */
  public static String format(List<Stage> stages) {
    return stages.stream()
        .map(
            one ->
                one.selector
                    + "@"
                    + Duration.ofMillis(one.bakeMillis)
                        .toString()
                        .substring(2)
                        .toLowerCase(Locale.ROOT))
        .collect(Collectors.joining(","));
  }

  /**
   * Returns the stages of a rule, followed by the wanted ones that they lack, with 100% last. A
   * stage of both has the longer bake time.
   */
  public static List<Stage> including(List<Stage> required, List<Stage> wanted) {
    Map<String, Long> bakeMillis = new LinkedHashMap<>();
    Stream.concat(required.stream(), wanted.stream())
        .forEach(one -> bakeMillis.merge(one.selector, one.bakeMillis, Math::max));
    return bakeMillis.entrySet().stream()
        .map(one -> new Stage(one.getKey(), one.getValue()))
        .sorted(Comparator.comparing(one -> one.selector.equals("100%")))
        .toList();
  }

  private static long millis(String time) {
    try {
      return Quantity.time(time).toMillis();
    } catch (IllegalArgumentException malformed) {
      throw invalid("expected a bake time such as 30s or 1h30m after @");
    }
  }

  private void check(List<Stage> before) {
    String which = "stage " + (before.size() + 1);
    boolean valid =
        selector.length() <= SELECTOR_CHARS_MAX
            && (isCount()
                || isPercentage()
                || labels().stream().allMatch(label -> LABEL.matcher(label).matches()));
    if (!valid) {
      throw invalid(
          which + " must be a count such as 2, a percentage from 1% to 100%, or labels as a=b+c=d");
    }
    if (bakeMillis < 0 || bakeMillis > BAKE_MILLIS_MAX) {
      throw invalid("the bake time of " + which + " must be between 0 and 7 days");
    }
    for (Stage earlier : before) {
      boolean sameKind = isCount() ? earlier.isCount() : isPercentage() && earlier.isPercentage();
      if (sameKind && number() < earlier.number()) {
        throw invalid(
            which + " is smaller than an earlier one; each stage includes those before it");
      }
    }
  }

  private static StoreException invalid(String detail) {
    return new StoreException(EtcdError.INVALID_ROLLOUT, detail);
  }

  private boolean isCount() {
    return COUNT.matcher(selector).matches();
  }

  private boolean isPercentage() {
    return PERCENTAGE.matcher(selector).matches();
  }

  private int number() {
    return Integer.parseInt(selector.replace("%", ""));
  }

  private List<String> labels() {
    return List.of(selector.split("\\+", -1));
  }

  boolean hasLabels() {
    return !isCount() && !isPercentage();
  }

  /** Returns the instances that this stage may select from. */
  public List<Instance> matching(List<Instance> instances) {
    if (!hasLabels()) {
      return instances;
    }
    List<String> wanted = labels();
    return instances.stream().filter(one -> one.labels().containsAll(wanted)).toList();
  }

  /** Returns how many instances may have the change in this stage, out of the given total. */
  int limit(int instances) {
    if (isPercentage()) {
      return (int) (((long) instances * number() + 99) / 100);
    }
    return isCount() ? number() : instances;
  }

  /**
   * Returns how many starting instances may join this stage in a rollout with {@code --restart}. A
   * stage of {@code 100%} or of labels has no limit, because a new pod starts before the one that
   * it replaces has stopped.
   */
  int joinsMax(int instances) {
    return hasLabels() || selector.equals("100%")
        ? Integer.MAX_VALUE
        : Math.max(1, limit(instances));
  }
}

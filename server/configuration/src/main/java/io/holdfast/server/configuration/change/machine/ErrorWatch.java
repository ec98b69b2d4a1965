package io.holdfast.server.configuration.change.machine;

import static io.holdfast.server.configuration.change.machine.Progression.those;

import com.google.common.hash.Hashing;
import io.holdfast.formats.rollout.ErrorCounts;
import io.holdfast.formats.rollout.ErrorRequest.Answer;
import io.holdfast.formats.rollout.ErrorWindow;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether the errors of a stage's instances have risen. Nothing is asked until selected
 * instances report a possible rise. The leader then asks a few of these <i>suspects</i>, and a few
 * instances without the change, for their counts, and repeats that. All of them answer at the same
 * moment, so no clocks are compared. The answers stay in the reports, where a new leader finds
 * them.
 */
final class ErrorWatch {
  /** How much longer than its bake time a stage lasts at most, while a rise is in doubt. */
  static final long EXTENSION_MILLIS_MAX = 120_000;

  private static final long REQUEST_EVERY_MILLIS = 10_000;

  /** How long a comparison waits for the last answers. */
  private static final long ANSWER_MILLIS = 3_000;

  private static final int SUSPECTS_MAX = 10;
  private static final int OTHERS_MAX = 5;
  private static final int GROUPS_MAX = 20;

  /**
   * A rise counts if one in so many selected instances reports it. In a large stage, some instance
   * always has trouble of its own.
   */
  private static final int SELECTED_PER_SUSPECT = 10;

  /** How many of the suspects that are asked must confirm a rise, at most. */
  private static final int CONFIRMATIONS_MAX = 3;

  /** A clear rise, with a description that begins with the instance's name. */
  record Rise(Instance instance, String description) {}

  /**
   * The instances to ask among those of one application and profile.
   *
   * @param needed how many suspects must confirm a rise
   */
  private record Group(String id, List<Instance> suspects, List<Instance> others, int needed) {
    Stream<Instance> asked() {
      return Stream.concat(suspects.stream(), others.stream());
    }
  }

  private final Run run;
  private final List<Instance> eligible;
  private final Map<String, String> assigned;
  private final long unchangedMillis;

  /** The groups that have enough suspects. */
  private final List<Group> suspected;

  ErrorWatch(Run run, List<Instance> eligible, Map<String, String> assigned, long unchangedMillis) {
    this.run = run;
    this.eligible = eligible;
    this.assigned = assigned;
    this.unchangedMillis = unchangedMillis;
    // The other phases last only for moments, and their timeouts must not be restarted by requests.
    boolean watches =
        run.phase() == Run.Phase.BAKING
            || (run.phase() == Run.Phase.CHOOSING && (run.paused() || run.options().restart()));
    this.suspected =
        watches && eligible.stream().anyMatch(this::isSuspect)
            ? groups().filter(one -> !one.suspects.isEmpty()).limit(GROUPS_MAX).toList()
            : List.of();
  }

  /** Returns a rise that the answers to the latest request show clearly. */
  Optional<Rise> rise() {
    for (Group group : suspected) {
      List<Rise> rises =
          group.suspects.stream().flatMap(suspect -> riseOf(suspect, group).stream()).toList();
      if (rises.size() >= group.needed) {
        return Optional.of(rises.get(0));
      }
    }
    return Optional.empty();
  }

  /** Returns the suspects that keep the stage from ending, because a rise is not ruled out. */
  List<Instance> inDoubt() {
    return suspected.stream().flatMap(group -> inDoubt(group).stream()).toList();
  }

  /**
   * Returns the next request for counts, if one is due.
   *
   * @param now the rollout's progress, with the bake time that has passed
   */
  Optional<Step> request(Run now) {
    if (suspected.isEmpty()) {
      return rememberPast();
    }
    long slowMillis = Progression.BAKE_RECORDED_EVERY_MILLIS;
    boolean endsSoon =
        run.phase() == Run.Phase.BAKING
            && !run.paused()
            && run.bakedMillis() + slowMillis >= run.current().bakeMillis();
    boolean due =
        unchangedMillis >= slowMillis
            || (unchangedMillis >= REQUEST_EVERY_MILLIS && (endsSoon || !inDoubt().isEmpty()));
    return due
        ? Optional.of(new Step.CountErrors(now.asking(pastWith(suspected)), asked(suspected)))
        : Optional.empty();
  }

  /**
   * At the beginning of a rollout with restarts, asks the running instances for their counts, and
   * then stores them. An instance that starts with the change has no past of its own.
   */
  private Optional<Step> rememberPast() {
    if (!run.options().restart()
        || run.isQueued()
        || run.phase() != Run.Phase.CHOOSING
        || run.check() > 1
        || !run.errorsBefore().isEmpty()) {
      return Optional.empty();
    }
    List<Group> groups = groups().limit(GROUPS_MAX).toList();
    List<Instance> asked = asked(groups);
    if (run.check() == 0) {
      return asked.isEmpty()
          ? Optional.empty()
          : Optional.of(new Step.CountErrors(run.asking(Map.of()), asked));
    }
    return Optional.of(pastWith(groups))
        .filter(past -> !past.isEmpty() && groups.stream().allMatch(this::hasAnswered))
        .map(past -> new Step.CountErrors(run.asking(past), List.of()));
  }

  /** Returns the stored past, updated for each group from the instance with the most errors. */
  private Map<String, ErrorCounts> pastWith(List<Group> groups) {
    Map<String, ErrorCounts> past = new TreeMap<>(run.errorsBefore());
    if (run.options().restart()) {
      for (Group group : groups) {
        countsOf(group.others).stream()
            .max(
                Comparator.comparingLong(
                        (ErrorCounts one) ->
                            ErrorCounts.sum(one.logged()) + ErrorCounts.sum(one.failed()))
                    .thenComparingInt(ErrorCounts::intervals))
            .ifPresent(counts -> past.put(group.id, counts));
      }
    }
    return past;
  }

  private static List<Instance> asked(List<Group> groups) {
    return groups.stream().flatMap(Group::asked).toList();
  }

  private Optional<Rise> riseOf(Instance suspect, Group group) {
    return comparisonOf(suspect, group)
        .flatMap(ErrorComparison::clearRise)
        .map(text -> new Rise(suspect, suspect.name() + " " + text));
  }

  private List<Instance> inDoubt(Group group) {
    List<Instance> open =
        those(
            group.suspects,
            one -> comparisonOf(one, group).map(ErrorComparison::isInDoubt).orElse(true));
    return open.size() >= group.needed ? open : List.of();
  }

  /** Returns empty while answers are missing. Others that do not answer are still others. */
  private Optional<ErrorComparison> comparisonOf(Instance suspect, Group group) {
    List<ErrorCounts> others = countsOf(group.others);
    if (!hasAnswered(group) || (others.isEmpty() && !group.others.isEmpty())) {
      return Optional.empty();
    }
    return answerOf(suspect)
        .map(
            answer -> {
              boolean replaces =
                  others.isEmpty() && answer.before().intervals() < ErrorWindow.PAST_INTERVALS_MIN;
              ErrorCounts before =
                  replaces
                      ? run.errorsBefore().getOrDefault(group.id, answer.before())
                      : answer.before();
              return new ErrorComparison(answer.recent(), before, others);
            });
  }

  private boolean hasAnswered(Group group) {
    return unchangedMillis >= ANSWER_MILLIS
        || group.asked().allMatch(one -> answerOf(one).isPresent());
  }

  private List<ErrorCounts> countsOf(List<Instance> instances) {
    return instances.stream().flatMap(one -> answerOf(one).stream()).map(Answer::recent).toList();
  }

  private Optional<Answer> answerOf(Instance instance) {
    return instance
        .errors()
        .map(errors -> errors.answers().get(run.id()))
        .filter(answer -> answer.check() == run.check());
  }

  private boolean isSuspect(Instance instance) {
    return instance.errors().filter(errors -> errors.rising().contains(run.id())).isPresent()
        && assigned.containsKey(instance.id())
        && instance.trialOf(run).filter(trial -> !trial.unaffected()).isPresent();
  }

  /** Groups the instances that count errors by their application and their highest layer. */
  private Stream<Group> groups() {
    return eligible.stream()
        .filter(one -> one.errors().isPresent() && !one.starting())
        .collect(
            Collectors.groupingBy(
                one -> one.application() + one.prefixes().stream().findFirst().orElse(""),
                TreeMap::new,
                Collectors.toList()))
        .entrySet()
        .stream()
        .map(entry -> group(entry.getKey(), entry.getValue()));
  }

  private Group group(String name, List<Instance> members) {
    int selected = those(members, one -> assigned.containsKey(one.id())).size();
    int needed = Math.max(1, (selected + SELECTED_PER_SUSPECT - 1) / SELECTED_PER_SUSPECT);
    List<Instance> suspects = those(members, this::isSuspect);
    return new Group(
        // The ID is stored, and must not keep the name of an application that is purged later.
        Hashing.farmHashFingerprint64().hashString(name, StandardCharsets.UTF_8).toString(),
        suspects.size() >= needed ? sample(suspects, SUSPECTS_MAX) : List.of(),
        sample(those(members, one -> !assigned.containsKey(one.id())), OTHERS_MAX),
        Math.min(needed, CONFIRMATIONS_MAX));
  }

  /** Returns the same instances each time. Their IDs are random. */
  private static List<Instance> sample(List<Instance> instances, int count) {
    return instances.stream().sorted(Comparator.comparing(Instance::id)).limit(count).toList();
  }
}

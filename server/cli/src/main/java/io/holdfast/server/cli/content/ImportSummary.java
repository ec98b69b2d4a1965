package io.holdfast.server.cli.content;

import io.holdfast.driver.admin.Plan;
import io.holdfast.formats.layers.Layers;
import io.holdfast.formats.text.ShortList;
import io.holdfast.server.cli.plan.PlanText;
import io.holdfast.server.cli.text.TerminalText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Shortens the output of a long import. It counts what is only added, and lists what a user has to
 * judge: the values that change or disappear, and the problems.
 */
record ImportSummary(Folder folder, Layers layers) {
  static final String HINT = "this is a summary; with --dry-run, an import lists every change";

  /** Leaves room on a terminal of 24 lines for the command, its notes and its result. */
  private static final int FULL_LINES_MAX = 18;

  private static final int PLAN_LINES_MAX = 8;
  private static final int NAMES_MAX = 3;

  /** Whether the differences of the keys and the plan are too long to be printed in full. */
  static boolean isNeeded(Stream<String> differences, Plan plan) {
    return Stream.concat(differences, Stream.of(PlanText.changes(plan.applications())))
            .flatMap(String::lines)
            .limit(FULL_LINES_MAX + 1)
            .count()
        > FULL_LINES_MAX;
  }

  /** Returns a line for each layer, such as {@code config/shop/: add 40 keys; delete a, b}. */
  String ofKeys(Changes changes) {
    Map<String, List<Change>> byLayer = new TreeMap<>();
    for (Change one : changes.all()) {
      String layer = layers.prefixOf(one.key().asUtf8()).orElse(folder.path());
      byLayer.computeIfAbsent(layer, first -> new ArrayList<>()).add(one);
    }
    List<String> lines = new ArrayList<>();
    byLayer.forEach((layer, own) -> lines.add(layer + ": " + counts(layer, own)));
    if (!changes.spared().isEmpty()) {
      lines.add("left alone because of a lease: " + names("", changes.spared(), any -> true));
    }
    return text(lines);
  }

  private static String counts(String layer, List<Change> changes) {
    Predicate<Change> added = one -> one.before().isEmpty();
    Predicate<Change> deleted = one -> one.after().isEmpty();
    List<String> parts = new ArrayList<>();
    long count = changes.stream().filter(added).count();
    if (count > 0) {
      parts.add("add " + Changes.keys((int) count));
    }
    if (changes.stream().anyMatch(added.or(deleted).negate())) {
      parts.add("update " + names(layer, changes, added.or(deleted).negate()));
    }
    if (changes.stream().anyMatch(deleted)) {
      parts.add("delete " + names(layer, changes, deleted));
    }
    return String.join("; ", parts);
  }

  private static String names(String layer, List<Change> changes, Predicate<Change> wanted) {
    return ShortList.of(
        changes.stream()
            .filter(wanted)
            .map(one -> one.key().asUtf8())
            .map(key -> key.startsWith(layer) ? key.substring(layer.length()) : key)
            .toList(),
        NAMES_MAX);
  }

  /** Formats a plan like {@link PlanText#of}, but only counts the new properties. */
  static String ofPlan(Plan plan) {
    List<String> all =
        PlanText.changes(plan.applications().stream().map(ImportSummary::toJudge).toList())
            .lines()
            .toList();
    List<String> lines = new ArrayList<>(all.stream().limit(PLAN_LINES_MAX).toList());
    if (all.size() > PLAN_LINES_MAX) {
      lines.set(PLAN_LINES_MAX - 1, "  and " + (all.size() - PLAN_LINES_MAX + 1) + " more lines");
    }
    int added = names(plan, one -> !isToJudge(one)).size();
    if (added > 0) {
      lines.add(added + (added == 1 ? " new property" : " new properties"));
    }
    List<String> restarts = names(plan, Plan.Change::restartRequired);
    if (!restarts.isEmpty()) {
      lines.add("restart required for " + ShortList.of(restarts, NAMES_MAX));
    }
    List<String> invalid = names(plan, one -> one.problem().isPresent());
    if (!invalid.isEmpty() && all.size() > PLAN_LINES_MAX) {
      lines.add("problems with " + ShortList.of(invalid, NAMES_MAX));
    }
    lines.addAll(PlanText.remarks(plan));
    return text(lines);
  }

  private static boolean isToJudge(Plan.Change change) {
    return change.before().isPresent() || change.problem().isPresent();
  }

  private static Plan.Application toJudge(Plan.Application one) {
    return new Plan.Application(
        one.prefix(),
        one.application(),
        one.suggestion(),
        one.profiles().stream()
            .map(
                profile ->
                    new Plan.Profile(
                        profile.profiles(),
                        profile.changes().stream()
                            .filter(ImportSummary::isToJudge)
                            .sorted(Comparator.comparing(RunningValues::isUncertain))
                            .toList(),
                        profile.flags()))
            .toList(),
        one.problems());
  }

  private static List<String> names(Plan plan, Predicate<Plan.Change> wanted) {
    return plan.applications().stream()
        .flatMap(application -> application.profiles().stream())
        .flatMap(profile -> profile.changes().stream())
        .filter(wanted)
        .map(Plan.Change::name)
        .distinct()
        .toList();
  }

  private static String text(List<String> lines) {
    return lines.stream().map(line -> TerminalText.line(line) + "\n").collect(Collectors.joining());
  }
}

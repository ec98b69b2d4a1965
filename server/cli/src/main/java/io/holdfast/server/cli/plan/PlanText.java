package io.holdfast.server.cli.plan;

import io.holdfast.driver.admin.Plan;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.cli.text.TerminalText;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats a plan as human-readable text. */
public final class PlanText {
  private static final String MASK = "***";
  private static final int LINE_CHARS = 128;

  /**
   * Changes that are the same in several applications and profiles. The texts are not escaped.
   *
   * @param profiles such as {@code in all profiles} or {@code in prod}
   */
  public record Group(List<String> applications, String profiles, List<Plan.Change> changes) {
    public String heading() {
      return String.join(", ", applications) + " " + profiles;
    }
  }

  private record Content(String profiles, List<Plan.Change> changes) {
    /**
     * Hashes only the store key of the first change. Property names would make a poor hash, because
     * many applications change the same properties, while their keys differ.
     */
    @Override
    public int hashCode() {
      Plan.Change first = changes.get(0);
      return first.after().or(first::before).orElseThrow().key().hashCode();
    }
  }

  private PlanText() {}

  /** Formats the changes and then the remarks, as lines that are safe for a terminal. */
  public static String of(Plan plan) {
    return of(plan, flags -> false);
  }

  /**
   * Formats a plan like {@link #of(Plan)}, but prints "(listed below)" for the feature flag changes
   * that match {@code listedBelow}, which the caller prints itself.
   */
  public static String of(Plan plan, Predicate<List<Plan.FlagChange>> listedBelow) {
    StringBuilder text = new StringBuilder(changes(plan.applications(), listedBelow));
    if (!plan.hasChanges()) {
      text.append(
          plan.notes().isEmpty() ? "No property changes.\n" : "No known property changes.\n");
    }
    remarks(plan).forEach(remark -> text.append(TerminalText.line(remark)).append('\n'));
    return text.toString();
  }

  /** Formats only the changes, without remarks. */
  public static String changes(List<Plan.Application> applications) {
    return changes(applications, flags -> false);
  }

  private static String changes(
      List<Plan.Application> applications, Predicate<List<Plan.FlagChange>> listedBelow) {
    Map<Plan.Change, List<Plan.FlagChange>> flagChanges = flagChanges(applications);
    StringBuilder text = new StringBuilder();
    for (Group group : groups(applications)) {
      text.append(TerminalText.line(group.heading())).append(":\n");
      for (Plan.Change change : group.changes()) {
        List<Plan.FlagChange> flags = flagChanges.get(change);
        text.append(TerminalText.line(line(change, flags != null))).append('\n');
        if (flags != null) {
          text.append(listedBelow.test(flags) ? "      (listed below)\n" : flags(flags, "      "));
        }
      }
    }
    return text.toString();
  }

  private static Map<Plan.Change, List<Plan.FlagChange>> flagChanges(
      List<Plan.Application> applications) {
    Map<Plan.Change, List<Plan.FlagChange>> all = new HashMap<>();
    for (Plan.Application application : applications) {
      for (Plan.Profile profile : application.profiles()) {
        Map<String, List<Plan.FlagChange>> flags = profile.flags();
        profile.changes().stream()
            .filter(change -> flags.containsKey(change.name()))
            .forEach(change -> all.put(change, flags.get(change.name())));
      }
    }
    return all;
  }

  /**
   * Returns the lines that follow a plan's changes: warnings of misspelled applications, problems
   * that belong to no changed property, and notes.
   */
  public static List<String> remarks(Plan plan) {
    return remarks(plan, "note: ");
  }

  static List<String> remarks(Plan plan, String noteLabel) {
    List<String> remarks = new ArrayList<>();
    for (Plan.Application one : plan.applications()) {
      one.suggestion()
          .ifPresent(
              meant ->
                  remarks.add(
                      "warning: the application "
                          + one.application()
                          + " has no keys, schema or instances; did you mean "
                          + meant
                          + "?"));
      one.problems().forEach(problem -> remarks.add("problem in " + name(one) + ": " + problem));
    }
    plan.notes().forEach(note -> remarks.add(noteLabel + note));
    return remarks;
  }

  /** Lists each change once for all the profiles that have it, the most widespread first. */
  public static List<Group> groups(List<Plan.Application> applications) {
    Map<Content, List<String>> names = new LinkedHashMap<>();
    for (Plan.Application application : applications) {
      List<Plan.Profile> profiles = application.profiles();
      Map<Plan.Change, BitSet> places = new LinkedHashMap<>();
      for (int index = 0; index < profiles.size(); index++) {
        for (Plan.Change change : profiles.get(index).changes()) {
          places.computeIfAbsent(change, first -> new BitSet()).set(index);
        }
      }
      Map<BitSet, List<Plan.Change>> byPlace = new LinkedHashMap<>();
      places.forEach(
          (change, where) ->
              byPlace.computeIfAbsent(where, first -> new ArrayList<>()).add(change));
      byPlace.keySet().stream()
          .sorted(Comparator.comparingInt(where -> -where.cardinality()))
          .map(where -> new Content(describe(profiles, where), byPlace.get(where)))
          .forEach(
              one -> names.computeIfAbsent(one, first -> new ArrayList<>()).add(name(application)));
    }
    return names.entrySet().stream()
        .map(one -> new Group(one.getValue(), one.getKey().profiles, one.getKey().changes))
        .toList();
  }

  private static String name(Plan.Application one) {
    String name = (one.prefix().equals(Layer.DEFAULT_ROOT) ? "" : one.prefix()) + one.application();
    return one.application().equals(Layer.SHARED) ? name + " (shared)" : name;
  }

  /**
   * Describes the profiles in which a change occurs, such as "in prod" or "in all profiles except
   * dev". The "all profiles" form is used if the change occurs when no profile is active, because
   * it then also applies to any profile that has no keys of its own.
   */
  private static String describe(List<Plan.Profile> profiles, BitSet where) {
    boolean general = where.get(0) && profiles.get(0).profiles().isEmpty();
    BitSet named = (BitSet) where.clone();
    if (general) {
      named.flip(0, profiles.size());
    }
    String list =
        named.stream()
            .mapToObj(index -> String.join("+", profiles.get(index).profiles()))
            .collect(Collectors.joining(", "));
    return general ? "in all profiles" + (list.isEmpty() ? "" : " except " + list) : "in " + list;
  }

  private static String line(Plan.Change change, boolean definesFlags) {
    Optional<Plan.Value> before = change.before();
    Optional<Plan.Value> after = change.after();
    Plan.Value last = (after.isPresent() ? after : before).orElseThrow();
    boolean both = before.isPresent() && after.isPresent();
    StringBuilder line = new StringBuilder(LINE_CHARS);
    line.append(both ? "  ~ " : after.isPresent() ? "  + " : "  - ")
        .append(change.name())
        .append(": ");
    if (definesFlags) {
      line.append("feature flags");
    } else {
      line.append(both ? value(before.get()) + " -> " : "").append(value(last));
    }
    line.append("  (");
    if (both && !before.get().key().equals(last.key())) {
      line.append(isOwn(before.get()) ? "the application" : before.get().key()).append(" -> ");
    }
    line.append(last.key()).append(change.restartRequired() ? ")  restart required" : ")");
    if (change.problem().isPresent()) {
      line.append("  problem: ").append(change.problem().get());
    }
    return line.toString();
  }

  /** Formats one line for each changed flag. */
  public static String flags(List<Plan.FlagChange> flags, String indent) {
    StringBuilder text = new StringBuilder(flags.isEmpty() ? indent + "(no flag changes)\n" : "");
    for (Plan.FlagChange flag : flags) {
      String sign = flag.before().isEmpty() ? "+ " : flag.after().isEmpty() ? "- " : "~ ";
      String sides =
          Stream.concat(flag.before().stream(), flag.after().stream())
              .collect(Collectors.joining(" -> "));
      text.append(indent).append(TerminalText.line(sign + flag.name() + ": " + sides)).append('\n');
    }
    return text.toString();
  }

  /**
   * Formats a property's value, or a mask if the value is hidden. If the plan has the result of
   * expanding its {@code ${...}} references, that follows in brackets. The text is not escaped for
   * a terminal.
   */
  public static String value(Plan.Value value) {
    String raw = value.value().map(PlanText::quoted).orElse(isOwn(value) ? "(unknown)" : MASK);
    return value.expanded().isEmpty() ? raw : raw + " [" + quoted(value.expanded().get()) + "]";
  }

  /** Returns whether a value comes from the application's own files or code, and not from a key. */
  public static boolean isOwn(Plan.Value value) {
    return value.key().isEmpty();
  }

  /** Quotes a text that would otherwise be invisible or ambiguous. */
  private static String quoted(String text) {
    return text.isEmpty()
            || !text.equals(text.strip())
            || text.equals(MASK)
            || text.contains(" -> ")
        ? '"' + text + '"'
        : text;
  }
}

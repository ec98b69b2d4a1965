package io.holdfast.server.cli.content;

import io.holdfast.driver.Connection;
import io.holdfast.driver.admin.SchemaFinding;
import io.holdfast.server.cli.TerminalText;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Splits changes that are valid as a whole into transactions that are each valid, since a schema
 * checks every one: a group stays together, and a value comes before the references to it.
 */
final class ValidSteps {
  private static final Pattern REFERENCE = Pattern.compile("\\$\\{([^:}$]++)");

  private ValidSteps() {}

  /** Throws a {@link CommandFailure} if it finds no such transactions. */
  static List<List<Change>> of(Connection store, Changes changes) {
    Changes all = changes.arranged(inDependencyOrder(changes.all()));
    List<Change> ordered = all.all();
    // The transactions before one are checked with it, as far as one request holds them.
    int checkable =
        Math.min(
            SchemaPreview.partsOf(new Changes(ordered, List.of())).get(0).size(),
            ordered.size() - 1);
    List<List<Change>> steps = new ArrayList<>();
    int start = 0;
    while (start < ordered.size()) {
      int end = start + all.stepAt(start).size();
      while (end <= checkable) {
        Optional<SchemaFinding> violation =
            SchemaPreview.check(store, ordered.subList(0, end)).findings().stream()
                .filter(SchemaFinding::violation)
                .findFirst();
        if (violation.isEmpty()) {
          break;
        }
        if (--end == start) {
          throw unsplittable(violation.get());
        }
      }
      steps.add(ordered.subList(start, end));
      start = end;
    }
    return steps;
  }

  private static CommandFailure unsplittable(SchemaFinding violation) {
    return new CommandFailure(
        ExitCodes.FAILED,
        "the changes are valid as a whole, but too many depend on each other for one transaction;"
            + " in between, "
            + TerminalText.line(violation.message()),
        "Nothing was changed. Store the file as one document, or use --override-schema.");
  }

  /** What an expression refers to comes first, and deletions come last. */
  static List<Change> inDependencyOrder(List<Change> changes) {
    Set<String> referenced = new HashSet<>();
    for (Change change : changes) {
      REFERENCE.matcher(textOf(change)).results().forEach(one -> referenced.add(one.group(1)));
    }
    return changes.stream().sorted(Comparator.comparing(one -> rank(one, referenced))).toList();
  }

  private static int rank(Change change, Set<String> referenced) {
    if (change.after().isEmpty()) {
      return 3;
    }
    String key = change.key().asUtf8();
    for (int slash = key.indexOf('/'); slash >= 0; slash = key.indexOf('/', slash + 1)) {
      if (referenced.contains(key.substring(slash + 1).replace('/', '.'))) {
        return textOf(change).contains("${") ? 1 : 0;
      }
    }
    return 2;
  }

  private static String textOf(Change change) {
    return change.after().map(held -> held.value().asUtf8()).orElse("");
  }
}

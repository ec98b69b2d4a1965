package io.holdfast.releases;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The intended breaks of the compatibility promise, one for each line of {@code breaks.txt}. That
 * file describes the syntax. Thread-safe.
 */
final class Breaks {
  static final String FILE = "integration-tests/releases/breaks.txt";

  private static final String UPGRADE_STEP = " // ";

  /**
   * A part of a line.
   *
   * @param replacement present if the clause edits steps; otherwise it allows differences
   */
  private record Clause(String text, Pattern pattern, Optional<String> replacement) {}

  private final List<Clause> clauses = new ArrayList<>();
  private final List<String> upgradeSteps = new ArrayList<>();
  private final Set<Clause> used = ConcurrentHashMap.newKeySet();

  Breaks(List<String> lines) {
    lines.stream()
        .map(String::strip)
        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
        .forEach(this::add);
  }

  static Breaks read() throws IOException {
    return new Breaks(Files.readAllLines(Build.current().root().resolve(FILE)));
  }

  private void add(String line) {
    int end = line.lastIndexOf(UPGRADE_STEP);
    if (end < 0) {
      throw new IllegalArgumentException(FILE + ": expected \"clauses // upgrade step\": " + line);
    }
    upgradeSteps.add(line.substring(end + UPGRADE_STEP.length()));
    for (String text : line.substring(0, end).split(" ;; ", -1)) {
      List<String> sides = List.of(text.split(" => ", 2));
      clauses.add(
          new Clause(text, Pattern.compile(sides.get(0)), sides.stream().skip(1).findFirst()));
    }
  }

  /** Returns for each break a quotation from its upgrade step in the changelog. */
  List<String> upgradeSteps() {
    return List.copyOf(upgradeSteps);
  }

  /** Returns a recorded step as a user runs it who has followed the upgrade steps. */
  String upgraded(String step) {
    String result = step;
    for (Clause clause : clauses) {
      Matcher matcher = clause.pattern().matcher(result);
      if (clause.replacement().isPresent() && matcher.find()) {
        result = matcher.replaceFirst(clause.replacement().get());
        used.add(clause);
      }
    }
    return result;
  }

  /** Whether a difference, as the check prints it, is intended. */
  boolean allows(String difference) {
    List<Clause> matching =
        clauses.stream()
            .filter(one -> one.replacement().isEmpty() && one.pattern().matcher(difference).find())
            .toList();
    used.addAll(matching);
    return !matching.isEmpty();
  }

  /** Returns the clauses that have matched nothing so far. */
  List<String> unused() {
    return clauses.stream().filter(one -> !used.contains(one)).map(Clause::text).toList();
  }
}

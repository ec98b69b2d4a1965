package io.holdfast.compatibility;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeSet;

/** The part of {@code docs/reference/etcd-compatibility.md} that a differential run writes. */
final class CompatibilityPage {
  private static final String BEGIN = "<!-- differential: written by the run, do not edit -->";
  private static final String END = "<!-- differential: end -->";

  private CompatibilityPage() {}

  /** Puts the run's results in the place of the last ones; other parts of the page stay. */
  static void write(Path page, String etcdVersion, long seed, Ledger ledger) {
    String part = BEGIN + "\n" + differences(etcdVersion, seed, ledger) + END;
    try {
      String old = Files.exists(page) ? Files.readString(page) : BEGIN + END + "\n";
      int begin = old.indexOf(BEGIN);
      int end = old.indexOf(END);
      if (begin < 0 || end < begin) {
        throw new IllegalStateException(page + " has no place for the results: " + BEGIN);
      }
      Files.writeString(page, old.substring(0, begin) + part + old.substring(end + END.length()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String differences(String etcdVersion, long seed, Ledger ledger) {
    StringBuilder text = new StringBuilder("\n### Edge cases\n\n");
    text.append(
        String.format(
            "A comparison of %,d operations with etcd %s (seed %d) found no differences beyond these:",
            ledger.operations(), etcdVersion, seed));
    text.append("\n\n| In Holdfast | Explanation |\n|---|---|\n");
    for (Rule rule : KnownDifferences.RULES) {
      if (rule.since().isEmpty()) {
        text.append("| " + rule.name() + " | " + rule.reason() + " |\n");
      }
    }
    return text.append('\n').toString();
  }

  /** Returns what the run covered, by call, rule and error, for the test's output. */
  static String coverage(String etcdVersion, long seed, Ledger ledger) {
    StringBuilder text = new StringBuilder();
    text.append("\n## API comparison with etcd ").append(etcdVersion).append("\n\n");
    text.append(
        String.format(
            "The run covered %,d operations in %,d scripts (seed %d) and %,d watch events. It"
                + " compared every response field,%nand errors by code and text. Every difference"
                + " is listed below.%n%n",
            ledger.operations(), ledger.scripts(), seed, ledger.events()));
    text.append("| Call | Operations | Rejected by etcd | Differences |\n");
    text.append("|---|---:|---:|---|\n");
    for (Call call : Call.values()) {
      if (ledger.operations(call) > 0) {
        text.append(
            String.format(
                "| %s | %,d | %,d | %s |%n",
                call.title(),
                ledger.operations(call),
                ledger.refusals(call),
                explained(ledger.explained(call))));
      }
    }
    appendRules(text, ledger);
    appendErrors(text, ledger);
    return text.toString();
  }

  private static String explained(Map<String, Long> counts) {
    StringBuilder text = new StringBuilder();
    counts.forEach(
        (name, count) ->
            text.append(text.isEmpty() ? "" : "; ").append(count).append(" x ").append(name));
    return text.toString();
  }

  private static void appendRules(StringBuilder text, Ledger ledger) {
    text.append("\n### Known differences\n\n");
    text.append("| Holdfast behavior | Same in etcd since | Explanation | Occurrences |\n");
    text.append("|---|---|---|---:|\n");
    for (Rule rule : KnownDifferences.RULES) {
      text.append(
          String.format(
              "| %s | %s | %s | %,d |%n",
              rule.name(),
              rule.since().map(ApiLevel::toString).orElse("deliberate"),
              rule.reason(),
              ledger.explained(rule)));
    }
  }

  private static void appendErrors(StringBuilder text, Ledger ledger) {
    text.append("\n### Errors compared\n\n");
    text.append("| Code and text | Occurrences |\n|---|---:|\n");
    for (String status : new TreeSet<>(ledger.errors().keySet())) {
      text.append(String.format("| `%s` | %,d |%n", status, ledger.errors().get(status)));
    }
    text.append('\n');
  }
}

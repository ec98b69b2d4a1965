package io.holdfast.scenarios.longcalls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.scenarios.longcalls.OpenCalls.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The table in docs/reference/keys.md. */
final class LongCallsPage {
  private static final Path PAGE =
      Path.of(System.getProperty("holdfast.root", "../.."), "docs/reference/keys.md");
  private static final String BEGIN =
      "<!-- long calls: LongCallsIT tests a cluster against this table -->\n\n";
  private static final String END = "\n<!-- long calls: end -->";

  private record Column(String title, List<Kind> kinds) {}

  private static final List<Column> COLUMNS =
      List.of(
          new Column("Put, other unary calls", List.of(Kind.PUTS)),
          new Column("Watch", List.of(Kind.WATCH)),
          new Column("Watch with `hasleader`", List.of(Kind.WATCH_WITH_LEADER)),
          new Column("Lease keep-alive", List.of(Kind.KEEP_ALIVE)),
          new Column(
              "Waiting `Lock`, `Campaign`; `Observe`",
              List.of(Kind.LOCK, Kind.CAMPAIGN, Kind.OBSERVE)),
          new Column("Snapshot", List.of(Kind.SNAPSHOT)),
          new Column("Server-sent events", List.of(Kind.EVENT_SOURCE)),
          new Column("WebSocket", List.of(Kind.WEB_SOCKET)));

  private LongCallsPage() {}

  /**
   * The table.
   *
   * @param received what became of the calls, by the way in which their member went
   */
  static String table(Map<String, Map<Kind, String>> received) {
    StringBuilder text = new StringBuilder("| The member |");
    COLUMNS.forEach(column -> text.append(' ').append(column.title()).append(" |"));
    text.append("\n|---|").append("---|".repeat(COLUMNS.size())).append('\n');
    received.forEach(
        (way, calls) -> {
          text.append("| ").append(way).append(" |");
          COLUMNS.forEach(column -> text.append(' ').append(cell(column, calls)).append(" |"));
          text.append('\n');
        });
    return text.toString();
  }

  private static String cell(Column column, Map<Kind, String> calls) {
    return column.kinds().stream().map(calls::get).distinct().collect(Collectors.joining(" / "));
  }

  /** Fails unless the page has this table. The page is the specification. */
  static void check(String table) {
    try {
      String page = Files.readString(PAGE);
      int from = page.indexOf(BEGIN) + BEGIN.length();
      assertEquals(
          table,
          page.substring(from, page.indexOf(END)),
          "docs/reference/keys.md differs from what the calls received");
    } catch (IOException e) {
      throw new AssertionError("docs/reference/keys.md cannot be read", e);
    }
  }
}

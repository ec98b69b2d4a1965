package io.holdfast.server.cli.text;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** Rows in a frame, as etcdctl's {@code -w table} draws them. Cells are escaped for a terminal. */
public record Table(List<String> heads, List<List<String>> rows) {
  public Table {
    rows = rows.stream().map(row -> row.stream().map(TerminalText::line).toList()).toList();
  }

  /** Draws the table with a frame. Each line ends with a line break. */
  public String draw() {
    int[] widths = widths();
    String rule =
        Arrays.stream(widths)
            .mapToObj(width -> "-".repeat(width + 2))
            .collect(Collectors.joining("+", "+", "+\n"));
    StringBuilder text = new StringBuilder(rule).append(line(heads, widths)).append(rule);
    rows.forEach(row -> text.append(line(row, widths)));
    return (rows.isEmpty() ? text : text.append(rule)).toString();
  }

  /** Draws the table as left-aligned columns, without a frame. */
  public String columns() {
    List<List<String>> all = new ArrayList<>(List.of(heads));
    all.addAll(rows);
    int[] widths = widths();
    StringBuilder text = new StringBuilder();
    for (List<String> row : all) {
      StringBuilder line = new StringBuilder();
      for (int column = 0; column < widths.length; column++) {
        line.append(row.get(column))
            .append(" ".repeat(widths[column] - row.get(column).length() + 2));
      }
      text.append(line.toString().stripTrailing()).append('\n');
    }
    return text.toString();
  }

  private int[] widths() {
    int[] widths = heads.stream().mapToInt(String::length).toArray();
    for (List<String> row : rows) {
      Arrays.setAll(widths, column -> Math.max(widths[column], row.get(column).length()));
    }
    return widths;
  }

  private static String line(List<String> cells, int[] widths) {
    List<String> padded = new ArrayList<>();
    for (int column = 0; column < widths.length; column++) {
      padded.add(" " + " ".repeat(widths[column] - cells.get(column).length()) + cells.get(column));
    }
    return "|" + String.join(" |", padded) + " |\n";
  }
}

package io.holdfast.server.cli.admin;

import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.server.cli.access.FormOption;
import io.holdfast.server.cli.text.Table;
import io.holdfast.server.cli.text.TerminalText;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The output of a command, in every supported format.
 *
 * @param text the plain output, compatible with etcdctl; each line ends with a line break
 * @param json the JSON output, made of maps, lists, strings, numbers and booleans
 * @param table the table output, if the command has one
 */
public record CommandOutput(String text, Object json, Optional<Table> table) {
  /** Creates an output without a table. Its text is printed as it is. */
  public CommandOutput(String text, Object json) {
    this(text, json, Optional.empty());
  }

  /** Creates an output of one line, escaped for a terminal. */
  public static CommandOutput line(String text, Map<String, ?> json) {
    return lines(List.of(text), json);
  }

  public static CommandOutput lines(Collection<String> lines, Object json) {
    return new CommandOutput(TerminalText.lines(lines), json);
  }

  /** Creates an output of rows. In plain text, their cells are separated by commas. */
  public static CommandOutput rows(List<String> heads, List<List<String>> rows, Object json) {
    return new CommandOutput(
        TerminalText.lines(rows.stream().map(row -> String.join(", ", row)).toList()),
        json,
        Optional.of(new Table(heads, rows)));
  }

  /**
   * Creates an output of names, one per line. In JSON, they are an array in the field {@code what}.
   */
  static CommandOutput names(String what, List<String> names) {
    return rows(List.of("NAME"), names.stream().map(List::of).toList(), Map.of(what, names));
  }

  /**
   * Creates an output of rows. In plain text, they are aligned below their heads, if there are any.
   */
  static CommandOutput columns(List<String> heads, List<List<String>> rows, Object json) {
    Table table = new Table(heads, rows);
    return new CommandOutput(rows.isEmpty() ? "" : table.columns(), json, Optional.of(table));
  }

  String in(FormOption.Form form) {
    return switch (form) {
      case simple -> text;
      case json -> JsonText.of(json) + "\n";
      case table -> table.map(Table::draw).orElse(text);
    };
  }
}

package io.holdfast.server.cli.admin;

import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.server.cli.Table;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The output of a command, in every supported format.
 *
 * @param text the plain output, compatible with etcdctl; each line ends with a line break
 * @param json the JSON output, made of maps, lists, strings, numbers and booleans
 * @param table the table output, if the command has one
 */
public record CommandOutput(String text, Object json, Optional<Table> table) {
  /** Creates an output of one line. */
  public static CommandOutput line(String text, Map<String, ?> json) {
    return new CommandOutput(text + "\n", json, Optional.empty());
  }

  /** Creates an output of rows. In plain text, their cells are separated by commas. */
  public static CommandOutput rows(List<String> heads, List<List<String>> rows, Object json) {
    return new CommandOutput(
        rows.stream().map(row -> String.join(", ", row) + "\n").collect(Collectors.joining()),
        json,
        Optional.of(new Table(heads, rows)));
  }

  /**
   * Creates an output of names, one per line. In JSON, they are an array in the field {@code what}.
   */
  static CommandOutput names(String what, List<String> names) {
    return new CommandOutput(
        names.stream().map(name -> name + "\n").collect(Collectors.joining()),
        Map.of(what, names),
        Optional.of(new Table(List.of("NAME"), names.stream().map(List::of).toList())));
  }

  String in(StoreOptions.Form form) {
    return switch (form) {
      case simple -> text;
      case json -> JsonText.of(json) + "\n";
      case table -> table.map(Table::draw).orElse(text);
    };
  }
}

package io.holdfast.server.cli.admin;

import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.server.cli.Table;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What a command has to say, in every form that may be asked for.
 *
 * @param text for people, and for scripts written for etcdctl; lines with their ends
 * @param json of maps, lists, texts, numbers and truth values
 * @param table if there is more to tell than one line
 */
public record CommandOutput(String text, Object json, Optional<Table> table) {
  /** One line. */
  public static CommandOutput line(String text, Map<String, ?> json) {
    return new CommandOutput(text + "\n", json, Optional.empty());
  }

  /** Rows, which as text have commas between their cells. */
  public static CommandOutput rows(List<String> heads, List<List<String>> rows, Object json) {
    return new CommandOutput(
        rows.stream().map(row -> String.join(", ", row) + "\n").collect(Collectors.joining()),
        json,
        Optional.of(new Table(heads, rows)));
  }

  /** Names, one on a line. */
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

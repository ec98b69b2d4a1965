package io.holdfast.server.cli.access;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * What the connection options were told, by their names without dashes. A flag counts before a
 * {@code HOLDFAST_} variable, and that before etcdctl's {@code ETCDCTL_}; an empty variable is
 * none.
 */
record OptionValues(Map<String, String> flags, Map<String, String> environment) {
  /** Who may have said something, the first to be heard first. */
  enum Source {
    FLAG(""),
    HOLDFAST("HOLDFAST_"),
    ETCDCTL("ETCDCTL_");

    private final String prefix;

    Source(String prefix) {
      this.prefix = prefix;
    }

    /** As a person writes it: {@code --user}, {@code ETCDCTL_USER}. */
    String nameOf(String option) {
      return this == FLAG
          ? "--" + option
          : prefix + option.toUpperCase(Locale.ROOT).replace('-', '_');
    }
  }

  /** What one source says of an option. */
  record Value(Source source, String option, String text) {
    String name() {
      return source.nameOf(option);
    }
  }

  Optional<Value> find(String option) {
    return List.of(Source.values()).stream()
        .flatMap(source -> find(source, option).stream())
        .findFirst();
  }

  Optional<Value> find(Source source, String option) {
    String text =
        source == Source.FLAG ? flags.get(option) : environment.get(source.nameOf(option));
    boolean given = text != null && (source == Source.FLAG || !text.isEmpty());
    return given ? Optional.of(new Value(source, option, text)) : Optional.empty();
  }
}

package io.holdfast.server.cli;

import io.holdfast.server.cli.PlainArguments.Option;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.FormOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;

/**
 * Creates {@code get}, {@code put} and {@code del} from {@link PlainArguments}, as scripts call
 * them: with keys, a value, an output format and connection options.
 */
public final class PlainCommand {
  private static final String PREFIX = "--prefix";
  private static final String PROFILE = "--profile";
  private static final String VALUES_ONLY = "--print-value-only";
  private static final String WRITE_OUT = "--write-out";
  private static final Set<String> FORMS = Set.of("simple", "json", "table");

  private PlainCommand() {}

  /**
   * Creates commands that are defined in other packages, such as {@code member list}, so that they
   * too can run without picocli. They take only connection options, an output format and profiles.
   */
  public interface Others {
    Optional<Callable<Integer>> named(
        List<String> words, ConnectionOptions connection, String form, Optional<String> profiles);
  }

  /**
   * Returns the command that the arguments ask for, including those of {@code others}; empty if
   * picocli has to parse them.
   */
  public static Optional<Callable<Integer>> of(Others others, String... arguments) {
    if (FormOption.fromEnvironment().isPresent()) {
      return Optional.empty();
    }
    return PlainArguments.of(PlainCommand::option, arguments)
        .filter(given -> given.options().stream().allMatch(PlainCommand::isPlain))
        .flatMap(given -> command(others, given.words(), given.values()));
  }

  private static Optional<Option> option(String spelling) {
    return switch (spelling) {
      case PREFIX, VALUES_ONLY -> Optional.of(new Option(spelling, true));
      case PROFILE -> Optional.of(new Option(PROFILE, false));
      case WRITE_OUT, "-w" -> Optional.of(new Option(WRITE_OUT, false));
      default ->
          ConnectionOptions.NAMES.contains(spelling)
              ? Optional.of(new Option(spelling, false))
              : Optional.empty();
    };
  }

  private static boolean isPlain(Map.Entry<String, String> option) {
    return switch (option.getKey()) {
      case PREFIX, VALUES_ONLY -> option.getValue().equals("true");
      case WRITE_OUT -> FORMS.contains(option.getValue());
      default -> !option.getValue().startsWith("-");
    };
  }

  private static Optional<Callable<Integer>> command(
      Others others, List<String> words, Map<String, String> values) {
    ConnectionOptions connection = ConnectionOptions.of(values);
    String form = values.getOrDefault(WRITE_OUT, "simple");
    boolean valuesOnly = values.containsKey(VALUES_ONLY);
    boolean prefix = values.containsKey(PREFIX);
    if (values.containsKey(PROFILE)) {
      return prefix || valuesOnly
          ? Optional.empty()
          : others.named(words, connection, form, Optional.of(values.get(PROFILE)));
    }
    if (words.size() == 2 && words.get(0).equals("get")) {
      RangeOptions keys = RangeOptions.of(words.get(1), prefix);
      return Optional.of(new GetCommand(connection, FormOption.of(form), keys, valuesOnly));
    }
    if (words.size() == 2 && words.get(0).equals("del") && !valuesOnly) {
      RangeOptions keys = RangeOptions.of(words.get(1), prefix);
      return Optional.of(new DelCommand(connection, FormOption.of(form), keys));
    }
    if (prefix || valuesOnly) {
      return Optional.empty();
    }
    if (words.size() == 3 && words.get(0).equals("put")) {
      return Optional.of(
          new PutCommand(connection, FormOption.of(form), words.get(1), words.get(2)));
    }
    return others.named(words, connection, form, Optional.empty());
  }
}

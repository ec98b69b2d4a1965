package io.holdfast.server.cli;

import io.holdfast.driver.KeyRange;
import io.holdfast.server.cli.access.Action;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Which keys a command is about: one, a range, a prefix, or all from one on. */
final class RangeOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Parameters(index = "0", paramLabel = "KEY", description = "The key, or the start of the range.")
  private String key;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "RANGE_END",
      description = "The end of the range (exclusive).")
  private String rangeEnd;

  @Option(
      names = "--prefix",
      description = "Select all keys with the prefix KEY; \"\" selects every key.")
  private boolean prefix;

  @Option(names = "--from-key", description = "Select all keys greater than or equal to KEY.")
  private boolean fromKey;

  static RangeOptions of(String key, boolean prefix) {
    RangeOptions options = new RangeOptions();
    options.key = key;
    options.prefix = prefix;
    return options;
  }

  KeyRange range() {
    int ways = (rangeEnd == null ? 0 : 1) + (prefix ? 1 : 0) + (fromKey ? 1 : 0);
    if (ways > 1) {
      throw unusable("specify only one of RANGE_END, --prefix and --from-key");
    }
    if (key.isEmpty() && ways == 0) {
      throw unusable("KEY cannot be empty; add --prefix to select every key");
    }
    if (prefix) {
      return key.isEmpty() ? KeyRange.all() : KeyRange.prefix(key);
    }
    if (fromKey) {
      return key.isEmpty() ? KeyRange.all() : KeyRange.from(key);
    }
    return rangeEnd == null ? KeyRange.single(key) : KeyRange.of(key, rangeEnd);
  }

  /** Whether one key is asked for by its name. */
  boolean isSingle() {
    return rangeEnd == null && !prefix && !fromKey;
  }

  /**
   * What a command wants to do with these keys.
   *
   * @param right the kind of permission it needs: read or write
   */
  Action action(String verb, String right) {
    if (isSingle()) {
      return new Action(verb, key, right + " " + key);
    }
    if (rangeEnd != null) {
      return new Action(
          verb, "keys from " + key + " to " + rangeEnd, right + " " + key + " " + rangeEnd);
    }
    if (fromKey) {
      return new Action(verb, "keys from " + key + " onward", "--from-key " + right + " " + key);
    }
    return key.isEmpty()
        ? new Action(verb, "every key", "--prefix " + right + " ''")
        : new Action(verb, "keys with prefix " + key, "--prefix " + right + " " + key);
  }

  String key() {
    return key;
  }

  private ParameterException unusable(String why) {
    return new ParameterException(spec.commandLine(), why);
  }
}

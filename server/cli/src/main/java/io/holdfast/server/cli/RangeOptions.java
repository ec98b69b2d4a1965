package io.holdfast.server.cli;

import io.holdfast.driver.KeyRange;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.RangeExtent;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Which keys a command is about: one, a range, a prefix, or all from one on. */
final class RangeOptions {

  @Parameters(index = "0", paramLabel = "KEY", description = "The key, or the start of the range.")
  private String key;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "RANGE_END",
      description = "The end of the range (exclusive).")
  private String rangeEnd;

  @Mixin private RangeExtent extent = new RangeExtent();

  static RangeOptions of(String key, boolean prefix) {
    RangeOptions options = new RangeOptions();
    options.key = key;
    options.extent.prefix = prefix;
    return options;
  }

  KeyRange range() {
    return extent.range(key, rangeEnd);
  }

  /** Whether one key is asked for by its name. */
  boolean isSingle() {
    return rangeEnd == null && !extent.prefix && !extent.fromKey;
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
    if (extent.fromKey) {
      return new Action(verb, "keys from " + key + " onward", "--from-key " + right + " " + key);
    }
    return Action.onPrefix(verb, right, key);
  }

  String key() {
    return key;
  }
}

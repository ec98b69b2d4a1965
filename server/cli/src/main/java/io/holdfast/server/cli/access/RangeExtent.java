package io.holdfast.server.cli.access;

import io.holdfast.driver.KeyRange;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that turn the arguments KEY and RANGE_END into a key range. */
public final class RangeExtent {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--prefix",
      description = "Select all keys with the prefix KEY; \"\" selects every key.")
  public boolean prefix;

  @Option(names = "--from-key", description = "Select all keys greater than or equal to KEY.")
  public boolean fromKey;

  /**
   * Returns the key range that the arguments and options select.
   *
   * @param rangeEnd the end of the range; null if there is none
   */
  public KeyRange range(String key, String rangeEnd) {
    int ways = (rangeEnd == null ? 0 : 1) + (prefix ? 1 : 0) + (fromKey ? 1 : 0);
    if (ways > 1) {
      throw unusable("specify only one of RANGE_END, --prefix and --from-key");
    }
    if (key.isEmpty()) {
      if (prefix || fromKey) {
        return KeyRange.all();
      }
      throw unusable("KEY cannot be empty; add --prefix to select every key");
    }
    if (prefix) {
      return KeyRange.prefix(key);
    }
    if (fromKey) {
      return KeyRange.from(key);
    }
    return rangeEnd == null ? KeyRange.single(key) : KeyRange.of(key, rangeEnd);
  }

  private ParameterException unusable(String why) {
    return new ParameterException(spec.commandLine(), why);
  }
}

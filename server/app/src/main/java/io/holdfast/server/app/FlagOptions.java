package io.holdfast.server.app;

import io.holdfast.server.app.flag.Flag;
import io.holdfast.server.app.flag.FlagType;
import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.Flags;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Adds the server's flags as options to a command such as {@code holdfast doctor}. As in etcd, each
 * can be written with one or two dashes.
 */
final class FlagOptions {
  private FlagOptions() {}

  static void addTo(CommandSpec spec) {
    for (Flag flag : Flags.all()) {
      spec.addOption(option(flag));
    }
  }

  private static OptionSpec option(Flag flag) {
    boolean bare = flag.type() instanceof FlagType.Bool;
    OptionSpec.Builder option =
        OptionSpec.builder("--" + flag.name(), "-" + flag.name())
            .type(String.class)
            .paramLabel(flag.type().label())
            .arity(bare ? "0..1" : "1");
    return (bare ? option.fallbackValue("true") : option).build();
  }

  /**
   * Returns the flag values from the command line and the environment.
   *
   * @throws io.holdfast.server.app.flag.UsageException when a value is unusable
   */
  static FlagValues given(CommandSpec spec) {
    return FlagValues.of(onCommandLine(spec), System.getenv());
  }

  /** Like {@link #given}, but does not validate the values. */
  static FlagValues unchecked(CommandSpec spec) {
    return FlagValues.unchecked(onCommandLine(spec), System.getenv());
  }

  private static Map<String, String> onCommandLine(CommandSpec spec) {
    Map<String, String> given = new LinkedHashMap<>();
    for (OptionSpec option : spec.commandLine().getParseResult().matchedOptions()) {
      given.put(option.longestName().substring(2), lastOf(option.stringValues()));
    }
    // Drops the command's own options, which are not member flags.
    given.keySet().removeIf(name -> Flags.find(name).isEmpty());
    return given;
  }

  private static String lastOf(List<String> values) {
    return values.get(values.size() - 1);
  }
}

package io.holdfast.server.app.flag;

import io.holdfast.api.internal.Spelling;
import java.util.List;
import java.util.Optional;

/** Finds the flag that somebody meant when writing one that does not exist. */
public final class FlagNames {
  private static final int DISTANCE_MAX = 4;

  private FlagNames() {}

  /** The error for an argument that is no flag, with the nearest one as a suggestion. */
  public static UsageException unknown(String argument) {
    String name = bareName(argument);
    if (!argument.startsWith("-")) {
      return new UsageException(
          "\"" + argument + "\" is not a flag; flags are written --name=value (see --help)");
    }
    String hint = nearest(name).map(near -> "; did you mean --" + near + "?").orElse("");
    return new UsageException("unknown flag --" + name + hint + " (see --help)");
  }

  /** The name without dashes and without what follows an equals sign. */
  public static String bareName(String argument) {
    int start = 0;
    while (start < argument.length() && argument.charAt(start) == '-') {
      start++;
    }
    int equals = argument.indexOf('=', start);
    return argument.substring(start, equals < 0 ? argument.length() : equals);
  }

  /** The flag whose name takes the fewest changed letters, when it takes few. */
  static Optional<String> nearest(String name) {
    return nearest(name, Flags.all().stream().map(Flag::name).toList());
  }

  /** The same, when it takes no more than some. */
  static Optional<String> nearest(String name, int distanceMax) {
    return Spelling.nearest(name, Flags.all().stream().map(Flag::name).toList(), distanceMax);
  }

  /** The one of some words that takes the fewest changed letters, when it takes few. */
  public static Optional<String> nearest(String name, List<String> words) {
    return Spelling.nearest(name, words, Math.min(DISTANCE_MAX, Math.max(1, name.length() / 2)));
  }
}

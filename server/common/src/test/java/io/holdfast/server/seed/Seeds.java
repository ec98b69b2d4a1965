package io.holdfast.server.seed;

import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * Which seeds a simulation runs: the one that {@code -Dholdfast.seed} asks for, the first 5% of its
 * own in the quick suite ({@code -Dholdfast.seeds=few}), the others in the long suites ({@code
 * -Dholdfast.seeds=rest}), or all.
 *
 * <p>A test tagged {@code thorough} is not in the quick suite, so it must not take its seeds from
 * {@link #of}: nothing would run the first seeds.
 */
public final class Seeds {
  private static final int SHARE_OF_FEW = 20;

  private Seeds() {}

  /** The seed that is asked for, if one is. */
  public static OptionalLong asked() {
    Long seed = Long.getLong("holdfast.seed");
    return seed == null ? OptionalLong.empty() : OptionalLong.of(seed);
  }

  /** Whether all or most seeds are run, so that what chance brings about has to have happened. */
  public static boolean all() {
    return asked().isEmpty() && !"few".equals(System.getProperty("holdfast.seeds"));
  }

  /**
   * For a test tagged {@code thorough}: the first seeds in a build, and all when it is run alone.
   */
  public static LongStream first(long inBuild, long alone) {
    if (asked().isPresent()) {
      return LongStream.of(asked().getAsLong());
    }
    boolean all = System.getProperty("holdfast.seeds", "all").equals("all");
    return LongStream.rangeClosed(1, all ? alone : inBuild);
  }

  /** Those to run of all from one to another, both included. */
  public static LongStream of(long first, long last) {
    if (asked().isPresent()) {
      return LongStream.of(asked().getAsLong());
    }
    long lastOfFew = first + (last - first) / SHARE_OF_FEW;
    return switch (System.getProperty("holdfast.seeds", "all")) {
      case "few" -> LongStream.rangeClosed(first, lastOfFew);
      case "rest" -> LongStream.rangeClosed(lastOfFew + 1, last);
      default -> LongStream.rangeClosed(first, last);
    };
  }
}

package io.holdfast.scenarios.heavy;

import io.holdfast.harness.Flavor;
import java.util.EnumSet;
import java.util.Set;

/**
 * What the system properties ask of a run.
 *
 * @param jvmOptions the members' JVM options
 * @param kinds what the heavy clients do
 */
record Settings(long seed, int mebibytes, int seconds, String jvmOptions, Set<Kind> kinds) {
  private static final int SECONDS_BETWEEN_RESTARTS = 90;

  /** Huge pages as in production: the build turns them off, which makes GC pauses longer. */
  private static final String JVM_OPTIONS =
      "-Xmx256m -XX:+UseTransparentHugePages " + Flavor.FULL_JIT;

  static Settings fromProperties() {
    Set<Kind> kinds = kinds("holdfast.heavy.only");
    if (kinds.isEmpty()) {
      kinds = EnumSet.allOf(Kind.class);
    }
    kinds.removeAll(kinds("holdfast.heavy.skip"));
    if (kinds.isEmpty()) {
      throw new IllegalArgumentException("holdfast.heavy.skip excludes every kind of action");
    }
    return new Settings(
        Long.getLong("holdfast.seed", 1),
        Integer.getInteger("holdfast.heavy.mebibytes", 150),
        Integer.getInteger("holdfast.heavy.seconds", 40),
        System.getProperty("holdfast.heavy.jvm", JVM_OPTIONS),
        kinds);
  }

  int restarts() {
    return Integer.getInteger(
        "holdfast.heavy.restarts", Math.max(1, seconds / SECONDS_BETWEEN_RESTARTS));
  }

  private static Set<Kind> kinds(String property) {
    Set<Kind> kinds = EnumSet.noneOf(Kind.class);
    for (String name : System.getProperty(property, "").split(",", -1)) {
      if (!name.isBlank()) {
        kinds.add(Kind.named(name.strip()));
      }
    }
    return kinds;
  }
}

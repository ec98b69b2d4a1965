package io.holdfast.config.core.status;

import java.util.function.Supplier;

/** Where an application's errors are counted. */
public record ErrorSources(LogErrors logs, Supplier<Responses> responses) {
  /** The HTTP responses since the application's start. */
  public record Responses(long failed, long all) {
    public static final Responses NONE = new Responses(0, 0);
  }

  /** Returns {@code java.util.logging}, and Micrometer's global registry if it is present. */
  public static ErrorSources standard() {
    return new ErrorSources(
        new JdkLogErrors(),
        hasMicrometer() ? () -> MeteredResponses.readGlobal() : () -> Responses.NONE);
  }

  public static boolean hasMicrometer() {
    try {
      Class.forName(
          "io.micrometer.core.instrument.Metrics", false, ErrorSources.class.getClassLoader());
      return true;
    } catch (ClassNotFoundException absent) {
      return false;
    }
  }
}

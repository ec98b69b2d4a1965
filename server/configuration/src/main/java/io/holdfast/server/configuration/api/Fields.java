package io.holdfast.server.configuration.api;

import com.google.common.base.Strings;
import io.holdfast.server.rest.http.Problem;
import java.time.Instant;
import java.util.Locale;

/** Converts the parameters of REST requests, and the fields of responses. */
public final class Fields {
  private Fields() {}

  /** Returns a parameter's value. Throws a {@link Problem} if it is absent. */
  public static String required(String name, String value) {
    if (value == null) {
      throw Problem.invalidParameter(name, "is required");
    }
    return value;
  }

  /** Like {@link #required}, but an empty value counts as absent. */
  public static String nonEmpty(String name, String value) {
    return required(name, Strings.emptyToNull(value));
  }

  /** Formats a time, or returns null for 0. */
  public static String time(long millis) {
    return millis == 0 ? null : Instant.ofEpochMilli(millis).toString();
  }

  /** Returns a constant's name in lower case, with hyphens. */
  public static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}

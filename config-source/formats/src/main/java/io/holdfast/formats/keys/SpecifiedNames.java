package io.holdfast.formats.keys;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The property names of MicroProfile REST Client and Fault Tolerance, which contain slashes. */
public final class SpecifiedNames {
  private static final String REST_CLIENT = "mp-rest";

  /** The annotations of MicroProfile Fault Tolerance, and those that SmallRye adds. */
  private static final Set<String> FAULT_TOLERANCE =
      Set.of(
          "Asynchronous",
          "AsynchronousNonBlocking",
          "BeforeRetry",
          "Bulkhead",
          "CircuitBreaker",
          "CustomBackoff",
          "ExponentialBackoff",
          "Fallback",
          "FibonacciBackoff",
          "RateLimit",
          "Retry",
          "RetryWhen",
          "Timeout");

  private SpecifiedNames() {}

  /** Returns whether the property belongs to MicroProfile REST Client or Fault Tolerance. */
  public static boolean isOne(String name) {
    return of(name).isPresent();
  }

  /**
   * Converts a key, relative to its layer, to the name of a MicroProfile REST Client or Fault
   * Tolerance property; empty if it is neither. Such names contain both dots and slashes. For
   * example, the key {@code com/acme/Api/mp-rest/url} gives {@code com.acme.Api/mp-rest/url}, and a
   * key that is already written that way stays as it is.
   */
  public static Optional<String> of(String path) {
    if (!mayBeOne(path)) {
      return Optional.empty();
    }
    List<String> parts = Stream.of(path.split("/", -1)).filter(part -> !part.isEmpty()).toList();
    int marker = parts.indexOf(REST_CLIENT);
    if (marker > 0 && marker < parts.size() - 1) {
      return Optional.of(joined(parts, marker));
    }
    int annotation = parts.size() - 2;
    if (annotation < 0 || !FAULT_TOLERANCE.contains(parts.get(annotation))) {
      return Optional.empty();
    }
    boolean method = annotation > 1 && isMethod(parts.get(annotation - 1));
    return Optional.of(joined(parts, method ? annotation - 1 : annotation));
  }

  /**
   * Quickly checks whether a key could name a MicroProfile REST Client or Fault Tolerance property.
   * Such a key has a segment that starts with {@code mp-rest}, or with a capital letter, as the
   * annotation name {@code Retry} does.
   */
  private static boolean mayBeOne(String path) {
    for (int start = 0, slash; (slash = path.indexOf('/', start)) >= 0; start = slash + 1) {
      if (Character.isUpperCase(path.charAt(start)) || path.startsWith(REST_CLIENT, start)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isMethod(String part) {
    return part.indexOf('.') < 0 && !Character.isUpperCase(part.charAt(0));
  }

  private static String joined(List<String> parts, int firstSlash) {
    String dotted = String.join(".", parts.subList(0, firstSlash));
    String slashed = String.join("/", parts.subList(firstSlash, parts.size()));
    return dotted.isEmpty() ? slashed : dotted + "/" + slashed;
  }
}

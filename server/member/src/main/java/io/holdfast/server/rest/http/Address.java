package io.holdfast.server.rest.http;

import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A request's URL, encoded so that Quarkus REST does not alter it. The framework resolves {@code
 * //} and {@code ..}, removes what follows a semicolon, replaces invalid UTF-8, and treats an empty
 * parameter as absent. Each of these would silently address another key.
 *
 * @param path the path, in which a store key is escaped as a single segment
 * @param parameters the query, strictly decoded
 */
record Address(String path, List<Map.Entry<String, String>> parameters) {
  /**
   * A marker that is put before each parameter value, because Quarkus REST treats an empty value as
   * absent. {@link ParameterConverters} removes it.
   */
  static final String VALUE_MARK = "=";

  /** Matches the scheme and host, which precede the path in requests to proxies. */
  private static final Pattern HOST = Pattern.compile("^[a-zA-Z]+://[^/]*");

  /** Matches the paths that end in free text: a key, a key prefix or a Spring Cloud Config path. */
  private static final Pattern WITH_KEY =
      Pattern.compile(
          ApiGate.ROOT + "/(keys(?=/)|history(?=/)|config-server(?=/)|tree)(?:/(.*))?",
          Pattern.DOTALL);

  private static final Pattern WITHOUT_KEY = Pattern.compile(ApiGate.ROOT + "(/[\\w-][\\w.-]*)+");

  /**
   * Matches a path that names a rollout as {@code NAME@APPLICATION}. The application may have any
   * character but a slash.
   */
  private static final Pattern QUALIFIED_ROLLOUT =
      Pattern.compile("(" + ApiGate.ROOT + "/rollouts/)(\\w[\\w.-]*(?:@|%40)[^/]+)(/[\\w-]+|)");

  /**
   * Parses a request URI. Throws a {@link Problem} for malformed escapes and for paths that no
   * resource can have.
   */
  static Address of(String uri) {
    String[] parts = HOST.matcher(uri).replaceFirst("").split("\\?", 2);
    return new Address(path(parts[0]), parts.length == 1 ? List.of() : parameters(parts[1]));
  }

  private static String path(String raw) {
    Matcher matcher = WITH_KEY.matcher(raw);
    if (matcher.matches()) {
      String key = PercentText.decode(Objects.requireNonNullElse(matcher.group(2), ""), false);
      String segment = VALUE_MARK + PercentText.encode(key).replace("/", "%2F");
      return ApiGate.ROOT + "/" + matcher.group(1) + "/" + segment;
    }
    Matcher rollout = QUALIFIED_ROLLOUT.matcher(raw);
    if (rollout.matches()) {
      String name = PercentText.decode(rollout.group(2), false);
      return rollout.group(1) + PercentText.encode(name).replace("/", "%2F") + rollout.group(3);
    }
    if (!WITHOUT_KEY.matcher(raw).matches()) {
      throw Problem.unknownEndpoint();
    }
    return raw;
  }

  private static List<Map.Entry<String, String>> parameters(String query) {
    return Stream.of(query.isEmpty() ? new String[0] : query.split("&", 0))
        .map(part -> part.split("=", 2))
        .map(
            part ->
                Map.entry(
                    PercentText.decode(part[0], true),
                    part.length == 1 ? "" : PercentText.decode(part[1], true)))
        .toList();
  }

  /**
   * Returns the URI that Quarkus REST uses to select a resource method. Quarkus REST decodes the
   * path twice, so each percent sign in the path is escaped once more.
   */
  URI forMatching() {
    return URI.create(
        parameters.stream()
            .map(
                given ->
                    PercentText.encode(given.getKey())
                        + "="
                        + PercentText.encode(VALUE_MARK + given.getValue()))
            .collect(Collectors.joining("&", path.replace("%", "%25") + "?", "")));
  }

  /** Rejects unknown and repeated parameters: a typo must not change what a request means. */
  void checkParameters(List<String> known) {
    Set<String> seen = new HashSet<>();
    for (Map.Entry<String, String> given : parameters) {
      String name = given.getKey();
      if (!known.contains(name)) {
        String help =
            known.isEmpty() ? "This endpoint has none." : "Supported: " + String.join(", ", known);
        throw Problem.badRequest("unknown-parameter", "Unknown parameter " + name + ". " + help);
      }
      if (!seen.add(name)) {
        throw Problem.invalidParameter(name, "is specified more than once");
      }
    }
  }
}

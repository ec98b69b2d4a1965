package io.holdfast.server.rest.http;

import io.holdfast.server.reserved.CommandHeader;
import io.netty.util.NetUtil;
import io.smallrye.common.net.HostName;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Protects against DNS rebinding. A web page whose name resolves to a member's address has the same
 * origin as that member, so only the name in the {@code Host} header gives it away.
 */
final class HostCheck {
  // Both patterns match the path as it was sent. Without dots and escapes, it cannot lead
  // elsewhere.
  private static final Pattern PROBE =
      Pattern.compile("/+(health|livez|readyz|q/health|metrics|version|debug/vars)(/[\\w/]*)?");
  private static final Pattern GATEWAY = Pattern.compile("/+v3(beta)?/[\\w/-]*");

  private final Set<String> names;
  private final Predicate<String> alsoAccepted;

  HostCheck(Set<String> names, Predicate<String> alsoAccepted) {
    this.names =
        Stream.concat(
                names.stream(),
                Stream.of("localhost", HostName.getHostName(), HostName.getQualifiedHostName()))
            .map(HostCheck::normal)
            .collect(Collectors.toUnmodifiableSet());
    this.alsoAccepted = alsoAccepted;
  }

  /** Returns the host that a request names, if the request must be refused because of it. */
  Optional<String> refusedHost(HttpServerRequest request) {
    // The router and ApiGate reject a missing or malformed host, except in HTTP/1.0.
    if (request.authority() == null) {
      return Optional.empty();
    }
    String host = normal(request.authority().host());
    return isOwn(host) || isHarmless(request) || alsoAccepted.test(host)
        ? Optional.empty()
        : Optional.of(host);
  }

  private boolean isOwn(String host) {
    return names.contains(host)
        || names.contains("*")
        || host.endsWith(".localhost")
        || NetUtil.isValidIpV4Address(host)
        || NetUtil.isValidIpV6Address(host);
  }

  /**
   * Whether a request reaches no keys, or cannot come from a web page. The JSON gateway serves only
   * POST requests and WebSockets, and browsers send {@code Origin} with both.
   */
  private static boolean isHarmless(HttpServerRequest request) {
    String path = String.valueOf(request.path());
    return PROBE.matcher(path).matches()
        || request.headers().contains(CommandHeader.NAME)
        || (GATEWAY.matcher(path).matches() && !request.headers().contains(HttpHeaders.ORIGIN));
  }

  private static String normal(String host) {
    String lower = host.toLowerCase(Locale.ROOT);
    return lower.endsWith(".") ? lower.substring(0, lower.length() - 1) : lower;
  }
}

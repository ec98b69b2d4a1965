package io.holdfast.server.input;

import java.net.URI;
import java.util.regex.Pattern;

/** The rule for URLs that tokens are sent to, or that keys are fetched from. */
public final class SecureUrl {
  private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d{1,3}){3}|\\[::1]");

  private SecureUrl() {}

  /**
   * Returns whether a URL is HTTPS, or HTTP on loopback. Only the text counts, because what a name
   * resolves to may change.
   */
  public static boolean isSecure(URI url) {
    return url.getHost() != null
        && ("https".equalsIgnoreCase(url.getScheme())
            || ("http".equalsIgnoreCase(url.getScheme())
                && LOOPBACK.matcher(url.getHost()).matches()));
  }
}

package io.holdfast.driver.internal.settings;

import io.holdfast.driver.HoldfastException;
import java.util.Locale;
import java.util.Properties;
import java.util.regex.Pattern;

/** Reads where a member is: {@code host:port}, or a client URL as members tell it. */
public final class MemberAddress {
  private static final String SCHEME_END = "://";

  /** What would make more of it than one endpoint; before an @ there may be a password. */
  private static final Pattern FOREIGN = Pattern.compile("[,/?#@]");

  private MemberAddress() {}

  public static HostAndPort of(String endpoint, boolean tls) {
    String text = endpoint.strip();
    int schemeEnd = text.indexOf(SCHEME_END);
    if (schemeEnd >= 0) {
      checkScheme(text.substring(0, schemeEnd).toLowerCase(Locale.ROOT), tls);
      text = text.substring(schemeEnd + SCHEME_END.length());
      text = text.endsWith("/") ? text.substring(0, text.length() - 1) : text;
    }
    if (text.isEmpty() || FOREIGN.matcher(text).find()) {
      throw HoldfastException.invalidArgument(
          "an endpoint must be host:port, or a member's client URL such as http://10.0.0.1:2379");
    }
    return ConnectionUrl.parse(ConnectionUrl.SCHEME + text, new Properties()).endpoints().get(0);
  }

  private static void checkScheme(String scheme, boolean tls) {
    if (!scheme.equals("http") && !scheme.equals("https")) {
      throw HoldfastException.invalidArgument(
          "unsupported endpoint scheme " + scheme + SCHEME_END + "; use http:// or https://");
    }
    if (scheme.equals("https") != tls) {
      throw HoldfastException.invalidArgument(
          tls
              ? "an http:// endpoint is plaintext, but this connection uses TLS"
              : "an https:// endpoint requires TLS, but this connection is plaintext; set"
                  + " tls=verify-full");
    }
  }
}

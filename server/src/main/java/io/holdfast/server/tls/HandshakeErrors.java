package io.holdfast.server.tls;

import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Describes a failed handshake in the JDK's words, whichever provider reported it. */
public final class HandshakeErrors {
  static final String NO_CERTIFICATE = "Empty client certificate chain";

  private static final String ALERT = "Received fatal alert: ";
  private static final Pattern BORING_SSL =
      Pattern.compile("error:\\w+:[^:]*:OPENSSL_internal:((?:SSLV3|TLSV1)_(?:ALERT_)?)?(\\w+)");

  private HandshakeErrors() {}

  /** The message of this exception; its causes are not looked at. */
  public static String describe(Throwable failure) {
    String message =
        Objects.requireNonNullElse(failure.getMessage(), failure.getClass().getSimpleName());
    Matcher error = BORING_SSL.matcher(message);
    if (!error.find()) {
      return message;
    }
    String code = error.group(2).toLowerCase(Locale.ROOT);
    if (error.group(1) != null) {
      return ALERT + code;
    }
    return switch (code) {
      case "peer_did_not_return_a_certificate" -> NO_CERTIFICATE;
      case "no_shared_cipher" -> "no cipher suites in common";
      case "handshake_failure_on_client_hello" -> ALERT + "handshake_failure";
      default -> code.replace('_', ' ');
    };
  }
}

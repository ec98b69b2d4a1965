package io.holdfast.server.tls;

import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Describes a failed handshake in the JDK's words, whichever provider reported it. */
public final class HandshakeErrors {
  private static final String ALERT = "Received fatal alert: ";
  private static final String NO_CERTIFICATE = "Empty client certificate chain";
  private static final String NO_AGREEMENT = ALERT + "handshake_failure";
  private static final String NO_CIPHER_SUITE = "no cipher suites in common";
  private static final Pattern BORING_SSL =
      Pattern.compile("error:\\w+:[^:]*:OPENSSL_internal:((?:SSLV3|TLSV1)_(?:ALERT_)?)?(\\w+)");

  private HandshakeErrors() {}

  /** The message of this exception; its causes are not looked at. */
  public static String describe(Throwable failure) {
    String message =
        Objects.requireNonNullElse(failure.getMessage(), failure.getClass().getSimpleName());
    Matcher error = BORING_SSL.matcher(message);
    if (!error.find()) {
      return message.startsWith("Unable to find key material") ? NO_CIPHER_SUITE : message;
    }
    String code = error.group(2).toLowerCase(Locale.ROOT);
    if (error.group(1) != null) {
      return ALERT + code;
    }
    return switch (code) {
      case "peer_did_not_return_a_certificate" -> NO_CERTIFICATE;
      case "no_shared_cipher" -> NO_CIPHER_SUITE;
      case "handshake_failure_on_client_hello" -> NO_AGREEMENT;
      // OpenSSL sends its alert unencrypted.
      case "bad_packet_length" -> "bad packet length; it may not trust this member's certificate";
      default -> code.replace('_', ' ');
    };
  }

  /**
   * Whether a key that BoringSSL does not accept may be the cause. With such a key, the other side
   * presents no certificate or sends an alert, depending on its TLS library.
   */
  static boolean mayBeUnsupportedKey(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (List.of(NO_CERTIFICATE, NO_AGREEMENT, ALERT + "internal_error").contains(describe(cause))
          || (cause instanceof CertPathValidatorException invalid
              && invalid.getReason() == BasicReason.ALGORITHM_CONSTRAINED)) {
        return true;
      }
    }
    return false;
  }
}

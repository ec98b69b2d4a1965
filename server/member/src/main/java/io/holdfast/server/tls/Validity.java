package io.holdfast.server.tls;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;

/**
 * How long a file's certificates are good, all of them: the one that a member shows, and those that
 * it was signed with.
 */
record Validity(Path file, Instant begin, Instant end) {
  /** Long enough before the end for whoever has to ask others for a new certificate. */
  static final Duration NOTICE = Duration.ofDays(30);

  static Validity of(Path file, List<X509Certificate> chain) {
    return new Validity(
        file,
        chain.stream().map(X509Certificate::getNotBefore).max(Date::compareTo).get().toInstant(),
        chain.stream().map(X509Certificate::getNotAfter).min(Date::compareTo).get().toInstant());
  }

  /** The one that ends first. */
  Validity orShorter(Validity other) {
    return other.end.isBefore(end) ? other : this;
  }

  /**
   * What somebody has to see to.
   *
   * @param renewal how the certificate is replaced
   */
  Optional<String> warning(Instant now, String renewal) {
    String certificate = "the certificate " + file;
    if (!now.isBefore(end)) {
      return Optional.of(
          certificate + " expired on " + end + ", and clients and peers reject it: " + renewal);
    } else if (now.isBefore(begin)) {
      return Optional.of(
          certificate + " is not valid before " + begin + ": check the system clock");
    } else if (!now.plus(NOTICE).isBefore(end)) {
      long days = Duration.between(now, end).toDays();
      return Optional.of(certificate + " expires on " + end + ", in " + days + " days: " + renewal);
    }
    return Optional.empty();
  }
}

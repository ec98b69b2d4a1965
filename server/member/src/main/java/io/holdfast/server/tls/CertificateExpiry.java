package io.holdfast.server.tls;

import java.time.Instant;
import java.util.List;

/**
 * When one of a member's certificates expires.
 *
 * @param use {@code clients} or {@code peers} for a port's own certificate; otherwise with a
 *     suffix, as in {@code peers outgoing} or {@code clients CA}
 */
public record CertificateExpiry(String use, Instant end) {
  /** An extension that reports the expiry of certificates, added by the code that loads them. */
  @FunctionalInterface
  public interface Source {
    List<CertificateExpiry> get();
  }
}

package io.holdfast.server.tls;

import java.nio.file.Path;

/**
 * A reason for which clients or peers may reject a certificate.
 *
 * @param detail the cause and the remedy, as the rest of a sentence that begins with the file
 */
public record CertificateProblem(Kind kind, Path file, String detail) {
  /** The kinds of problems. */
  public enum Kind {
    EXPIRED,
    NOT_YET_VALID,
    /** The intermediate CA in the file has expired, or is not valid yet. */
    INTERMEDIATE,
    /** The extended key usage excludes what the member uses it for. */
    USAGE,
    /** The certificate is valid for none of the advertised hosts. */
    HOST,
    /** No CA that this member trusts for peers has signed the certificate. */
    PEER_CA,
    /**
     * This member would reject the certificate from a peer, for a reason that has no kind of its
     * own.
     */
    PEER_SETTINGS,
    /**
     * The certificate is from a CA that Holdfast generated, but that CA is not among those that
     * clients trust, as listed in {@code client-port-ca.pem}.
     */
    CLIENT_CA,
    /** The certificate is from a third-party CA that {@code client-port-ca.pem} does not list. */
    UNLISTED_CLIENT_CA
  }

  /** Returns the file, the cause and the remedy. */
  public String text() {
    return file + " " + detail;
  }

  /**
   * Whether this problem may have existed already when {@code other} was found, and so does not
   * count as new. That is the case if both have the same file and kind.
   *
   * <p>It is also the case if this is a {@code PEER_SETTINGS} problem, and {@code other} is a
   * problem of the same file with any kind but {@code HOST}. A file with such a problem is not
   * checked for {@code PEER_SETTINGS}, so that one may have gone unnoticed.
   */
  boolean isCoveredBy(CertificateProblem other) {
    return file.equals(other.file)
        && (kind == other.kind || (kind == Kind.PEER_SETTINGS && other.kind != Kind.HOST));
  }
}

package io.holdfast.server.tls;

/** What certificates of callers are for. */
public enum CallerCertificates {
  /** Nothing: nobody is asked for one. */
  IGNORED,
  /** Whoever calls has to show one that is good. */
  DEMANDED,
  /** Besides, its common name says which user calls. */
  IDENTIFYING
}

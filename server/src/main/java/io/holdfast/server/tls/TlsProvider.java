package io.holdfast.server.tls;

/** Which implementation of TLS a member uses (ADR 74). */
public enum TlsProvider {
  /** BoringSSL where it supports the platform, the keys and the cipher suites; else the JDK. */
  BORINGSSL,
  /** The default, because it accepts more kinds of keys. No native library is loaded. */
  JDK
}

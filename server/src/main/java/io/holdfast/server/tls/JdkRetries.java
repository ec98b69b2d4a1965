package io.holdfast.server.tls;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The addresses whose next handshakes use the JDK. A caller with a key that BoringSSL does not
 * accept cannot present its certificate, so only a second attempt distinguishes it from a caller
 * that has none (ADR 74). Thread-safe.
 */
final class JdkRetries {
  /** Other connections from the same address may come before the caller's second attempt. */
  private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final int ADDRESSES_MAX = 1024;

  private final Map<String, Long> failedAtNanos = new LinkedHashMap<>();
  private final LongSupplier nanoTime;

  JdkRetries(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Notes a failed BoringSSL handshake, if an unsupported key may be the cause. */
  synchronized void failed(String address, Throwable failure) {
    if (HandshakeErrors.mayBeUnsupportedKey(failure)) {
      failedAtNanos.put(address, nanoTime.getAsLong());
      if (failedAtNanos.size() > ADDRESSES_MAX) {
        failedAtNanos.remove(failedAtNanos.keySet().iterator().next());
      }
    }
  }

  /** True for all connections within the window after a failure, and for the first one after it. */
  synchronized boolean take(String address) {
    Long failedAt = failedAtNanos.get(address);
    if (failedAt != null && nanoTime.getAsLong() - failedAt > WINDOW_NANOS) {
      failedAtNanos.remove(address);
    }
    return failedAt != null;
  }
}

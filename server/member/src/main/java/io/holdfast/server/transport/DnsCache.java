package io.holdfast.server.transport;

import java.security.Security;

/**
 * The JVM's DNS cache, whose settings are fixed by the process's first lookup. The first log record
 * causes one, and loading gRPC logs, so this class must depend on nothing else.
 */
public final class DnsCache {
  private DnsCache() {}

  /**
   * Shortens it to a second, unless the user has configured it: by default a peer with a new
   * address is missed for 30 s, and one whose name was absent for 10 s.
   */
  public static void shorten() {
    if (Security.getProperty("networkaddress.cache.ttl") == null
        && System.getProperty("sun.net.inetaddr.ttl") == null) {
      System.setProperty("sun.net.inetaddr.ttl", "1");
    }
    // The JDK's own java.security file has this value. Last, because setting it logs.
    if ("10".equals(Security.getProperty("networkaddress.cache.negative.ttl"))) {
      Security.setProperty("networkaddress.cache.negative.ttl", "1");
    }
  }
}

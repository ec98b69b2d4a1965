package io.holdfast.driver.internal.settings;

/**
 * Where a member listens for clients.
 *
 * @param host a name or an address, without brackets
 * @param port from 1 to 65535
 */
public record HostAndPort(String host, int port) {
  // Linking a record's generated equals and hashCode would add 15 ms to the first connection.

  @Override
  public boolean equals(Object other) {
    return other instanceof HostAndPort that && host.equals(that.host) && port == that.port;
  }

  @Override
  public int hashCode() {
    return 31 * host.hashCode() + port;
  }

  @Override
  public String toString() {
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
  }
}

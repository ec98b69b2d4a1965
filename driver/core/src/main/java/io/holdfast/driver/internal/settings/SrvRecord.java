package io.holdfast.driver.internal.settings;

/**
 * An address as the name service gives it.
 *
 * @param priority those with the lowest number are asked, as long as one of them works
 * @param weight the share of the requests among those of one priority
 */
public record SrvRecord(HostAndPort address, int priority, int weight) {
  /** An address that is as good as any other. */
  public static SrvRecord of(HostAndPort address) {
    return new SrvRecord(address, 0, 1);
  }
}

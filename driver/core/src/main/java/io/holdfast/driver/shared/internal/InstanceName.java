package io.holdfast.driver.shared.internal;

import java.net.InetAddress;
import java.net.UnknownHostException;

/**
 * The name of a running application instance, as it appears in its status report and in the values
 * of its lock, election and service keys.
 */
public final class InstanceName {
  /**
   * The prefix of the field that holds the URL-encoded instance name, in a key's value that
   * consists of space-separated fields.
   */
  public static final String FIELD = "instance=";

  private InstanceName() {}

  /** Returns the default name: the process ID and the host name. */
  public static String ofProcess() {
    String host;
    try {
      host = InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException unresolved) {
      host = System.getenv().getOrDefault("HOSTNAME", "localhost");
    }
    return ProcessHandle.current().pid() + "@" + host;
  }

  /**
   * Returns {@code instance=} followed by the URL-encoded name of an application instance. This
   * text goes into the value of a key, such as a lock's, to show which instance owns it.
   */
  public static String field(String name) {
    return FIELD + CoordinationKeys.escape(name);
  }
}

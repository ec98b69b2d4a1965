package io.holdfast.server.cli.certificate;

import com.google.common.net.InetAddresses;
import com.google.common.net.InternetDomainName;
import io.holdfast.server.input.MemberUrl;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A member for which {@code holdfast init} writes a folder. */
public record PlannedMember(String name, String host, int clientPort) {
  /** The number of consecutive ports that a member uses: for clients, peers and metrics. */
  private static final int PORTS = 3;

  private static final int DEFAULT_PORT = 2379;
  private static final int PORT_MAX = 65_536 - PORTS;
  private static final Pattern NAME = Pattern.compile("(?i)(?!(?:ca|admin)$)\\w[\\w.-]{0,63}");
  private static final Pattern ARGUMENT =
      Pattern.compile("(?:([^=]*)=)?(?:(\\w[\\w.-]*)|\\[([\\p{XDigit}:.]+)])(?::(\\d{1,5}))?");

  /** Parses {@code [NAME=]HOST[:PORT]}, or throws IllegalArgumentException with the remedy. */
  public static PlannedMember parse(String text) {
    Matcher parts = ARGUMENT.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException("expected [NAME=]HOST[:PORT], such as m1=10.0.0.1");
    }
    String host = parts.group(2) == null ? parts.group(3) : parts.group(2);
    boolean valid =
        InetAddresses.isInetAddress(host)
            ? !InetAddresses.forString(host).isAnyLocalAddress()
            : InternetDomainName.isValid(host);
    if (!valid) {
      throw new IllegalArgumentException("use a host name or address that clients can reach");
    }
    String name = parts.group(1) == null ? host : parts.group(1);
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "write NAME=HOST, with a name of up to 64 letters, digits, dots and dashes other than"
              + " ca and admin");
    }
    int port = parts.group(4) == null ? DEFAULT_PORT : Integer.parseInt(parts.group(4));
    if (port < 1 || port > PORT_MAX) {
      throw new IllegalArgumentException("the port must be from 1 to " + PORT_MAX);
    }
    return new PlannedMember(name, host, port);
  }

  /**
   * Whether two members share a name or ports. Case is ignored, because names become folders, and
   * some file systems ignore case.
   */
  public boolean collidesWith(PlannedMember other) {
    return name.equalsIgnoreCase(other.name)
        || (host.equalsIgnoreCase(other.host) && Math.abs(clientPort - other.clientPort) < PORTS);
  }

  public MemberUrl clientUrl() {
    return new MemberUrl("https", host, clientPort);
  }

  public MemberUrl peerUrl() {
    return new MemberUrl("https", host, clientPort + 1);
  }

  public MemberUrl metricsUrl() {
    return new MemberUrl("http", isLoopback() ? host : "127.0.0.1", clientPort + 2);
  }

  /**
   * Returns the URL to listen on: the wildcard address, except for loopback. Behind NAT, a host
   * cannot bind its advertised address.
   */
  public MemberUrl listening(MemberUrl advertised) {
    return isLoopback()
        ? advertised
        : new MemberUrl("https", host.contains(":") ? "::" : "0.0.0.0", advertised.port());
  }

  boolean isLoopback() {
    return host.equalsIgnoreCase("localhost")
        || (InetAddresses.isInetAddress(host) && InetAddresses.forString(host).isLoopbackAddress());
  }
}

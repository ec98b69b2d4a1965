package io.holdfast.server.cli.access;

import io.holdfast.server.input.CommaList;
import io.holdfast.server.input.MemberUrl;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a member serves clients.
 *
 * @param security whether it is said to speak TLS
 * @param host a name or an address, without brackets; for a Unix socket its path
 * @param port 0 for a Unix socket
 */
public record Endpoint(Security security, String host, int port) {
  private static final int DEFAULT_PORT = 2379;
  private static final int PORT_MAX = 65_535;

  private static final Pattern TCP =
      Pattern.compile(
          "(?:(https?)://)?(?:\\[([0-9A-Fa-f:.%\\w]+)]|([\\w.-]+))(?::(\\d{1,5}))?/?",
          Pattern.CASE_INSENSITIVE);
  private static final Pattern UNIX =
      Pattern.compile("(unixs?):(?://)?(.+)", Pattern.CASE_INSENSITIVE);

  /** What an endpoint says of its protection. */
  enum Security {
    PLAIN,
    TLS,
    /** Nothing: TLS when a certificate is given along with it, as etcdctl has it. */
    UNSAID
  }

  /**
   * The endpoints of a list with commas, each once.
   *
   * @throws CommandFailure when one is none
   */
  static List<Endpoint> list(OptionValues.Value given) {
    Set<Endpoint> endpoints = new LinkedHashSet<>();
    for (String part : CommaList.of(given.text())) {
      endpoints.add(parse(given.name(), part));
    }
    if (endpoints.isEmpty()) {
      throw CommandFailure.usage(
          given.name() + " contains no endpoint", "Specify host:port, or a comma-separated list.");
    }
    return List.copyOf(endpoints);
  }

  private static Endpoint parse(String name, String text) {
    Matcher unix = UNIX.matcher(text);
    if (unix.matches()) {
      boolean secure = unix.group(1).equalsIgnoreCase("unixs");
      return new Endpoint(secure ? Security.TLS : Security.UNSAID, unix.group(2), 0);
    }
    Matcher tcp = TCP.matcher(text);
    int port = DEFAULT_PORT;
    if (tcp.matches() && tcp.group(4) != null) {
      port = Integer.parseInt(tcp.group(4));
    }
    if (!tcp.matches() || port < 1 || port > PORT_MAX) {
      // Somebody may have written a password in front of the host.
      String shown = text.contains("@") ? "an endpoint with an @" : "\"" + text + "\"";
      throw CommandFailure.usage(
          name + ": " + shown + " is not a valid endpoint",
          "Specify host:port or https://host:port, or a comma-separated list. Pass the"
              + " user with --user.");
    }
    return new Endpoint(
        security(tcp.group(1)), tcp.group(2) == null ? tcp.group(3) : tcp.group(2), port);
  }

  private static Security security(String scheme) {
    if (scheme == null) {
      return Security.UNSAID;
    }
    return scheme.toLowerCase(Locale.ROOT).equals("https") ? Security.TLS : Security.PLAIN;
  }

  /** Its address, whatever is spoken there. */
  MemberUrl url() {
    return new MemberUrl("http", host, port);
  }

  boolean isUnixSocket() {
    return port == 0;
  }

  // Linking a record's generated equals and hashCode would add 15 ms to every command.

  @Override
  public boolean equals(Object other) {
    return other instanceof Endpoint that
        && security == that.security
        && host.equals(that.host)
        && port == that.port;
  }

  @Override
  public int hashCode() {
    return 31 * host.hashCode() + port;
  }

  @Override
  public String toString() {
    if (isUnixSocket()) {
      return "unix:" + host;
    }
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
  }
}

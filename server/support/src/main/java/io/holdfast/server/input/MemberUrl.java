package io.holdfast.server.input;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An address of a member: scheme, host and port, nothing else; or a Unix socket. The host may be
 * any name that a resolver takes: {@link URI} knows no host with an underscore, as Compose makes
 * them, and none whose last label begins with a digit.
 *
 * @param host a name or an address; an IPv6 one without its brackets; the path of a Unix socket
 * @param port 0 to 65535; 0 lets the system choose, for listening only; -1 with a Unix socket
 */
public record MemberUrl(String scheme, String host, int port) {
  private static final int PORT_MAX = 65_535;
  private static final Set<String> SOCKETS = Set.of("unix", "unixs");
  private static final Set<String> SECURE = Set.of("https", "unixs");
  private static final Pattern HOST_AND_PORT =
      Pattern.compile("(?:\\[([^\\[\\]]+)]|([^\\[\\]:@%\\s]+)):(\\d{1,5})");

  /** What the system has room for, without the zero at the end. */
  private static final int SOCKET_PATH_BYTES_MAX = 107;

  /** The URLs of a list separated by commas, without repetitions, in the order given. */
  public static List<MemberUrl> list(String commaSeparated) {
    return CommaList.of(commaSeparated).stream().map(MemberUrl::parse).distinct().toList();
  }

  /**
   * @throws IllegalArgumentException with what is wrong and how to write it instead
   */
  public static MemberUrl parse(String text) {
    URI uri;
    try {
      uri = new URI(text);
    } catch (URISyntaxException notUri) {
      throw new IllegalArgumentException(
          "invalid URL; expected for example http://127.0.0.1:2379", notUri);
    }
    String scheme = uri.getScheme() == null ? "" : uri.getScheme().toLowerCase(Locale.ROOT);
    if (SOCKETS.contains(scheme)) {
      return new MemberUrl(scheme, socketPath(uri), -1);
    }
    if (!scheme.equals("http") && !scheme.equals("https")) {
      throw new IllegalArgumentException(
          "the URL has no scheme; expected for example http://127.0.0.1:2379");
    }
    String authority = uri.getRawAuthority() == null ? "" : uri.getRawAuthority();
    boolean more =
        authority.indexOf('@') >= 0
            || uri.getRawQuery() != null
            || uri.getRawFragment() != null
            || !(uri.getRawPath().isEmpty() || uri.getRawPath().equals("/"));
    if (more) {
      throw new IllegalArgumentException(
          "a member URL must not have a path, user or query; use only scheme, host and port");
    }
    Matcher parts = HOST_AND_PORT.matcher(authority);
    if (!parts.matches() || Integer.parseInt(parts.group(3)) > PORT_MAX) {
      throw new IllegalArgumentException(
          "the URL needs a host and a port, for example http://127.0.0.1:2379");
    }
    return new MemberUrl(
        scheme,
        parts.group(1) == null ? parts.group(2) : parts.group(1),
        Integer.parseInt(parts.group(3)));
  }

  /** As etcd does: {@code unix://a/b} means the relative path {@code a/b}. */
  private static String socketPath(URI uri) {
    String first = uri.getAuthority() == null ? "" : uri.getAuthority();
    String path = uri.getPath() == null ? first : first + uri.getPath();
    if (path.isEmpty() || path.endsWith("/") || uri.getQuery() != null) {
      throw new IllegalArgumentException(
          "the socket path is missing; expected for example unix:///run/store.sock");
    }
    if (path.getBytes(StandardCharsets.UTF_8).length > SOCKET_PATH_BYTES_MAX) {
      throw new IllegalArgumentException(
          "the path of a unix socket must not exceed " + SOCKET_PATH_BYTES_MAX + " bytes");
    }
    return path;
  }

  /** Whether it means every address of the machine. */
  public boolean isWildcard() {
    return host.equals("0.0.0.0") || host.equals("::");
  }

  /** Whether it names a socket in the file system instead of an address of the network. */
  public boolean isUnixSocket() {
    return SOCKETS.contains(scheme);
  }

  /** Whether what is said there is protected by TLS. */
  public boolean isSecure() {
    return SECURE.contains(scheme);
  }

  /** Whether both name one address, the one with TLS and the other without. */
  public boolean isTwinOf(MemberUrl other) {
    return isSecure() != other.isSecure()
        && isUnixSocket() == other.isUnixSocket()
        && port != 0
        && hostAndPort().equals(other.hostAndPort());
  }

  /** {@code host:port}, with brackets around an IPv6 address; the path of a Unix socket. */
  public String hostAndPort() {
    if (isUnixSocket()) {
      return host;
    }
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
  }

  /** As it is written in flags and told to clients. */
  @Override
  public String toString() {
    return scheme + "://" + hostAndPort();
  }
}

package io.holdfast.server.app;

import io.holdfast.server.app.flag.Flag;
import io.holdfast.server.app.flag.Flags;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.disk.SocketFile;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.input.MemberUrl;
import io.holdfast.server.member.opening.Resources;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Tries every address the member is to listen on before anything is written to disk, so that a port
 * in use is found while a start can still be taken back without a trace.
 */
final class Ports {
  private Ports() {}

  /**
   * @throws StartupException naming the first address that cannot be listened on
   */
  static void check(ServerOptions options) {
    Map<Flag, List<MemberUrl>> urls = new LinkedHashMap<>();
    urls.put(Flags.LISTEN_CLIENT_URLS, options.listenClientUrls());
    urls.put(Flags.LISTEN_CLIENT_HTTP_URLS, options.listenClientHttpUrls());
    urls.put(Flags.LISTEN_PEER_URLS, options.listenPeerUrls());
    urls.put(Flags.LISTEN_METRICS_URLS, options.listenMetricsUrls());
    Map<SocketAddress, Flag> taken = new HashMap<>();
    urls.forEach((flag, ofFlag) -> check(flag, ofFlag, taken));
    if (options.initialCluster().size() == 1) {
      // Without peers, a member does not open that port.
      urls.remove(Flags.LISTEN_PEER_URLS);
    }
    // All at once: a wildcard address conflicts with the specific ones on its port.
    try (Resources bound = new Resources()) {
      urls.forEach(
          (flag, ofFlag) -> Listeners.perAddress(ofFlag).forEach(url -> bind(flag, url, bound)));
    }
  }

  private static void check(Flag flag, List<MemberUrl> urls, Map<SocketAddress, Flag> taken) {
    for (MemberUrl url : Listeners.perAddress(urls)) {
      SocketAddress address = address(flag, url);
      Flag other = url.port() == 0 ? null : taken.putIfAbsent(address, flag);
      if (other != null) {
        throw new StartupException(
            "--" + flag.name() + "=" + url + ": --" + other.name() + " has the same address");
      }
      try (Resources bound = new Resources()) {
        bind(flag, url, bound);
      }
    }
  }

  private static void bind(Flag flag, MemberUrl url, Resources bound) {
    SocketAddress address = address(flag, url);
    try {
      if (address instanceof UnixDomainSocketAddress file) {
        SocketFile.check(file);
      } else {
        ServerSocket socket = bound.opened(new ServerSocket());
        socket.setReuseAddress(true);
        socket.bind(address);
      }
    } catch (IOException refused) {
      throw new StartupException(
          "cannot listen on "
              + url
              + ": "
              + refused.getMessage()
              + "; stop the process that uses the address or change --"
              + flag.name(),
          refused);
    }
  }

  /** The addresses of a flag's URLs, for those who listen. */
  static List<SocketAddress> addresses(Flag flag, List<MemberUrl> urls) {
    return urls.stream().map(url -> address(flag, url)).toList();
  }

  private static SocketAddress address(Flag flag, MemberUrl url) {
    if (url.isUnixSocket()) {
      return UnixDomainSocketAddress.of(url.host());
    }
    try {
      return new InetSocketAddress(InetAddress.getByName(url.host()), url.port());
    } catch (UnknownHostException unknown) {
      throw new StartupException(
          "--" + flag.name() + "=" + url + ": cannot resolve host " + url.host(), unknown);
    }
  }
}

package io.holdfast.server.app;

import io.holdfast.server.admission.Door;
import io.holdfast.server.app.flag.Flag;
import io.holdfast.server.app.flag.Flags;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.disk.SocketFile;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.grpc.listener.ClientListener;
import io.holdfast.server.grpc.listener.ListenerOptions;
import io.holdfast.server.grpc.listener.Protection;
import io.holdfast.server.input.MemberUrl;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The listeners of some flags' URLs, which are opened and closed together. */
final class Listeners implements AutoCloseable {
  private static final long NEVER_SECONDS = Duration.ofDays(10_000).toSeconds();

  private final ServerOptions options;
  private final TlsSetup tls;
  private final List<ClientListener> listeners = new ArrayList<>();

  Listeners(ServerOptions options, TlsSetup tls) {
    this.options = options;
    this.tls = tls;
  }

  /**
   * Listens on all URLs of a flag.
   *
   * @param httpServer the name of the HTTP server that is found there; empty for none
   * @throws StartupException when an address cannot be listened on; close what is open then
   */
  void open(
      Flag flag,
      List<MemberUrl> urls,
      Optional<String> httpServer,
      Function<ListenerOptions, ClientListener> start) {
    for (List<MemberUrl> ofAKind : byKind(urls)) {
      boolean plaintextToo = hasTwin(ofAKind.get(0), urls);
      open(flag, optionsOf(flag, ofAKind, httpServer, plaintextToo), start);
    }
  }

  /**
   * What one listener can serve: in the network or by Unix sockets, with TLS, without, or as each
   * client chooses.
   */
  private static Collection<List<MemberUrl>> byKind(List<MemberUrl> urls) {
    return perAddress(urls).stream()
        .collect(
            Collectors.groupingBy(
                url -> List.of(url.isUnixSocket(), url.isSecure(), hasTwin(url, urls)),
                LinkedHashMap::new,
                Collectors.toList()))
        .values();
  }

  /** Each address once: the URL with TLS stands for its twin without. */
  static List<MemberUrl> perAddress(List<MemberUrl> urls) {
    return urls.stream().filter(url -> url.isSecure() || !hasTwin(url, urls)).toList();
  }

  private static boolean hasTwin(MemberUrl url, List<MemberUrl> urls) {
    return urls.stream().anyMatch(url::isTwinOf);
  }

  private void open(
      Flag flag, ListenerOptions these, Function<ListenerOptions, ClientListener> start) {
    try {
      for (UnixDomainSocketAddress socket : sockets(these)) {
        SocketFile.removeStale(socket);
      }
      listeners.add(start.apply(these));
      for (UnixDomainSocketAddress socket : sockets(these)) {
        SocketFile.restrict(socket);
      }
    } catch (StartupException refused) {
      throw new StartupException(refused.getMessage() + " for --" + flag.name(), refused);
    } catch (IOException refused) {
      throw new StartupException(
          "cannot listen on "
              + these.addresses()
              + ": "
              + refused.getMessage()
              + "; choose another file for the unix socket of --"
              + flag.name(),
          refused);
    }
  }

  private static List<UnixDomainSocketAddress> sockets(ListenerOptions options) {
    return options.addresses().stream()
        .filter(UnixDomainSocketAddress.class::isInstance)
        .map(UnixDomainSocketAddress.class::cast)
        .toList();
  }

  private ListenerOptions optionsOf(
      Flag flag, List<MemberUrl> urls, Optional<String> httpServer, boolean plaintextToo) {
    ServerOptions.Limits limits = options.limits();
    boolean metrics = flag.equals(Flags.LISTEN_METRICS_URLS);
    return new ListenerOptions(
        Ports.addresses(flag, urls),
        new ListenerOptions.Limits(
            limits.maxRequestBytes(),
            (int) Math.min(Integer.MAX_VALUE, limits.maxConcurrentStreams()),
            ListenerOptions.Limits.DEFAULT.openingTimeoutMillis(),
            metrics
                ? TimeUnit.SECONDS.toMillis(MetricsPort.IDLE_SECONDS)
                : ListenerOptions.Limits.DEFAULT.httpIdleTimeoutMillis()),
        new ListenerOptions.KeepAlive(
            limits.keepaliveMinTime().toSeconds(),
            secondsOrNever(limits.keepaliveInterval()),
            secondsOrNever(limits.keepaliveTimeout())),
        httpServer,
        urls.get(0).isSecure()
            ? tls.clients().map(material -> new Protection(material, plaintextToo))
            : Optional.empty(),
        metrics ? Door.METRICS : Door.CLIENTS);
  }

  /** Zero switches pings off. */
  private static long secondsOrNever(Duration duration) {
    return duration.isZero() ? NEVER_SECONDS : Math.max(1, duration.toSeconds());
  }

  /** Where this really listens, as {@code host:port} or URL, with commas between. */
  String addresses() {
    return listeners.stream()
        .flatMap(listener -> listener.addresses().stream())
        .map(Listeners::text)
        .collect(Collectors.joining(", "));
  }

  private static String text(SocketAddress address) {
    return address instanceof InetSocketAddress network
        ? network.getAddress().getHostAddress() + ":" + network.getPort()
        : "unix://" + address;
  }

  /** Stops listening, and sends the clients elsewhere with their new calls. */
  void depart() {
    listeners.forEach(ClientListener::depart);
  }

  /** Returns when the clients have gone, or after that time. */
  void awaitGone(long millisMax) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millisMax);
    for (ClientListener listener : listeners) {
      listener.awaitGone(TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime()));
    }
  }

  @Override
  public void close() {
    depart();
    listeners.forEach(ClientListener::close);
  }
}

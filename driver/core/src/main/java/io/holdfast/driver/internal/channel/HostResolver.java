package io.holdfast.driver.internal.channel;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.ProxyDetector;
import io.grpc.StatusOr;
import io.holdfast.driver.internal.settings.HostAndPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Finds the addresses of one member's host, whatever the system accepts as a name. The transport's
 * own way refuses names that cannot stand in a URI, such as {@code my_host}, and logs a stack trace
 * for each that is unknown.
 */
public final class HostResolver extends NameResolver {
  /** Asks the system for the addresses of a host. */
  public interface Lookup {
    InetAddress[] find(String host) throws UnknownHostException;
  }

  private final HostAndPort endpoint;
  private final Lookup lookup;
  private final ProxyDetector proxies;
  private final Executor executor;
  private Listener2 listener;

  private HostResolver(
      HostAndPort endpoint, Lookup lookup, ProxyDetector proxies, Executor executor) {
    this.endpoint = endpoint;
    this.lookup = lookup;
    this.proxies = proxies;
    this.executor = executor;
  }

  /** What a channel to this member makes its resolver with. */
  static Factory factory(HostAndPort endpoint, Lookup lookup, Executor executor) {
    return new Factory() {
      @Override
      public NameResolver newNameResolver(URI target, Args args) {
        return new HostResolver(endpoint, lookup, args.getProxyDetector(), executor);
      }

      @Override
      public String getDefaultScheme() {
        return "member";
      }
    };
  }

  /** Also the name that the server's certificate is checked for, which is cut out as of a URI. */
  @Override
  public String getServiceAuthority() {
    return isUriHost() ? endpoint.toString() : endpoint.host();
  }

  private boolean isUriHost() {
    return URI.create("//" + endpoint).getHost() != null;
  }

  @Override
  public void start(Listener2 wanted) {
    listener = wanted;
    resolve();
  }

  @Override
  public void refresh() {
    resolve();
  }

  private void resolve() {
    executor.execute(
        () ->
            listener.onResult(
                ResolutionResult.newBuilder()
                    .setAddressesOrError(StatusOr.fromValue(addresses()))
                    .build()));
  }

  private List<EquivalentAddressGroup> addresses() {
    InetSocketAddress unresolved =
        InetSocketAddress.createUnresolved(endpoint.host(), endpoint.port());
    try {
      // Proxies are chosen, and asked, by URI.
      SocketAddress proxied = isUriHost() ? proxies.proxyFor(unresolved) : null;
      if (proxied != null) {
        return List.of(new EquivalentAddressGroup(proxied));
      }
      return Arrays.stream(lookup.find(endpoint.host()))
          .map(address -> new InetSocketAddress(address, endpoint.port()))
          .map(EquivalentAddressGroup::new)
          .toList();
    } catch (IOException unknown) {
      // The socket factory says so when it is asked to connect there.
      return List.of(new EquivalentAddressGroup(unresolved));
    }
  }

  @Override
  public void shutdown() {
    // Nothing is kept; an answer that comes later is ignored by the channel.
  }
}

package io.holdfast.server.input;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Opens channels to members by every name that the system resolves. gRPC's own resolver refuses
 * those that {@link URI} takes for no host, such as {@code etcd_1} and {@code etcd.svc.1a}.
 */
public final class MemberNames {
  private static final String SCHEME = "member";

  static {
    NameResolverRegistry.getDefaultRegistry().register(new Provider());
  }

  private MemberNames() {}

  /** Whether a host's name resolves, but no longer to this address. Blocks. */
  public static boolean hasMoved(String host, InetAddress from) {
    try {
      return !Arrays.asList(InetAddress.getAllByName(host)).contains(from);
    } catch (UnknownHostException unknown) {
      // A DNS outage is no reason to give a connection up.
      return false;
    }
  }

  /** The beginning of a channel to where a URL points; its protection is still to be chosen. */
  public static NettyChannelBuilder channelTo(MemberUrl url) {
    return NettyChannelBuilder.forTarget(SCHEME + ":///" + url.hostAndPort());
  }

  /** Begins a channel to a peer URL, which may name a Unix socket, on the caller's NIO threads. */
  public static NettyChannelBuilder channelTo(MemberUrl url, EventLoopGroup eventLoops) {
    if (!url.isUnixSocket()) {
      return channelTo(url).eventLoopGroup(eventLoops).channelType(NioSocketChannel.class);
    }
    return NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(url.host()))
        .overrideAuthority("localhost")
        // Removes gRPC's TCP option, about which Netty would warn at each connection.
        .withOption(ChannelOption.SO_KEEPALIVE, null)
        .eventLoopGroup(eventLoops)
        .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class);
  }

  private static final class Provider extends NameResolverProvider {
    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args args) {
      return SCHEME.equals(target.getScheme())
          ? new Resolver(MemberUrl.parse("http:/" + target.getPath()), args.getOffloadExecutor())
          : null;
    }

    @Override
    public String getDefaultScheme() {
      return SCHEME;
    }

    @Override
    protected boolean isAvailable() {
      return true;
    }

    /** Below gRPC's own, which so stays the one for targets without a scheme. */
    @Override
    protected int priority() {
      return 1;
    }
  }

  private static final class Resolver extends NameResolver {
    private final MemberUrl url;
    private final Executor executor;
    private Listener2 listener;

    Resolver(MemberUrl url, Executor executor) {
      this.url = url;
      this.executor = executor;
    }

    /** TLS finds the host in here, and takes all for its name where {@link URI} knows no host. */
    @Override
    public String getServiceAuthority() {
      boolean plain = URI.create("//" + url.hostAndPort()).getHost() != null;
      return plain ? url.hostAndPort() : url.host();
    }

    @Override
    public void start(Listener2 told) {
      listener = told;
      refresh();
    }

    @Override
    public void refresh() {
      executor.execute(() -> listener.onResult(resolved()));
    }

    private ResolutionResult resolved() {
      StatusOr<List<EquivalentAddressGroup>> addresses;
      try {
        addresses =
            StatusOr.fromValue(
                Arrays.stream(InetAddress.getAllByName(url.host()))
                    .map(address -> new InetSocketAddress(address, url.port()))
                    .map(EquivalentAddressGroup::new)
                    .toList());
      } catch (UnknownHostException unknown) {
        addresses =
            StatusOr.fromStatus(
                Status.UNAVAILABLE
                    .withDescription("unknown host " + url.host())
                    .withCause(unknown));
      }
      return ResolutionResult.newBuilder().setAddressesOrError(addresses).build();
    }

    @Override
    public void shutdown() {
      // Nothing is open; an answer that comes later is not listened to.
    }
  }
}

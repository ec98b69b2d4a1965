package io.holdfast.server.grpc;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.server.app.FrameworkHttp;
import io.holdfast.server.audit.AuditTrail;
import io.holdfast.server.grpc.listener.ClientListener;
import io.holdfast.server.grpc.listener.ListenerOptions;
import io.holdfast.server.member.Member;
import io.holdfast.server.member.config.AuthOptions;
import io.holdfast.server.member.config.MachineEnvironment;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.rest.RestApi;
import io.holdfast.server.rest.http.ServedMember;
import io.holdfast.server.transport.PeerSecurity;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.ext.web.Router;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * A real member with a real client port. In a {@code @QuarkusTest} its HTTP server is that of
 * Quarkus. Elsewhere it is plain Vert.x, which serves the JSON gateway but not the REST API.
 */
public final class LiveMember implements AutoCloseable {
  private static final int REQUEST_BYTES_MAX = 3 * 512 * 1024;
  private static final AuthOptions CHEAP_PASSWORDS =
      new AuthOptions(300, AuthOptions.BCRYPT_COST_MIN, Optional.empty());
  private static final AtomicInteger NAMES = new AtomicInteger();

  private final Member member;
  private final ClientApi api;
  private final ClientListener listener;
  private final ServedMember served;
  private final AutoCloseable http;
  private final ManagedChannel channel;

  private LiveMember(
      Path directory,
      int requestBytesMax,
      AuthOptions auth,
      UnaryOperator<ListenerOptions> listenerOptions)
      throws Exception {
    this(directory, requestBytesMax, auth, listenerOptions, UnaryOperator.identity());
  }

  private LiveMember(
      Path directory,
      int requestBytesMax,
      AuthOptions auth,
      UnaryOperator<ListenerOptions> listenerOptions,
      UnaryOperator<MemberConfig.Builder> more)
      throws Exception {
    this(
        directory,
        requestBytesMax,
        auth,
        listenerOptions,
        more,
        new MachineEnvironment(PeerSecurity.plaintext()));
  }

  private LiveMember(
      Path directory,
      int requestBytesMax,
      AuthOptions auth,
      UnaryOperator<ListenerOptions> listenerOptions,
      UnaryOperator<MemberConfig.Builder> more,
      MachineEnvironment environment)
      throws Exception {
    member =
        Member.start(
            more.apply(
                    MemberConfig.builder("default", directory)
                        .maxRequestBytes(requestBytesMax)
                        .heartbeatIntervalMillis(20)
                        .electionTimeoutMillis(200)
                        .auth(auth))
                .build(),
            environment);
    member.joined().toCompletableFuture().get(60, TimeUnit.SECONDS);
    ClientApi.UseCases useCases =
        new ClientApi.UseCases(
            member.keyValues(),
            member.leases(),
            member.watches(),
            member.cluster(),
            member.maintenance(),
            member.locks(),
            member.elections(),
            member.auth(),
            member.extensions(),
            member::health);
    api = new ClientApi(useCases, new ClientApi.Options(requestBytesMax, 200, member.memory()));
    served = new ServedMember(api.channel(), useCases, api.memory(), false);
    String name;
    if (FrameworkHttp.isRunning()) {
      name = FrameworkHttp.name();
      http = new FrameworkHttp(served);
    } else {
      name = "/tmp/holdfast-live-member-" + NAMES.incrementAndGet();
      http = plainHttp(name, requestBytesMax);
    }
    listener =
        ClientListener.start(
            listenerOptions.apply(
                ListenerOptions.defaults(
                        List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
                    .withHttpServer(name)),
            api.services(),
            List.of(),
            api::memory);
    channel =
        NettyChannelBuilder.forAddress(address())
            .usePlaintext()
            .maxInboundMessageSize(64 * 1024 * 1024)
            .build();
  }

  private AutoCloseable plainHttp(String name, int requestBytesMax) throws Exception {
    Vertx vertx =
        Vertx.vertx(new VertxOptions().setPreferNativeTransport(true).setEventLoopPoolSize(1));
    RestApi rest = new RestApi(requestBytesMax);
    Router router = Router.router(vertx);
    rest.addTo(router);
    rest.open(served);
    HttpServerOptions httpOptions = new HttpServerOptions();
    RestApi.configure(httpOptions, requestBytesMax);
    vertx
        .createHttpServer(httpOptions)
        .requestHandler(router)
        .listen(SocketAddress.domainSocketAddress(name))
        .toCompletionStage()
        .toCompletableFuture()
        .get(60, TimeUnit.SECONDS);
    return () -> vertx.close().toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  /** What the HTTP server was given. */
  public ServedMember served() {
    return served;
  }

  /** Starts with etcd's limits. */
  public static LiveMember start(Path directory) throws Exception {
    return start(directory, UnaryOperator.identity());
  }

  static LiveMember start(Path directory, int requestBytesMax) throws Exception {
    return new LiveMember(directory, requestBytesMax, CHEAP_PASSWORDS, UnaryOperator.identity());
  }

  /** Starts one whose wall clock a test can put forward. */
  public static LiveMember startAhead(Path directory, AtomicLong millis) throws Exception {
    return startWithClock(directory, () -> System.currentTimeMillis() + millis.get());
  }

  /** Starts one whose wall clock a test sets. */
  public static LiveMember startWithClock(Path directory, LongSupplier millis) throws Exception {
    return new LiveMember(
        directory,
        REQUEST_BYTES_MAX,
        CHEAP_PASSWORDS,
        UnaryOperator.identity(),
        UnaryOperator.identity(),
        new MachineEnvironment(PeerSecurity.plaintext()) {
          @Override
          public long wallMillis() {
            return millis.getAsLong();
          }
        });
  }

  /** Starts one that tells who does what. */
  public static LiveMember start(Path directory, AuditTrail audit) throws Exception {
    return startConfigured(directory, audit, UnaryOperator.identity());
  }

  /** The same with further settings. */
  public static LiveMember startConfigured(
      Path directory, AuditTrail audit, UnaryOperator<MemberConfig.Builder> more) throws Exception {
    return startConfigured(directory, config -> more.apply(config.option(AuditTrail.class, audit)));
  }

  /** Starts with other settings, and without an audit log. */
  public static LiveMember startConfigured(Path directory, UnaryOperator<MemberConfig.Builder> more)
      throws Exception {
    return new LiveMember(
        directory, REQUEST_BYTES_MAX, CHEAP_PASSWORDS, UnaryOperator.identity(), more);
  }

  /** Starts one that knows its users in another way. */
  public static LiveMember start(Path directory, AuthOptions auth) throws Exception {
    return new LiveMember(directory, REQUEST_BYTES_MAX, auth, UnaryOperator.identity());
  }

  /** Starts with etcd's limits, except those of the client port that are changed. */
  public static LiveMember start(Path directory, UnaryOperator<ListenerOptions> listenerOptions)
      throws Exception {
    return new LiveMember(directory, REQUEST_BYTES_MAX, CHEAP_PASSWORDS, listenerOptions);
  }

  /** How many watchers the member has. */
  public long watchers() {
    return member.counters().watches().watchers();
  }

  /** How many streams of watches are open. */
  public long watchStreams() {
    return member.counters().watches().streams();
  }

  public InetSocketAddress address() {
    return (InetSocketAddress) listener.addresses().get(0);
  }

  /** A gRPC connection through the client port. */
  public ManagedChannel channel() {
    return channel;
  }

  /** What it offers, by the names that are in the paths of calls. */
  public List<String> serviceNames() {
    return api.services().stream()
        .map(service -> service.getServiceDescriptor().getName())
        .toList();
  }

  /** What a member does with its clients first when it stops. */
  public void depart() {
    listener.depart();
  }

  /** What a member does with its clients when it stops, once another one leads. */
  public void endLongCalls() throws InterruptedException {
    api.endLongCalls();
  }

  @Override
  public void close() throws Exception {
    channel.shutdownNow();
    listener.close();
    api.close();
    http.close();
    member.close();
  }
}

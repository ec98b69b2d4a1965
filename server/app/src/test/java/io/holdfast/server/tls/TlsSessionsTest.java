package io.holdfast.server.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.pem.Identity;
import io.holdfast.server.pem.KeyFiles;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.cert.CertificateExpiredException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Handshakes and resumed sessions, as callers see them. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class TlsSessionsTest {
  @TempDir Path directory;
  private final AtomicLong now = new AtomicLong();
  private final EventLoopGroup loop = new NioEventLoopGroup(1);
  private final Queue<ChannelHandler[]> next = new ConcurrentLinkedQueue<>();
  private Channel port;
  private TestAuthority authority;
  private TlsOptions options;

  @BeforeEach
  void prepare() throws InterruptedException {
    port =
        new ServerBootstrap()
            .group(loop)
            .channel(NioServerSocketChannel.class)
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channel.pipeline().addLast(next.remove());
                  }
                })
            .bind(InetAddress.getLoopbackAddress(), 0)
            .sync()
            .channel();
    authority = new TestAuthority(directory, "authority");
    options = TlsOptions.ofServer(issue("server", "EC")).identifying(authority.authorityFile());
  }

  @AfterEach
  void stop() {
    loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"RSA", "Ed25519", "P-521"})
  void bothSidesMayHaveAnyKindOfKey(String key) throws Exception {
    TlsMaterial material = load(options);
    issue("server", key);
    now.addAndGet(TimeUnit.SECONDS.toNanos(2));
    assertTrue(
        connect(material, client(issue("ann", key), "TLSv1.3")).handshakeFuture().isSuccess());
  }

  @Test
  void onlyAConfiguredCipherSuiteIsServed() throws Exception {
    String suite = "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384";
    TlsMaterial material = load(withSuites(suite));
    KeyFiles ann = issue("ann", "EC");
    SslContext client = builder(ann, "TLSv1.2").ciphers(List.of(suite)).build();
    SslHandler served = connect(material, client);
    assertEquals(Optional.of("ann"), material.callerName(served.engine().getSession()));
    assertTrue(
        refusal(connect(material, client(ann, "TLSv1.2"))).endsWith("no cipher suites in common"));
  }

  @Test
  void aResumedSessionKeepsItsUserUntilTheCertificateExpires() throws Exception {
    TlsMaterial material = load(options);
    // Loads the classes, so that the certificate below need not last long.
    connect(material, client(issue("first", "EC"), "TLSv1.3"));
    Instant end = Instant.now().plusSeconds(4);
    KeyFiles ann = authority.issue("ann", "ann", "EC", end);
    List<SslContext> clients = List.of(client(ann, "TLSv1.2"), client(ann, "TLSv1.3"));
    for (int attempt = 0; attempt < 2; attempt++) {
      for (SslContext client : clients) {
        SslHandler served = connect(material, client);
        if (Instant.now().plusSeconds(1).isBefore(end)) {
          assertEquals(Optional.of("ann"), material.callerName(served.engine().getSession()));
        }
      }
    }
    while (!Instant.now().isAfter(end)) {
      TimeUnit.MILLISECONDS.sleep(100);
    }
    for (SslContext client : clients) {
      assertInstanceOf(CertificateExpiredException.class, root(connect(material, client)));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void aRevokedCertificateResumesNoSession(String version) throws Exception {
    TlsMaterial material = load(withSuites());
    KeyFiles ann = issue("ann", "EC");
    SslContext client = client(ann, version);
    assertTrue(connect(material, client).handshakeFuture().isSuccess());
    authority.revoke("revoked.crl", ann);
    now.addAndGet(TimeUnit.SECONDS.toNanos(2));
    assertTrue(refusal(connect(material, client)).endsWith("has been revoked"));
  }

  private KeyFiles issue(String name, String key) {
    return authority.issue(name, name, key, Instant.now().plus(Validity.NOTICE.multipliedBy(2)));
  }

  private TlsMaterial load(TlsOptions chosen) {
    return TlsMaterial.load(chosen, List.of("h2"), now::get);
  }

  private TlsOptions withSuites(String... suites) {
    return new TlsOptions(
        options.own(),
        Optional.empty(),
        options.trustedCa(),
        CallerCertificates.IDENTIFYING,
        Optional.of(authority.revoke("revoked.crl")),
        List.of(),
        List.of(),
        false,
        true,
        List.of(suites),
        TlsVersion.TLS_1_2,
        TlsVersion.TLS_1_3,
        1);
  }

  private SslContextBuilder trusting() {
    return SslContextBuilder.forClient()
        .sslProvider(SslProvider.JDK)
        .keyStoreType("JKS")
        .trustManager(authority.authorityFile().toFile());
  }

  private SslContextBuilder builder(KeyFiles files, String version) {
    Identity own = Identity.read(files);
    return trusting().keyManager(own.key(), own.certificates()).protocols(version);
  }

  private SslContext client(KeyFiles files, String version) throws SSLException {
    return builder(files, version).build();
  }

  private static Throwable root(SslHandler served) {
    Throwable root = served.handshakeFuture().cause();
    assertNotNull(root, "the handshake succeeded");
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return root;
  }

  private static String refusal(SslHandler served) {
    return root(served).getMessage();
  }

  /** Exchanges a byte, and returns the server's handler after the connection has ended. */
  private SslHandler connect(TlsMaterial material, SslContext client) throws Exception {
    SslHandler served =
        material.serverHandler(ByteBufAllocator.DEFAULT, port.localAddress(), 60_000);
    Echo echo = new Echo();
    next.add(new ChannelHandler[] {served, echo});
    InetSocketAddress address = (InetSocketAddress) port.localAddress();
    var sockets = ((JdkSslContext) client).context().getSocketFactory();
    try (var socket = (SSLSocket) sockets.createSocket(address.getAddress(), address.getPort())) {
      socket.setSSLParameters(client.newEngine(ByteBufAllocator.DEFAULT).getSSLParameters());
      socket.getOutputStream().write(1);
      assertEquals(
          socket.getInputStream().read() == 1, served.handshakeFuture().await().isSuccess());
    } catch (IOException refused) {
      assertFalse(served.handshakeFuture().await().isSuccess(), refused::toString);
    }
    echo.removed.get();
    // Waits for the removal of the TLS handler, which comes last.
    loop.submit(() -> {}).sync();
    return served;
  }

  private static final class Echo extends ChannelInboundHandlerAdapter {
    private final CompletableFuture<Void> removed = new CompletableFuture<>();

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      context.writeAndFlush(message);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      context.close();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
      removed.complete(null);
    }
  }
}

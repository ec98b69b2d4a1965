package io.holdfast.server.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.apply.MemberRecord;
import io.holdfast.server.apply.Membership;
import io.holdfast.server.disk.RealDisk;
import io.holdfast.server.node.port.ReceivedSnapshot;
import io.holdfast.server.node.port.TransportListener;
import io.holdfast.server.port.FreePort;
import io.holdfast.server.raft.message.ForwardPropose;
import io.holdfast.server.raft.message.InstallSnapshot;
import io.holdfast.server.raft.message.Message;
import io.holdfast.server.snapshot.SnapshotFiles;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two real transports on loopback. The sender reaches the receiver through a proxy. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class DirectConnectionTest {
  private static final String HOST = "127.0.0.1";
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final byte[] PROBE = {};

  @TempDir Path directory;

  private final int[] ports = {0, FreePort.next(), FreePort.next()};
  private final PeerProxy proxy = new PeerProxy(ports[2]);
  private PeerAuthority authority;
  private End sender;
  private End receiver;
  private long sequence;

  DirectConnectionTest() throws IOException {}

  @AfterEach
  void stop() throws IOException {
    if (sender != null) {
      receiver.reading.complete(null);
      sender.transport.close();
      receiver.transport.close();
    }
    proxy.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"plaintext", "TLS"})
  void aStalledReceiverGetsMessagesOfEverySizeInOrderWithoutBlockingTheSender(String security)
      throws Exception {
    start(security);
    awaitDirect();
    receiver.reading = new CompletableFuture<>();
    long first = sequence + 1;
    // Enough small ones to fill the sockets while the caller writes, then all around a TLS record.
    Random contents = new Random(1);
    int count = 1_500;
    for (int i = 0; i < count; i++) {
      send(content(contents, i));
    }
    receiver.reading.complete(null);

    contents = new Random(1);
    for (int i = 0; i < count; ) {
      Arrival next = receiver.arrivals.take();
      if (next.message().sequence() >= first) {
        assertEquals(first + i, next.message().sequence());
        assertArrayEquals(content(contents, i++), next.message().commands().get(0));
        assertTrue(next.direct());
      }
    }
    assertTrue(sender.transport.figures().get(0).sentBytes() > 10_000_000);
    assertTrue(receiver.transport.figures().get(0).receivedBytes() > 10_000_000);
  }

  private static byte[] content(Random random, int number) {
    int size =
        number < 1_400
            ? random.nextInt(16_000)
            : number % 50 == 0 ? 1_500_000 : 16_300 + number % 100;
    byte[] content = new byte[size];
    random.nextBytes(content);
    return content;
  }

  @Test
  void messagesStayOnTheStreamIfOnlyGrpcGetsThrough() throws Exception {
    proxy.refuseDirect();
    start("plaintext");
    await(() -> proxy.greetings().size() >= 2);
    int losses = sender.losses.get();
    for (int i = 0; i < 50; i++) {
      send(PROBE);
      assertFalse(receiver.arrivals.take().direct());
    }
    assertEquals(losses, sender.losses.get());
  }

  @Test
  void aBrokenConnectionIsReportedAndReplaced() throws Exception {
    start("plaintext");
    awaitDirect();
    int losses = sender.losses.get();
    proxy.closeDirect();
    await(() -> sender.losses.get() > losses);
    awaitDirect();
  }

  @Test
  void aConnectionThatDropsEverythingIsReplacedAndAnIdleOneIsKept() throws Exception {
    start("plaintext");
    awaitDirect();
    proxy.stallDirect();
    int losses = sender.losses.get();
    await(() -> sender.losses.get() > losses);
    awaitDirect();
    // The opposite direction does not pass the proxy, and has had no message all this time.
    assertEquals(0, receiver.transport.figures().get(0).disconnections());
  }

  @Test
  void aTicketIsValidOnce() throws Exception {
    start("plaintext");
    awaitDirect();
    await(() -> proxy.greetings().size() >= 2);
    try (Socket again = new Socket(LOOPBACK, ports[2])) {
      again.getOutputStream().write(proxy.greetings().get(0));
      assertEquals(-1, again.getInputStream().read());
    }
  }

  @Test
  void aTicketDoesNotReplaceTheCertificate() throws Exception {
    proxy.refuseDirect();
    start("TLS");
    await(() -> proxy.greetings().size() >= 2);
    try (Socket stranger = new Socket(LOOPBACK, ports[2])) {
      stranger.getOutputStream().write(proxy.greetings().get(0));
      assertEquals('A', stranger.getInputStream().read());
      // With the same name, so that the certificate is presented.
      PeerAuthority others = new PeerAuthority("peers");
      assertFalse(isAccepted(others.member(HOST), stranger));
    }
    try (Socket member = new Socket(LOOPBACK, ports[2])) {
      member.getOutputStream().write(proxy.greetings().get(1));
      assertEquals('A', member.getInputStream().read());
      assertTrue(isAccepted(authority.member(HOST), member));
    }
  }

  private boolean isAccepted(PeerAuthority.Shown own, Socket socket) throws Exception {
    JdkSslContext context =
        (JdkSslContext)
            SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .keyManager(own.pair().getPrivate(), own.own())
                .trustManager(authority.member(HOST).authority())
                .build();
    try (Socket tls = context.context().getSocketFactory().createSocket(socket, HOST, 0, true)) {
      return tls.getInputStream().read() == 0;
    } catch (IOException refused) {
      return false;
    }
  }

  private void start(String security) throws Exception {
    boolean plain = security.equals("plaintext");
    authority = new PeerAuthority("peers");
    PeerSecurity shared =
        plain
            ? PeerSecurity.plaintext()
            : PeerSecurity.tls(new PeerAuthority.Replaceable(authority.member(HOST)));
    String host = (plain ? "http://" : "https://") + HOST + ":";
    Membership both =
        Membership.founding(
            List.of(
                MemberRecord.added(1, List.of(host + ports[1]), false),
                MemberRecord.added(2, List.of(host + proxy.port()), false)));
    receiver = new End(2, shared, both);
    sender = new End(1, shared, both);
  }

  private void send(byte[] content) {
    sender.transport.send(new ForwardPropose(1, 2, 5, 1, ++sequence, List.of(content)));
  }

  private void awaitDirect() throws InterruptedException {
    receiver.arrivals.clear();
    Arrival last = null;
    while (last == null || !last.direct()) {
      send(PROBE);
      last = receiver.arrivals.poll(20, TimeUnit.MILLISECONDS);
    }
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      TimeUnit.MILLISECONDS.sleep(10);
    }
  }

  private record Arrival(ForwardPropose message, boolean direct) {}

  private final class End implements TransportListener {
    private final PeerTransport transport;
    private final BlockingQueue<Arrival> arrivals = new LinkedBlockingQueue<>();
    private final AtomicInteger losses = new AtomicInteger();
    private volatile CompletableFuture<Void> reading = CompletableFuture.completedFuture(null);

    End(int id, PeerSecurity security, Membership both) throws IOException {
      transport =
          new PeerTransport(
              PeerTransportConfig.plaintext(
                      0xc4,
                      id,
                      List.of(new InetSocketAddress(LOOPBACK, ports[id])),
                      both.members().get((long) id).peerUrls(),
                      "3.6.0")
                  .withSecurity(security),
              SnapshotFiles.open(new RealDisk(), directory.resolve("snap" + id), 0xc4));
      transport.follow(both);
      transport.start(this, new Bystander(both));
      transport.listen();
    }

    @Override
    public void receive(Message message) {
      reading.join();
      boolean direct = Thread.currentThread().getName().equals("holdfast-peer-in");
      arrivals.add(new Arrival((ForwardPropose) message, direct));
    }

    @Override
    public CompletionStage<Void> receiveSnapshot(
        InstallSnapshot message, ReceivedSnapshot snapshot) {
      return CompletableFuture.failedStage(new AssertionError("no snapshot was sent"));
    }

    @Override
    public void fail(Throwable cause) {
      throw new AssertionError(cause);
    }

    @Override
    public void unreachable(long peerId) {
      losses.incrementAndGet();
    }

    @Override
    public void notSent(ForwardPropose message) {
      // Probes are sent before there is a connection.
    }

    @Override
    public void gone(long peerId) {
      // The other end starts later.
    }

    @Override
    public void snapshotReported(long peerId, boolean delivered) {
      throw new AssertionError("no snapshot was sent");
    }
  }
}

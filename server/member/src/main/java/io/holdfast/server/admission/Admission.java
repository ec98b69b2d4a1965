package io.holdfast.server.admission;

import com.sun.management.UnixOperatingSystemMXBean;
import io.holdfast.api.internal.Platform;
import io.holdfast.server.memory.MemoryPlan;
import io.holdfast.server.memory.OpenCalls;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ServerChannel;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.Future;
import java.lang.management.ManagementFactory;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * Keeps file descriptors for the process's files: a member that cannot open one ends itself. Who
 * connects while few are left is turned away at once, clients before {@linkplain Door others}.
 *
 * <p>Counting the open descriptors takes about a microsecond for each. So it is done anew only when
 * half of what was free has been given away since, and, when there are very many, not all the time.
 * Connections that ended meanwhile are noticed then.
 *
 * <p>Any thread.
 */
public final class Admission {
  /** The lowest limit that leaves room for some hundred clients. */
  private static final long DESCRIPTORS_WANTED = 1024;

  /** With fewer than these left for clients, connections that nobody uses are closed. */
  private static final int SHORTAGE = 32;

  /** The share of the time that may go into counting: one part of so many. */
  private static final int PAUSE_FACTOR = 50;

  private static final long LOG_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final System.Logger LOGGER = System.getLogger(Admission.class.getName());

  /** So many connections beyond the heap's limit stay open until they have been told why. */
  private static final int BEING_REFUSED_MAX = 128;

  private static final String TOO_MANY = "holdfast: too many connections: ";
  private static final AttributeKey<String> REFUSAL = AttributeKey.valueOf("holdfast-refusal");
  private static final Admission OF_PROCESS = ofSystem();

  private final long limit;
  private final LongSupplier open;
  private final LongSupplier nanoTime;
  private final Map<Door, LongAdder> refused = new EnumMap<>(Door.class);
  private final QuietConnections http;
  private final long clientsMax;
  private final AtomicLong clients = new AtomicLong();
  private final AtomicLong beingRefused = new AtomicLong();

  /** Free descriptors when they were last counted, and what is left of them if none came back. */
  private long counted;

  private long left;
  private long nextCountNanos;
  private long nextLogNanos;

  /**
   * @param limit how many descriptors the process may have
   * @param open counts those it has
   * @param clientsMax for how many connections of clients the heap has room
   */
  Admission(long limit, LongSupplier open, long clientsMax, LongSupplier nanoTime) {
    this.clientsMax = clientsMax;
    // An unlimited process reports the largest long, or -1, and sums with it would overflow.
    this.limit = limit < 0 ? Integer.MAX_VALUE : Math.min(limit, Integer.MAX_VALUE);
    this.open = open;
    this.nanoTime = nanoTime;
    this.nextCountNanos = nanoTime.getAsLong();
    this.nextLogNanos = nextCountNanos;
    this.http = new QuietConnections(nanoTime);
    for (Door door : Door.values()) {
      refused.put(door, new LongAdder());
    }
  }

  private static Admission ofSystem() {
    long clients = MemoryPlan.ofProcess().clientConnections();
    // Where the system has no such limit, only the heap counts.
    return Platform.canCountDescriptors()
            && ManagementFactory.getOperatingSystemMXBean()
                instanceof UnixOperatingSystemMXBean system
        ? new Admission(
            system.getMaxFileDescriptorCount(),
            system::getOpenFileDescriptorCount,
            clients,
            System::nanoTime)
        : new Admission(Long.MAX_VALUE, () -> 0, clients, System::nanoTime);
  }

  /** All ports of a process share its descriptors. */
  public static Admission ofProcess() {
    return OF_PROCESS;
  }

  /** What to say at the start if the process may open few files. */
  public Optional<String> warning() {
    return limit >= DESCRIPTORS_WANTED
        ? Optional.empty()
        : Optional.of(
            "the file descriptor limit is only "
                + limit
                + ": clients are refused when it is reached; raise it to 65536 (systemd:"
                + " LimitNOFILE=65536, docker: --ulimit nofile=65536, a shell: ulimit -n 65536)");
  }

  /** Connections turned away at a door. */
  public long refusedTotal(Door door) {
    return refused.get(door).sum();
  }

  /**
   * For a connection that speaks HTTP/1.1, on its socket's side: lets it be closed while nobody
   * uses it, if descriptors are short.
   */
  public ChannelHandler whileQuiet() {
    return http.watch();
  }

  /** The same for an HTTP/2 connection, whose handler knows when it has no requests. */
  public QuietConnections.Usage whileQuiet(Channel client, Runnable close) {
    return http.add(client, close);
  }

  /** Makes listening channels that turn away whom this does not admit. */
  public <C extends ServerChannel> ChannelFactory<C> guarding(Door door, ChannelFactory<C> plain) {
    return () -> {
      C channel = plain.newChannel();
      channel.pipeline().addLast(new Doorkeeper(door));
      return channel;
    };
  }

  /** Whether a connection that was just accepted may stay. */
  boolean admits(Door door) {
    int missing;
    boolean admitted;
    synchronized (this) {
      missing = countIfDue(door);
      admitted = left > door.kept;
      left -= admitted ? 1 : 0;
    }
    if (missing > 0) {
      http.close(missing);
    }
    if (!admitted) {
      refused.get(door).increment();
      tell(
          door,
          "nearly all of the "
              + limit
              + " file descriptors are in use; close idle clients or raise the limit (systemd:"
              + " LimitNOFILE, docker: --ulimit nofile, a shell: ulimit -n)");
    }
    return admitted;
  }

  /** Whether the heap has room for one more client; if so, it counts until it closes. */
  boolean hasRoomFor(Channel client) {
    return hasRoomUntil(client.closeFuture());
  }

  /**
   * Counts a further HTTP request on an HTTP/2 connection like a connection, because it has one
   * inside the process.
   *
   * @return why there is no room for it, if so
   */
  public Optional<String> admitRequest(Future<?> ended) {
    return hasRoomUntil(ended) ? Optional.empty() : Optional.of(TOO_MANY + heapLimit());
  }

  private boolean hasRoomUntil(Future<?> ended) {
    if (clients.incrementAndGet() > clientsMax) {
      clients.decrementAndGet();
      http.close(SHORTAGE);
      refused.get(Door.CLIENTS).increment();
      tell(Door.CLIENTS, heapLimit());
      return false;
    }
    ended.addListener(closed -> clients.decrementAndGet());
    return true;
  }

  private String heapLimit() {
    return "this member's heap allows at most "
        + clientsMax
        + " connections; close idle clients or increase the heap";
  }

  /** Whether a client without room may stay until it has been told why. */
  boolean explainsTo(Channel client) {
    if (beingRefused.incrementAndGet() > BEING_REFUSED_MAX) {
      beingRefused.decrementAndGet();
      return false;
    }
    client.attr(REFUSAL).set(TOO_MANY + heapLimit());
    client.closeFuture().addListener(closed -> beingRefused.decrementAndGet());
    return true;
  }

  /**
   * Refuses a gRPC client with TLS if connections and streams together fill the heap. TLS doubles
   * what a connection takes, so instances would otherwise do that before either limit is reached.
   */
  public void checkRoomForTls(Channel client, OpenCalls calls) {
    if (isShortForTls(calls) && refusalOf(client).isEmpty()) {
      String reason =
          "this member's heap has no room for further TLS connections with their streams; close"
              + " idle clients or increase the heap";
      refused.get(Door.CLIENTS).increment();
      tell(Door.CLIENTS, reason);
      client.attr(REFUSAL).set(TOO_MANY + reason);
    }
  }

  /** Whether a new connection with TLS would be refused now if it spoke HTTP/2. */
  public boolean refusesHttp2WithTls(Channel client, OpenCalls calls) {
    return refusalOf(client).isPresent() || isShortForTls(calls);
  }

  private boolean isShortForTls(OpenCalls calls) {
    return clients.get() > clientsMax / 2 && calls.isShortOfStreams();
  }

  /** Why a connection must not be served; empty for one that was admitted. */
  public static Optional<String> refusalOf(Channel client) {
    return client.hasAttr(REFUSAL) ? Optional.of(client.attr(REFUSAL).get()) : Optional.empty();
  }

  /**
   * @return how many connections should be closed for others
   */
  private int countIfDue(Door door) {
    long start = nanoTime.getAsLong();
    boolean halfGone = left - door.kept <= (counted - door.kept) / 2;
    if (!halfGone || start - nextCountNanos < 0) {
      return 0;
    }
    // The connection in question is among the open ones already.
    counted = limit - open.getAsLong() + 1;
    left = counted;
    long end = nanoTime.getAsLong();
    nextCountNanos = end + PAUSE_FACTOR * (end - start);
    return (int) Math.max(0, Door.CLIENTS.kept + SHORTAGE - counted);
  }

  private void tell(Door door, String reason) {
    synchronized (this) {
      long now = nanoTime.getAsLong();
      if (now - nextLogNanos < 0) {
        return;
      }
      nextLogNanos = now + LOG_PAUSE_NANOS;
    }
    LOGGER.log(
        System.Logger.Level.WARNING, "refusing connections of " + door.wireName() + ": " + reason);
  }

  /** Sees every accepted connection before anybody else does. */
  private final class Doorkeeper extends ChannelInboundHandlerAdapter {
    private final Door door;

    Doorkeeper(Door door) {
      this.door = door;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) throws Exception {
      Channel client = (Channel) accepted;
      if (admits(door) && (door != Door.CLIENTS || hasRoomFor(client) || explainsTo(client))) {
        super.channelRead(context, accepted);
      } else {
        client.unsafe().closeForcibly();
      }
    }
  }
}

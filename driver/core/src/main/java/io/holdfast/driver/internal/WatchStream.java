package io.holdfast.driver.internal;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Detachable;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.api.etcdserverpb.StatusRequest;
import io.holdfast.api.etcdserverpb.WatchGrpc;
import io.holdfast.api.etcdserverpb.WatchProgressRequest;
import io.holdfast.api.etcdserverpb.WatchRequest;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.internal.failover.FailoverPolicy;
import io.holdfast.driver.internal.failover.MemberEvent;
import io.holdfast.driver.internal.wire.StreamProgress;
import io.holdfast.driver.internal.wire.WatchMessage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * One stream of one watch to one endpoint. Asks for one message at a time, so that a slow listener
 * holds back the server and not this process's memory.
 */
final class WatchStream extends ClientCall.Listener<InputStream> implements Endpoint.MovableStream {
  /** Leaves messages as they come: the thread that reads the connection has others to serve. */
  private static final MethodDescriptor<WatchRequest, InputStream> WATCH =
      WatchGrpc.getWatchMethod().toBuilder(
              WatchGrpc.getWatchMethod().getRequestMarshaller(), new Unread())
          .build();

  private static final Metadata.Key<String> REQUIRE_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> PROGRESS =
      Metadata.Key.of("holdfast-watch-progress", Metadata.ASCII_STRING_MARSHALLER);
  private static final String AFTER_EVENTS = "after-events";
  private static final long LONG_LIFE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final ManagedWatch watch;
  private final Caller caller;
  private final Endpoint endpoint;
  private final Optional<String> token;
  private final long openedNanos = System.nanoTime();
  private volatile ClientCall<WatchRequest, InputStream> call;
  private volatile boolean cancelled;
  private volatile boolean established;
  private volatile boolean givenUp;
  private volatile StreamProgress progress = StreamProgress.UNRELIABLE;

  /** Whether the call was cancelled, for whatever reason. */
  private volatile boolean aborted;

  private volatile Future<?> watchdog;

  WatchStream(ManagedWatch watch, Caller caller, Endpoint endpoint, Optional<String> token) {
    this.watch = watch;
    this.caller = caller;
    this.endpoint = endpoint;
    this.token = token;
  }

  Endpoint endpoint() {
    return endpoint;
  }

  /** Whether the member did not create the watcher in time. */
  boolean hasTimedOut() {
    return givenUp;
  }

  Optional<String> token() {
    return token;
  }

  /** Some versions of etcd say that a watch is not permitted when it comes without a token. */
  boolean isTokenWanted(Failure failure) {
    return caller.settings().authenticates()
        && (failure.next() == Failure.Next.SIGNED_IN
            || failure == Failure.NOT_PERMITTED && token.isEmpty());
  }

  /** Creates the first watcher; {@code several} says whether others will follow. */
  void open(WatchRequest create, boolean several) {
    Metadata headers = new Metadata();
    if (several) {
      headers.put(PROGRESS, AFTER_EVENTS);
    }
    if (caller.settings().requireLeader()) {
      headers.put(REQUIRE_LEADER, "true");
    }
    token.ifPresent(text -> headers.put(Caller.TOKEN, text));
    // A call must not be cancelled by another thread while it is being started.
    synchronized (this) {
      if (cancelled) {
        watch.post(() -> watch.broken(this, Status.CANCELLED));
        return;
      }
      call = endpoint.channel().newCall(WATCH, CallOptions.DEFAULT);
      endpoint.add(this);
      call.start(this, headers);
      call.request(1);
      call.sendMessage(create);
    }
    startWatchdog();
    if (isUrgent()) {
      caller.probes().monitor(endpoint);
    }
  }

  @Override
  public boolean isUrgent() {
    return watch.isUrgent();
  }

  @Override
  public void move() {
    watch.post(() -> watch.move(this));
  }

  private void startWatchdog() {
    long sinceNanos = System.nanoTime();
    long patienceNanos = caller.policy().timeouts().firstResponseNanos();
    try {
      watchdog =
          caller
              .threads()
              .timer()
              .schedule(
                  () -> giveUpUnlessEstablished(sinceNanos), patienceNanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException closed) {
      cancel();
    }
  }

  synchronized void send(WatchRequest request) {
    if (!aborted && call != null) {
      call.sendMessage(request);
    }
  }

  void requestProgress() {
    send(
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build());
  }

  StreamProgress progress() {
    return progress;
  }

  /** Asks a member that sends no progress by itself for its version, in the background. */
  @SuppressWarnings("FutureReturnValueIgnored") // Without a response, progress stays unreliable.
  void detectProgress() {
    if (progress == StreamProgress.UNRELIABLE) {
      MemberDiscovery.send(
              endpoint,
              MaintenanceGrpc.getStatusMethod(),
              StatusRequest.getDefaultInstance(),
              token,
              caller.policy().timeouts().firstResponseNanos())
          .thenAccept(status -> progress = StreamProgress.ofVersion(status.getVersion()));
    }
  }

  @Override
  public void onHeaders(Metadata headers) {
    if (AFTER_EVENTS.equals(headers.get(PROGRESS))) {
      progress = StreamProgress.AFTER_EVENTS;
    }
  }

  private synchronized void abort(String reason) {
    aborted = true;
    call.cancel(reason, null);
  }

  private void giveUpUnlessEstablished(long sinceNanos) {
    if (established || aborted) {
      return;
    }
    long allowedNanos = caller.policy().timeouts().firstResponseNanos();
    if (endpoint.timedOut(sinceNanos, allowedNanos, false) == FailoverPolicy.Verdict.BUSY) {
      startWatchdog();
    } else {
      givenUp = true;
      abort("the watch was not established in time");
    }
  }

  /** The server has registered the watch. */
  void established() {
    established = true;
    endpoint.report(MemberEvent.SERVED);
    stopWatchdog();
  }

  /** Forgets it too: a watch may stand for months, and there may be thousands of them. */
  private void stopWatchdog() {
    Future<?> waiting = watchdog;
    if (waiting != null) {
      waiting.cancel(false);
      watchdog = null;
    }
  }

  boolean isEstablished() {
    return established;
  }

  /** Whether the stream worked for so long that its end is no reason to slow down. */
  boolean livedLong() {
    return established && System.nanoTime() - openedNanos > LONG_LIFE_NANOS;
  }

  /**
   * How long held events wait for a progress notification before the ranges are probed. The
   * watchers of an old stream have caught up, so there a late notification means a busy member.
   */
  long progressWaitNanos() {
    return TimeUnit.MILLISECONDS.toNanos(livedLong() ? 3000 : 100);
  }

  void requestNext() {
    call.request(1);
  }

  /** Ends the stream, and has the next one prefer another member. */
  void leaveMember() {
    cancel();
    endpoint().report(MemberEvent.FAILED);
  }

  void cancel() {
    synchronized (this) {
      cancelled = true;
      if (call != null) {
        abort("the watch has ended");
      }
    }
  }

  @Override
  public void onMessage(InputStream message) {
    if (established) {
      watch.post(() -> read(message).ifPresent(next -> watch.received(this, next)));
      return;
    }
    read(message)
        .ifPresent(
            first -> {
              established = first.isCreated() && !first.isCancelled();
              watch.post(() -> watch.received(this, first));
            });
  }

  private Optional<WatchMessage> read(InputStream message) {
    try (message) {
      return Optional.of(watch.read(message));
    } catch (IOException cause) {
      // Ends this stream, so that the watch goes on with another one.
      aborted = true;
      call.cancel("cannot decode a watch response", cause);
      return Optional.empty();
    }
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    endpoint.remove(this);
    stopWatchdog();
    Status reason =
        status.isOk() ? Status.UNAVAILABLE.withDescription("the server ended the stream") : status;
    if (!givenUp && !cancelled && Failure.of(reason).next() == Failure.Next.ELSEWHERE) {
      endpoint.report(MemberEvent.FAILED);
    }
    watch.post(() -> watch.broken(this, reason));
  }

  /** A watch is refused in words alone; they may stand behind a code that is spelled out. */
  static Status cancelStatus(String reason, KeyRange range) {
    int text = reason.indexOf("etcdserver: ");
    String description = text < 0 ? reason : reason.substring(text);
    Failure meaning = Failure.of(Status.UNKNOWN.withDescription(description));
    if (meaning == Failure.EMPTY_RANGE && range.contains(range.key())) {
      // etcd gives this reason for any watcher of a stream that it is closing.
      return Status.UNAVAILABLE.withDescription("the server ended the stream");
    }
    return Status.fromCode(meaning.codes().get(0)).withDescription(description);
  }

  /** Hands a message over as it is, without reading it. */
  private static final class Unread implements MethodDescriptor.Marshaller<InputStream> {
    @Override
    public InputStream stream(InputStream message) {
      return message;
    }

    @Override
    public InputStream parse(InputStream message) {
      // What the transport hands out ends with this call, unless it is taken over.
      return message instanceof Detachable lasting ? lasting.detach() : copy(message);
    }

    private static InputStream copy(InputStream message) {
      try {
        return new ByteArrayInputStream(message.readAllBytes());
      } catch (IOException cause) {
        throw Status.INTERNAL.withCause(cause).asRuntimeException();
      }
    }
  }
}

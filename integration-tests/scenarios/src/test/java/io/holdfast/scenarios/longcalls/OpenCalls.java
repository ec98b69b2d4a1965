package io.holdfast.scenarios.longcalls;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.MetadataUtils;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.LeaseGrpc;
import io.holdfast.api.etcdserverpb.LeaseKeepAliveRequest;
import io.holdfast.api.etcdserverpb.LeaseKeepAliveResponse;
import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.api.etcdserverpb.SnapshotRequest;
import io.holdfast.api.etcdserverpb.SnapshotResponse;
import io.holdfast.api.etcdserverpb.WatchCreateRequest;
import io.holdfast.api.etcdserverpb.WatchGrpc;
import io.holdfast.api.etcdserverpb.WatchRequest;
import io.holdfast.api.etcdserverpb.WatchResponse;
import io.holdfast.api.v3electionpb.CampaignRequest;
import io.holdfast.api.v3electionpb.CampaignResponse;
import io.holdfast.api.v3electionpb.ElectionGrpc;
import io.holdfast.api.v3electionpb.LeaderRequest;
import io.holdfast.api.v3electionpb.LeaderResponse;
import io.holdfast.api.v3lockpb.LockGrpc;
import io.holdfast.api.v3lockpb.LockRequest;
import io.holdfast.api.v3lockpb.LockResponse;
import io.holdfast.harness.Flavor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Clients that hold one call of each kind open at a member, over gRPC and a connection each, and
 * what becomes of the calls.
 */
final class OpenCalls implements AutoCloseable {
  /** The kinds of calls. */
  enum Kind {
    PUTS,
    WATCH,
    WATCH_WITH_LEADER,
    KEEP_ALIVE,
    LOCK,
    CAMPAIGN,
    OBSERVE,
    SNAPSHOT,
    EVENT_SOURCE,
    WEB_SOCKET
  }

  private static final int WRITERS = 4;
  private static final long RENEWAL_MILLIS = 100;
  private static final long SNAPSHOT_PART_MILLIS = 100;
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  private final String endpoint;
  private final HeldThings held;
  private final Map<Kind, Fate> fates = new EnumMap<>(Kind.class);
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final ScheduledExecutorService clock = Executors.newScheduledThreadPool(WRITERS + 2);
  private final WebStreams web;
  private volatile boolean over;

  /**
   * @param held what the calls are about
   */
  private OpenCalls(String endpoint, HeldThings held) {
    this.endpoint = endpoint;
    this.held = held;
    this.web = new WebStreams(endpoint);
    for (Kind kind : Kind.values()) {
      fates.put(kind, new Fate());
    }
  }

  /** Opens the calls, and returns when the member serves all of them. */
  static OpenCalls at(String endpoint, HeldThings held) throws InterruptedException {
    OpenCalls calls = new OpenCalls(endpoint, held);
    try {
      calls.open();
      return calls;
    } catch (RuntimeException | Error | InterruptedException e) {
      calls.close();
      throw e;
    }
  }

  private void open() throws InterruptedException {
    List<CountDownLatch> served = new ArrayList<>();
    served.add(watch(Kind.WATCH, WatchGrpc.newStub(channel())));
    served.add(watch(Kind.WATCH_WITH_LEADER, withLeader(WatchGrpc.newStub(channel()))));
    served.add(renew());
    served.add(observe());
    served.add(snapshot());
    String key = held.watchedKey().toStringUtf8();
    if (Flavor.underTest() == Flavor.HOLDFAST) {
      served.add(web.eventSource(key, fates.get(Kind.EVENT_SOURCE)));
    } else {
      fates.get(Kind.EVENT_SOURCE).is("(none)");
    }
    served.add(web.webSocket(key, fates.get(Kind.WEB_SOCKET)));
    lock();
    campaign();
    for (int i = 0; i < WRITERS; i++) {
      served.add(put());
    }
    for (CountDownLatch one : served) {
      if (!one.await(60, TimeUnit.SECONDS)) {
        throw new AssertionError("the calls at " + endpoint + " are not served");
      }
    }
    held.awaitTwoInLine();
  }

  private ManagedChannel channel() {
    ManagedChannel channel =
        Grpc.newChannelBuilder(endpoint, InsecureChannelCredentials.create()).build();
    channels.add(channel);
    return channel;
  }

  private static WatchGrpc.WatchStub withLeader(WatchGrpc.WatchStub stub) {
    Metadata headers = new Metadata();
    headers.put(HAS_LEADER, "true");
    return stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private CountDownLatch watch(Kind kind, WatchGrpc.WatchStub stub) {
    CountDownLatch created = new CountDownLatch(1);
    Stream<WatchRequest, WatchResponse> stream =
        new Stream<>(
            kind,
            message -> {
              created.countDown();
              return message.getEventsCount() > 0;
            });
    stub.watch(stream);
    stream.send(
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(held.watchedKey()))
            .build());
    return created;
  }

  private CountDownLatch renew() {
    CountDownLatch renewed = new CountDownLatch(1);
    Stream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream =
        new Stream<>(
            Kind.KEEP_ALIVE,
            message -> {
              renewed.countDown();
              return over && message.getTTL() > 0;
            });
    LeaseGrpc.newStub(channel()).leaseKeepAlive(stream);
    LeaseKeepAliveRequest renewal =
        LeaseKeepAliveRequest.newBuilder().setID(held.renewedLease()).build();
    clock.scheduleWithFixedDelay(
        () -> {
          if (!fates.get(Kind.KEEP_ALIVE).isKnown()) {
            stream.send(renewal);
          }
        },
        0,
        RENEWAL_MILLIS,
        TimeUnit.MILLISECONDS);
    return renewed;
  }

  private CountDownLatch observe() {
    CountDownLatch seen = new CountDownLatch(1);
    ElectionGrpc.newStub(channel())
        .observe(
            LeaderRequest.newBuilder().setName(held.office()).build(),
            new Stream<LeaderRequest, LeaderResponse>(
                Kind.OBSERVE,
                message -> {
                  seen.countDown();
                  return !message.getKv().getKey().equals(held.officeKey());
                }));
    return seen;
  }

  private void lock() {
    LockGrpc.newStub(channel())
        .lock(
            LockRequest.newBuilder().setName(held.lock()).build(),
            new Stream<LockRequest, LockResponse>(Kind.LOCK, message -> true));
  }

  private void campaign() {
    ElectionGrpc.newStub(channel())
        .campaign(
            CampaignRequest.newBuilder().setName(held.office()).build(),
            new Stream<CampaignRequest, CampaignResponse>(Kind.CAMPAIGN, message -> true));
  }

  /** Reads slowly until the member has gone, or not. */
  private CountDownLatch snapshot() {
    CountDownLatch begun = new CountDownLatch(1);
    Stream<SnapshotRequest, SnapshotResponse> stream =
        new Stream<>(
            Kind.SNAPSHOT,
            message -> {
              begun.countDown();
              return false;
            });
    stream.slow = true;
    MaintenanceGrpc.newStub(channel()).snapshot(SnapshotRequest.getDefaultInstance(), stream);
    clock.scheduleWithFixedDelay(
        () -> stream.read(over ? Integer.MAX_VALUE : 1),
        0,
        SNAPSHOT_PART_MILLIS,
        TimeUnit.MILLISECONDS);
    return begun;
  }

  /** Writes one value after the other, until one is not acknowledged. */
  private CountDownLatch put() {
    CountDownLatch written = new CountDownLatch(1);
    KVGrpc.KVBlockingStub stub = KVGrpc.newBlockingStub(channel());
    PutRequest request = PutRequest.newBuilder().setKey(held.writtenKey()).build();
    Fate fate = fates.get(Kind.PUTS);
    clock.execute(
        () -> {
          try {
            while (!fate.isKnown()) {
              boolean last = over;
              stub.withDeadlineAfter(60, TimeUnit.SECONDS).put(request);
              written.countDown();
              if (last) {
                fate.goesOn();
              }
            }
          } catch (StatusRuntimeException e) {
            // Which of the writers is the first to hear of it, and in which words, is chance.
            fate.is("`" + e.getStatus().getCode() + "`");
          }
        });
    return written;
  }

  /** Waits until it is known what has become of a call. */
  String await(Kind kind, Duration patience) throws InterruptedException {
    return fates.get(kind).await(patience);
  }

  /**
   * What has become of each call, now that the member has gone, or not: whatever is still open must
   * be of use, and is told so as soon as it was.
   */
  Map<Kind, String> fates(Duration patience) throws InterruptedException {
    over = true;
    held.release();
    Map<Kind, String> words = new EnumMap<>(Kind.class);
    for (Map.Entry<Kind, Fate> entry : fates.entrySet()) {
      words.put(entry.getKey(), entry.getValue().await(patience));
    }
    return words;
  }

  @Override
  public void close() {
    clock.shutdownNow();
    web.close();
    channels.forEach(ManagedChannel::shutdownNow);
  }

  /** One call's end of the client. */
  private final class Stream<Q, R> implements ClientResponseObserver<Q, R> {
    private final Fate fate;
    private final Predicate<R> isOfUse;
    private ClientCallStreamObserver<Q> call;
    private boolean slow;

    /**
     * @param isOfUse whether a message shows that the call goes on
     */
    Stream(Kind kind, Predicate<R> isOfUse) {
      this.fate = fates.get(kind);
      this.isOfUse = isOfUse;
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<Q> begun) {
      call = begun;
      if (slow) {
        call.disableAutoRequestWithInitial(1);
      }
    }

    void send(Q request) {
      call.onNext(request);
    }

    void read(int count) {
      call.request(count);
    }

    @Override
    public void onNext(R message) {
      if (isOfUse.test(message)) {
        fate.goesOn();
      }
    }

    @Override
    public void onError(Throwable failure) {
      fate.failed(failure);
    }

    @Override
    public void onCompleted() {
      fate.is(slow ? Fate.GOES_ON : "ends");
    }
  }
}

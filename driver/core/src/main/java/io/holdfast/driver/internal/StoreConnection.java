package io.holdfast.driver.internal;

import io.holdfast.driver.AsyncConnection;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.DeleteResult;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.Lease;
import io.holdfast.driver.LeaseListener;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.PutResult;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeResult;
import io.holdfast.driver.Transaction;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.TxnResult;
import io.holdfast.driver.Watch;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.internal.channel.ChannelFactory;
import io.holdfast.driver.internal.settings.Settings;
import io.holdfast.driver.internal.settings.SrvLookup;
import io.holdfast.driver.internal.thread.BlockingCalls;
import io.holdfast.driver.internal.thread.DriverThreads;
import io.holdfast.driver.internal.wire.Wire;
import io.holdfast.driver.shared.internal.ConnectionSecrets;
import io.holdfast.driver.shared.internal.KnownMembers;
import io.holdfast.driver.shared.internal.OpenRecipes;
import io.holdfast.driver.shared.internal.ServiceCache;
import io.holdfast.driver.shared.internal.StartCalls;
import io.holdfast.driver.shared.internal.StoreProgress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;

/** The connection behind {@code etcd://} URLs: {@link Requests} with somebody waiting. */
public final class StoreConnection implements Connection {
  private static final long CLOSE_WAIT_MILLIS = 2000;
  private static final long CALLBACK_WAIT_SECONDS = 10;

  private final Settings settings;
  private final ChannelFactory channels;
  private final DriverThreads threads;
  private final EndpointPool endpoints;
  private final Caller caller;
  private final Wire wire;
  private final Requests requests;
  private final AsyncRequests async;
  private final BlockingCalls waiting;
  private final Set<ManagedWatch> watches = ConcurrentHashMap.newKeySet();
  private final Set<ManagedLease> leases = ConcurrentHashMap.newKeySet();
  private final ServiceCache serviceCache = new ServiceCache();
  private final OpenRecipes recipes = new OpenRecipes();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final CountDownLatch released = new CountDownLatch(1);

  StoreConnection(Settings settings, ChannelFactory channels) {
    this(settings, channels, SrvLookup.configured());
  }

  /** With a name service of the caller's choice. */
  StoreConnection(Settings settings, ChannelFactory channels, SrvLookup names) {
    this(settings, channels, names, new DriverThreads(settings.callbackThreads()));
  }

  /** For load generators, whose connections share threads. Closing one of them ends the threads. */
  public StoreConnection(Settings settings, ChannelFactory channels, DriverThreads threads) {
    this(settings, channels, SrvLookup.configured(), threads);
  }

  private StoreConnection(
      Settings settings, ChannelFactory channels, SrvLookup names, DriverThreads threads) {
    this.settings = settings;
    this.channels = channels;
    this.threads = threads;
    this.endpoints = new EndpointPool(settings, channels, threads);
    this.caller = new Caller(settings, endpoints, threads);
    if (MemberDiscovery.isNeeded(settings)) {
      endpoints.surveyedBy(new MemberDiscovery(caller, names));
    }
    settings.rebalanceTime().ifPresent(period -> caller.probes().rebalanceEvery(period.toNanos()));
    this.wire = new Wire(settings.namespace(), settings.consistency());
    this.requests = new Requests(caller, wire);
    this.async = new AsyncRequests(this, requests, wire, threads);
    this.waiting = new BlockingCalls(threads, endpoints.names());
  }

  @Override
  public AsyncConnection async() {
    return async;
  }

  @Override
  public Optional<KeyValue> get(Bytes key) {
    return wire.first(await(requests::get, key));
  }

  @Override
  public RangeResult range(RangeRequest request) {
    return wire.range(await(requests::range, request));
  }

  @Override
  public Stream<KeyValue> stream(RangeRequest request) {
    return PagedRange.stream(
        PagedRange.checked(request),
        settings.pageSize(),
        next -> wire.page(await(requests::range, next)));
  }

  @Override
  public PutResult put(PutRequest request) {
    return await(requests::put, request);
  }

  @Override
  public DeleteResult delete(DeleteRequest request) {
    return await(requests::delete, request);
  }

  @Override
  public TxnResult txn(TxnRequest request) {
    return await(requests::txn, request);
  }

  @Override
  public <T> T inTransaction(Function<Transaction, T> work) {
    threads.checkMayBlock();
    return new TransactionRunner(this, settings).run(work);
  }

  @Override
  public Watch watch(WatchRequest request, WatchListener listener) {
    return startWatch(request, List.of(request.range()), listener);
  }

  @Override
  public Watch watchAll(List<KeyRange> ranges, WatchListener listener) {
    List<KeyRange> sorted = ranges.stream().sorted(Comparator.comparing(KeyRange::key)).toList();
    if (sorted.isEmpty()) {
      throw HoldfastException.invalidArgument("watchAll needs at least one range");
    }
    for (int index = 1; index < sorted.size(); index++) {
      Bytes start = sorted.get(index).key();
      if (sorted.get(index - 1).contains(start)) {
        throw HoldfastException.invalidArgument(
            "the ranges of watchAll must not overlap, but two contain the key " + start);
      }
    }
    return startWatch(WatchRequest.of(sorted.get(0)).listingFirst(), sorted, listener);
  }

  private Watch startWatch(WatchRequest request, List<KeyRange> ranges, WatchListener listener) {
    if (closed.get()) {
      throw Caller.connectionClosed();
    }
    ManagedWatch watch =
        new ManagedWatch(caller, wire, requests, request, ranges, listener, watches::remove);
    watches.add(watch);
    watch.start();
    if (closed.get()) {
      watch.close();
    }
    return watch;
  }

  @Override
  public Lease lease(Duration ttl, LeaseListener listener) {
    return waiting.forAnswer(() -> grant(ttl, listener), true, Lease::revoke);
  }

  CompletableFuture<Lease> grant(Duration ttl, LeaseListener listener) {
    return ManagedLease.grant(caller, requests, ttl, listener, this::forget)
        .thenApply(
            lease -> {
              leases.add(lease);
              if (closed.get()) {
                lease.abandon();
              }
              return lease;
            });
  }

  private void forget(ManagedLease ended) {
    if (leases.remove(ended) && leases.isEmpty()) {
      requests.renewals().release();
    }
  }

  @Override
  public long compact(long revision) {
    return await(requests::compact, revision);
  }

  @Override
  public <T> T unwrap(Class<T> type) {
    if (type == OpenRecipes.class) {
      return type.cast(recipes);
    }
    if (type == ServiceCache.class) {
      return type.cast(serviceCache);
    }
    if (type == ConnectionSecrets.class) {
      return type.cast(caller.secrets());
    }
    if (type == KnownMembers.class) {
      return type.cast((KnownMembers) endpoints::resume);
    }
    if (type == StoreProgress.class) {
      return type.cast((StoreProgress) () -> caller.policy().showsProgress(System.nanoTime()));
    }
    if (type == ProtocolCalls.class) {
      return type.cast(new AdministrativeCalls(caller, requests, waiting).withSlowReads());
    }
    if (type == StartCalls.class) {
      return type.cast(
          new StoreStarts(
              new AdministrativeCalls(caller, requests, waiting), settings.namespace()));
    }
    return type == Administration.class
        ? type.cast(new StoreAdministration(caller, requests, waiting))
        : Connection.super.unwrap(type);
  }

  @Override
  public List<String> endpoints() {
    return endpoints.names();
  }

  @Override
  public void close() {
    recipes.connectionCloses();
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    // Watches stop first, or they would take their failing requests for an outage. They are told
    // last, when nothing can be sent any more: a term that hears of it would revoke its lease.
    watches.forEach(ManagedWatch::stop);
    caller.close();
    leases.forEach(ManagedLease::abandon);
    watches.forEach(ManagedWatch::close);
    Thread cleaner = new Thread(this::release, "holdfast-close");
    cleaner.setDaemon(true);
    cleaner.start();
    if (!threads.onCallbackThread()) {
      try {
        released.await(CLOSE_WAIT_MILLIS, TimeUnit.MILLISECONDS);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Sockets first, then the threads that serve them. */
  private void release() {
    try {
      endpoints.close(CLOSE_WAIT_MILLIS / 2);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } finally {
      channels.close();
      threads.close();
      released.countDown();
    }
    endCallbacks();
  }

  /** A callback that waits for something that never comes would keep its thread for ever. */
  private void endCallbacks() {
    ExecutorService callbacks = (ExecutorService) threads.callbacks();
    try {
      if (!callbacks.awaitTermination(CALLBACK_WAIT_SECONDS, TimeUnit.SECONDS)) {
        // Those that had no turn yet: somebody may wait for them.
        callbacks.shutdownNow().forEach(Runnable::run);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private <Q, A> A await(Function<Q, CompletableFuture<A>> send, Q request) {
    return waiting.forAnswer(
        () -> send.apply(request), !(request instanceof RangeRequest || request instanceof Bytes));
  }
}

package io.holdfast.server.tenant;

import com.google.common.collect.Maps;
import com.google.common.math.LongMath;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.apply.AppliedListener;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Tenant;
import io.holdfast.server.auth.Tenants;
import io.holdfast.server.error.Causes;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.lease.Lessor;
import io.holdfast.server.member.replica.ClientWork;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.ReadPath;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.member.replica.WriteCheck;
import io.holdfast.server.member.replica.WritePreview;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.member.usecase.ReadCheck;
import io.holdfast.server.mvcc.CommittedRevision;
import io.holdfast.server.mvcc.Event;
import io.holdfast.server.mvcc.EventType;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.mvcc.PairVisitor;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.mvcc.ResultMeter;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Response;
import io.holdfast.server.service.WriteFinding;
import io.holdfast.server.service.WriteFinding.Kind;
import io.holdfast.server.watch.WatcherObserver;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Enforces tenants' quotas. Without tenants it does nothing.
 *
 * <p>A request that would exceed a quota is refused before it is proposed to Raft. Nothing is
 * checked when an entry is applied, so members cannot diverge, but requests in flight may take a
 * tenant slightly above its quota.
 *
 * <p>Checks run on any thread; applied changes are reported on the Raft loop.
 */
final class QuotaEnforcer implements AppliedListener, WatcherObserver, ReadCheck {
  private static final System.Logger LOGGER = System.getLogger(QuotaEnforcer.class.getName());

  private final MemberContext member;
  private final Lessor lessor;
  private final ReadPath reads;
  private final ClientWork work;
  private final DelayedRefusals refusals;
  private final Executor workers;
  private final Map<String, TenantUsage> usages = new ConcurrentHashMap<>();

  /** The tenants whose usage is tracked. Accessed only on the Raft loop. */
  private Tenants followed = Tenants.NONE;

  /**
   * Creates the enforcer.
   *
   * @param workers runs the initial count of each tenant's keys
   */
  QuotaEnforcer(Replica replica, Executor workers) {
    this.member = replica.context();
    this.lessor = replica.lessor();
    this.reads = replica.reads();
    this.work = replica.clientWork();
    this.refusals = new DelayedRefusals(replica.timer(), member.environment().random());
    this.workers = workers;
  }

  private Tenants tenants() {
    return member.applier().auth().tenants();
  }

  private TenantUsage usage(Tenant tenant) {
    return usages.computeIfAbsent(tenant.name(), name -> new TenantUsage());
  }

  /**
   * Counts a read against its tenant's request rate quota, and returns the refusal if that is
   * exceeded. Reads that the caller has no permission for are not counted: they are denied later,
   * and must not use up a quota.
   */
  @Override
  public <T> Optional<CompletionStage<T>> refusal(Caller caller, Operation operation) {
    try {
      owners(caller, operation).forEach(this::admitRequest);
      return Optional.empty();
    } catch (StoreException refusal) {
      return Optional.of(refusals.tell(refusal));
    }
  }

  private Optional<Tenant> readableOwner(Caller caller, KeyRange keys) {
    AuthState auth = member.applier().auth();
    return tenants()
        .ownerOf(keys)
        .filter(
            tenant -> auth.isUnrestricted(caller) || auth.allows(caller, keys, AccessKind.READ));
  }

  private void admitRequest(Tenant tenant) {
    TenantUsage usage = usage(tenant);
    if (!usage.mayAsk(tenant.quotas().requestsPerSecond(), member.nanoTime())) {
      throw refusal(usage, EtcdError.QUOTA_OF_REQUESTS);
    }
  }

  private static StoreException refusal(TenantUsage usage, EtcdError quota) {
    usage.refused();
    return quota.asException();
  }

  /**
   * Checks a write against the tenant's quota of requests per second and, if it grants a lease,
   * against the quota of leases. Passes the write on to {@code next} unless it is refused.
   */
  CompletionStage<Response<CommandResult>> checkRate(WriteRequest write, WriteCheck.Next next) {
    Caller caller = write.caller();
    if (write.command() instanceof Operation operation) {
      Optional<CompletionStage<Response<CommandResult>>> refused = refusal(caller, operation);
      return refused.isPresent() ? refused.get() : next.proceed(write);
    }
    if (tenants().isEmpty() || !(write.command() instanceof Command.LeaseGrant)) {
      return next.proceed(write);
    }
    try {
      admitLease(caller);
    } catch (StoreException refusal) {
      return refusals.tell(refusal);
    }
    return next.proceed(write)
        .thenApply(
            done -> {
              leaseGranted(caller, ((CommandResult.LeaseGrant) done.body()).leaseId());
              return done;
            });
  }

  /**
   * Runs the write check for the quotas of keys and bytes. It reads the store only near a limit.
   */
  CompletionStage<Response<CommandResult>> checkQuota(WriteRequest write, WriteCheck.Next next) {
    if (tenants().isEmpty() || !(write.command() instanceof Operation operation)) {
      return next.proceed(write);
    }
    if (write.preview().isPresent() && operation instanceof Command.Txn txn) {
      return preview(write, write.preview().get(), txn).thenCompose(done -> next.proceed(write));
    }
    List<Tenant> nearlyFull =
        owners(write.caller(), operation).stream()
            .filter(tenant -> mayLackRoom(tenant, operation))
            .toList();
    if (nearlyFull.isEmpty()) {
      return next.proceed(write);
    }
    BiFunction<MvccStore, ResultMeter, WriteRequest> check =
        (store, meter) -> {
          nearlyFull.forEach(tenant -> checkRoom(tenant, operation, store, meter));
          return write.by(write.requester().without(Exemption.URGENT));
        };
    return counted(nearlyFull)
        .thenCompose(counted -> reads.read(false, write.memory(), check))
        .exceptionallyCompose(
            failure ->
                Causes.unwrap(failure) instanceof StoreException refusal
                    ? refusals.tell(refusal)
                    : CompletableFuture.failedStage(failure))
        .thenCompose(next::proceed);
  }

  /**
   * Checks the quotas for the preview of a write. Unlike a real write, it reads the store even if
   * the tenant is far from its limit: a preview can have several writes, whose exact growth is
   * summed.
   */
  private CompletionStage<Void> preview(WriteRequest write, WritePreview preview, Command.Txn txn) {
    List<Tenant> limited = new ArrayList<>();
    for (Tenant tenant : owners(write.caller(), txn)) {
      if (!mayKnowRoom(write.caller(), tenant)) {
        preview.note("quotas were not checked for a tenant of which you may read only a part");
      } else if (tenant.quotas().keys() > 0 || tenant.quotas().bytes() > 0) {
        limited.add(tenant);
      }
    }
    if (limited.isEmpty()) {
      return CompletableFuture.completedStage(null);
    }
    Function<StoreView, Map<Tenant, TenantGrowth>> measure =
        store -> {
          StoreView view = preview.over(store);
          TenantGrowth.Present present =
              (range, visitor) ->
                  WorkMeter.part(
                      () -> {
                        view.forEach(range, true, visitor);
                        return null;
                      });
          return Maps.toMap(limited, tenant -> TenantGrowth.of(txn.success(), tenant, present));
        };
    return counted(limited)
        .thenCompose(counted -> work.run(write.caller(), write::isGone, measure))
        .thenAccept(all -> all.forEach((tenant, growth) -> report(tenant, growth, preview)));
  }

  private void report(Tenant tenant, TenantGrowth growth, WritePreview preview) {
    String prefix = tenant.prefix().toString();
    TenantGrowth earlier =
        new TenantGrowth(
            preview.use("keys " + prefix, growth.keys()),
            preview.use("types " + prefix, growth.types()),
            preview.use("bytes " + prefix, growth.bytes()));
    exceeded(tenant, earlier, growth)
        .map(quota -> quota == EtcdError.QUOTA_OF_KEYS ? "keys" : "bytes")
        .map(unit -> "the tenant would exceed its quota of " + unit)
        .ifPresent(cause -> preview.add(WriteFinding.refusal(Kind.QUOTA, prefix, cause)));
  }

  /**
   * Whether a caller may learn a tenant's usage, which the result of a quota check reveals. Those
   * who may write the tenant's keys can look it up anyway, and those who may read them all can
   * count it.
   */
  private boolean mayKnowRoom(Caller caller, Tenant tenant) {
    AuthState auth = member.applier().auth();
    return auth.isUnrestricted(caller)
        || auth.hasRole(caller, tenant.owner())
        || auth.allows(caller, tenant.keys(), AccessKind.READ)
        || auth.allowsSome(caller, tenant.keys(), AccessKind.WRITE);
  }

  private Set<Tenant> owners(Caller caller, Operation operation) {
    if (tenants().isEmpty()) {
      return Set.of();
    }
    Set<Tenant> asked = new LinkedHashSet<>();
    collect(caller, operation, asked);
    return asked;
  }

  private boolean mayLackRoom(Tenant tenant, Operation operation) {
    TenantGrowth growth = TenantGrowth.of(operation, tenant, TenantGrowth.Present.NOTHING);
    boolean limited =
        (tenant.quotas().keys() > 0 && (growth.keys() > 0 || growth.types() > 0))
            || (tenant.quotas().bytes() > 0 && growth.bytes() > 0);
    return (limited && !usage(tenant).countEnded().isDone())
        || exceeded(tenant, TenantGrowth.NONE, growth).isPresent();
  }

  /**
   * Completes when the keys and bytes of these tenants have been counted, which takes a while after
   * the member starts.
   */
  private CompletionStage<Void> counted(List<Tenant> asked) {
    return CompletableFuture.allOf(
        asked.stream()
            .map(tenant -> usage(tenant).countEnded())
            .toArray(CompletableFuture<?>[]::new));
  }

  private void collect(Caller caller, Operation operation, Set<Tenant> asked) {
    if (operation instanceof Command.Put put) {
      tenants().ownerOf(KeyRange.single(put.key())).ifPresent(asked::add);
    } else if (operation instanceof Command.DeleteRange delete) {
      tenants().ownerOf(delete.range()).ifPresent(asked::add);
    } else if (operation instanceof Operation.Range range) {
      readableOwner(caller, range.query().range()).ifPresent(asked::add);
    } else if (operation instanceof Command.Txn txn) {
      txn.success().forEach(inner -> collect(caller, inner, asked));
      txn.failure().forEach(inner -> collect(caller, inner, asked));
    }
  }

  /**
   * Checks that a tenant has room for a write, after subtracting the keys that it replaces or
   * deletes.
   *
   * @throws StoreException QUOTA_OF_KEYS, QUOTA_OF_BYTES
   */
  private void checkRoom(Tenant tenant, Operation operation, MvccStore store, ResultMeter meter) {
    TenantGrowth.Present present =
        (range, visitor) ->
            store.inspect(RangeQuery.of(range), new PairVisitor(meter, bytes -> {}, visitor));
    Optional<EtcdError> quota =
        exceeded(tenant, TenantGrowth.NONE, TenantGrowth.of(operation, tenant, present));
    if (quota.isPresent()) {
      throw refusal(usage(tenant), quota.get());
    }
  }

  /**
   * Returns the quota that a write would exceed, if any. In a preview of several writes, {@code
   * earlier} is the usage that the preceding ones add.
   */
  private Optional<EtcdError> exceeded(Tenant tenant, TenantGrowth earlier, TenantGrowth growth) {
    TenantUsage usage = usage(tenant);
    // A client can write a content type without its key, so their number has the same limit.
    if (exceeds(tenant.quotas().keys(), usage.keys(), earlier.keys(), growth.keys())
        || exceeds(tenant.quotas().keys(), usage.types(), earlier.types(), growth.types())) {
      return Optional.of(EtcdError.QUOTA_OF_KEYS);
    }
    return exceeds(tenant.quotas().bytes(), usage.bytes(), earlier.bytes(), growth.bytes())
        ? Optional.of(EtcdError.QUOTA_OF_BYTES)
        : Optional.empty();
  }

  /**
   * Whether a write exceeds a quota. A write that adds nothing never does, so a tenant at its limit
   * can still change its values.
   *
   * @param quota the limit; 0 for none
   * @param used the tenant's current usage
   * @param earlier what the preceding writes of the same preview add
   * @param more what this write adds
   */
  private static boolean exceeds(long quota, long used, long earlier, long more) {
    return quota > 0 && more > 0 && LongMath.saturatedAdd(used + more, earlier) > quota;
  }

  /**
   * Counts a lease request, and checks that the caller's tenant may have one more lease.
   *
   * @throws StoreException QUOTA_OF_REQUESTS, QUOTA_OF_LEASES
   */
  private void admitLease(Caller caller) {
    Optional<Tenant> tenant = member.applier().auth().tenantOf(caller);
    if (tenant.isPresent()) {
      admitRequest(tenant.get());
      TenantUsage usage = usage(tenant.get());
      long quota = tenant.get().quotas().leases();
      if (quota > 0 && usage.leases(lessor::exists) >= quota) {
        throw refusal(usage, EtcdError.QUOTA_OF_LEASES);
      }
    }
  }

  /** Records a granted lease for the caller's tenant. */
  private void leaseGranted(Caller caller, long leaseId) {
    member
        .applier()
        .auth()
        .tenantOf(caller)
        .ifPresent(tenant -> usage(tenant).leaseGranted(leaseId, lessor::exists));
  }

  /**
   * Counts the request for a permitted watch, and checks that the tenant may have one more.
   *
   * @throws StoreException QUOTA_OF_REQUESTS, QUOTA_OF_WATCHES
   */
  void admitWatch(KeyRange keys) {
    Optional<Tenant> tenant = tenants().ownerOf(keys);
    if (tenant.isPresent()) {
      admitRequest(tenant.get());
      TenantUsage usage = usage(tenant.get());
      long quota = tenant.get().quotas().watches();
      if (quota > 0 && usage.watches().get() >= quota) {
        throw refusal(usage, EtcdError.QUOTA_OF_WATCHES);
      }
    }
  }

  Optional<String> ownerOf(KeyRange keys) {
    return tenants().ownerOf(keys).map(Tenant::name);
  }

  @Override
  public void began(KeyRange range) {
    tenants().ownerOf(range).ifPresent(tenant -> usage(tenant).watches().incrementAndGet());
  }

  /**
   * Decrements the tenant's number of watches. It never goes below 0, because watches that began
   * before the tenant existed were never counted.
   */
  @Override
  public void ended(KeyRange range) {
    tenants()
        .ownerOf(range)
        .ifPresent(tenant -> usage(tenant).watches().updateAndGet(count -> Math.max(0, count - 1)));
  }

  /** Returns the usage and request counts of each tenant. */
  List<TenantStats> stats() {
    return tenants().byName().values().stream()
        .map(
            tenant -> {
              TenantUsage usage = usage(tenant);
              return new TenantStats(
                  tenant,
                  usage.keys(),
                  usage.bytes(),
                  usage.watches().get(),
                  usage.leases(lessor::exists),
                  usage.requestsTotal(),
                  usage.refusalsTotal());
            })
        .toList();
  }

  /** Starts tracking the tenants that exist when the member starts. */
  void start() {
    followNew(member.store());
  }

  @Override
  public void batchApplied(List<CommittedRevision> committed) {
    followNew(member.store());
    if (followed.isEmpty()) {
      return;
    }
    for (CommittedRevision revision : committed) {
      member
          .store()
          .forEachEvent(
              revision,
              (position, event) -> {
                followed
                    .ownerOf(KeyRange.single(event.keyValue().key()))
                    .ifPresent(tenant -> changed(usage(tenant), revision.revision(), event));
                return true;
              });
    }
  }

  private static void changed(TenantUsage usage, long revision, Event event) {
    byte[] key = event.keyValue().key();
    TenantGrowth added =
        event.type() == EventType.PUT
            ? TenantGrowth.ofKey(key, TenantCount.size(event.keyValue()))
            : TenantGrowth.NONE;
    TenantGrowth removed =
        event
            .replaced()
            .map(before -> TenantGrowth.ofKey(key, before.sizeBytes()))
            .orElse(TenantGrowth.NONE);
    usage.changed(revision, added.minus(removed));
  }

  @Override
  public void stateReplaced(MvccStore store) {
    followed = Tenants.NONE;
    followNew(store);
  }

  private void followNew(MvccStore store) {
    Tenants now = tenants();
    if (now == followed) {
      return;
    }
    for (Tenant tenant : now.byName().values()) {
      Tenant before = followed.byName().get(tenant.name());
      if (before == null || !before.prefix().equals(tenant.prefix())) {
        count(tenant, store);
      }
    }
    usages.keySet().retainAll(now.byName().keySet());
    followed = now;
  }

  private void count(Tenant tenant, MvccStore store) {
    TenantUsage usage = usage(tenant);
    int number = usage.beginCount();
    try {
      workers.execute(() -> count(tenant, store, usage, number));
    } catch (RejectedExecutionException closing) {
      // The member is shutting down, so the tenant's keys no longer need to be counted.
      usage.giveUp(number);
      usage.resumeWrites();
    }
  }

  private static void count(Tenant tenant, MvccStore store, TenantUsage usage, int number) {
    try {
      usage.counted(number, TenantCount.of(tenant.keys(), store::currentRevision, store::inspect));
    } catch (RuntimeException failure) {
      // Warn only if this was the latest count of the tenant's keys, which giveUp reports. A count
      // also fails when a Raft snapshot replaces and closes the store. That is harmless, because a
      // new count has begun by then.
      if (usage.giveUp(number)) {
        LOGGER.log(
            System.Logger.Level.WARNING,
            "cannot count the keys of tenant "
                + tenant.name()
                + ": its key and byte quotas are not enforced until this member restarts",
            failure);
      }
    } finally {
      usage.resumeWrites();
    }
  }
}

package io.holdfast.server.member.usecase;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.apply.RequestRules;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.lease.Lessor;
import io.holdfast.server.member.replica.CommandPath;
import io.holdfast.server.member.replica.LeaderCalls;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.ReadPath;
import io.holdfast.server.member.replica.WriteCheck;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.reserved.DefaultTtlLeases;
import io.holdfast.server.service.GrantedLease;
import io.holdfast.server.service.LeaseService;
import io.holdfast.server.service.LeaseTimeToLive;
import io.holdfast.server.service.Response;
import io.holdfast.server.transport.LeaseAuthority;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Leases: granted and revoked through the log, kept alive by whoever leads. */
record LeaseUseCases(
    MemberContext member,
    CommandPath commands,
    ReadPath reads,
    Lessor lessor,
    LeaderCalls<LeaseAuthority> leader,
    Caller caller)
    implements LeaseService {
  /** The memory of one lease in a list: its boxed ID, its message and its encoding. */
  private static final long LISTED_LEASE_BYTES = 80;

  @Override
  public LeaseService as(Caller other) {
    return other.equals(caller)
        ? this
        : new LeaseUseCases(member, commands, reads, lessor, leader, other);
  }

  @Override
  public CompletionStage<Response<GrantedLease>> grant(long leaseId, long ttlSeconds) {
    return commands.gate().pass(() -> checkAndGrant(leaseId, ttlSeconds));
  }

  private CompletionStage<Response<GrantedLease>> checkAndGrant(long leaseId, long ttlSeconds) {
    try {
      auth().checkLeases(caller);
    } catch (StoreException e) {
      return CompletableFuture.failedStage(e);
    }
    return commands.execute(
        caller,
        new Command.LeaseGrant(leaseId, ttlSeconds),
        done -> {
          CommandResult.LeaseGrant lease = (CommandResult.LeaseGrant) done;
          return new GrantedLease(lease.leaseId(), lease.ttlSeconds());
        });
  }

  /** The write check that settles the ID and the TTL of a new lease. */
  CompletionStage<Response<CommandResult>> checkGrant(WriteRequest write, WriteCheck.Next next) {
    if (!(write.command() instanceof Command.LeaseGrant asked)) {
      return next.proceed(write);
    }
    long ttlSeconds =
        RequestRules.grantedTtlSeconds(asked.ttlSeconds(), lessor.options().minimumTtlSeconds());
    if (auth().tenants().hasDefaultTtl() && DefaultTtlLeases.contains(asked.leaseId())) {
      throw EtcdError.LEASE_ALREADY_EXISTS.asException();
    }
    long id = asked.leaseId() == 0 ? chosenId() : asked.leaseId();
    return next.proceed(write.with(new Command.LeaseGrant(id, ttlSeconds)));
  }

  @Override
  public CompletionStage<Response<Void>> revoke(long leaseId) {
    try {
      auth().checkLeases(caller);
    } catch (StoreException e) {
      return CompletableFuture.failedStage(e);
    }
    return commands.execute(caller, new Command.LeaseRevoke(leaseId), done -> null);
  }

  @Override
  public CompletionStage<Response<Long>> keepAlive(long leaseId) {
    if (auth().isRoot(caller)) {
      return renew(leaseId);
    }
    try {
      auth().checkLeases(caller);
    } catch (StoreException e) {
      return CompletableFuture.failedStage(e);
    }
    // Whoever renews a lease keeps its keys.
    return leader
        .ask(asked -> asked.timeToLive(leaseId, true), Function.identity())
        .thenCompose(
            times -> {
              check(times, AccessKind.WRITE);
              return renew(leaseId);
            });
  }

  private CompletionStage<Response<Long>> renew(long leaseId) {
    return leader.ask(
        asked -> asked.keepAlive(leaseId), ttl -> new Response<>(member.header(), ttl));
  }

  @Override
  public CompletionStage<Response<LeaseTimeToLive>> timeToLive(long leaseId, boolean withKeys) {
    try {
      auth().checkUser(caller);
    } catch (StoreException e) {
      return CompletableFuture.failedStage(e);
    }
    return leader
        .ask(asked -> asked.timeToLive(leaseId, withKeys), Function.identity())
        .thenApply(
            times -> {
              check(times, AccessKind.READ);
              return new Response<>(member.header(), lease(leaseId, times));
            });
  }

  @Override
  public CompletionStage<Response<List<Long>>> leases() {
    return list(false);
  }

  @Override
  public CompletionStage<Response<List<Long>>> readableLeases() {
    return list(true);
  }

  private CompletionStage<Response<List<Long>>> list(boolean onlyReadable) {
    return reads.read(
        true,
        Optional.empty(),
        (store, meter) -> {
          AuthState state = auth();
          state.checkUser(caller);
          meter.examined(lessor.leaseCount());
          meter.add(LISTED_LEASE_BYTES * lessor.leaseCount());
          List<Long> ids = lessor.leases();
          if (onlyReadable && !state.isRoot(caller)) {
            ids.forEach(id -> meter.examined(lessor.keyCount(id)));
            ids = ids.stream().filter(id -> isReadable(state, id)).toList();
          }
          return new Response<>(member.header(store.currentRevision()), ids);
        });
  }

  /** A lease has no owner, so nothing shows whose it is while it has no keys. */
  private boolean isReadable(AuthState state, long leaseId) {
    List<Key> keys = lessor.unsortedKeys(leaseId);
    return !keys.isEmpty()
        && keys.stream()
            .allMatch(key -> state.allows(caller, KeyRange.single(key), AccessKind.READ));
  }

  private AuthState auth() {
    return member.applier().auth();
  }

  /** Keys' names are as much of a secret as their values. */
  private void check(Optional<LeaseAuthority.LeaseTimes> times, AccessKind kind) {
    AuthState state = auth();
    if (times.isPresent() && !state.isRoot(caller)) {
      for (byte[] key : times.get().keys()) {
        state.checkKeys(caller, KeyRange.single(key), kind);
      }
    }
  }

  private static LeaseTimeToLive lease(long leaseId, Optional<LeaseAuthority.LeaseTimes> times) {
    return times
        .map(
            known ->
                new LeaseTimeToLive(
                    leaseId, known.remainingSeconds(), known.grantedSeconds(), known.keys()))
        .orElseGet(() -> new LeaseTimeToLive(leaseId, -1, 0, List.of()));
  }

  /** Random, so that the log carries it and no member has to agree on a counter. */
  private long chosenId() {
    return member.environment().random().nextLong(1, DefaultTtlLeases.FIRST_ID);
  }
}

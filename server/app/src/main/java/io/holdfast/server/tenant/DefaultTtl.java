package io.holdfast.server.tenant;

import io.holdfast.server.apply.AppliedListener;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Tenant;
import io.holdfast.server.auth.Tenants;
import io.holdfast.server.error.Causes;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.lease.Lessor;
import io.holdfast.server.member.replica.CommandPath;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.WriteCheck;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.mvcc.CommittedRevision;
import io.holdfast.server.mvcc.Event;
import io.holdfast.server.mvcc.EventVisitor;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.reserved.CompanionKey;
import io.holdfast.server.reserved.DefaultTtlLeases;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Attaches a lease to keys that are put without one, if their tenant has a default TTL.
 *
 * <p>Each write of a key grants a new lease, for only that key and the key that stores its content
 * type. The member that received the write revokes the leases that the command did not use. The
 * leader revokes those whose key was overwritten or deleted. A lease that is missed, for example
 * when the leader changes, simply expires.
 *
 * <p>Checks run on any thread; applied changes are reported on the Raft loop.
 */
final class DefaultTtl implements AppliedListener, WriteCheck {
  private final MemberContext member;
  private final CommandPath commands;
  private final Lessor lessor;

  DefaultTtl(MemberContext member, CommandPath commands, Lessor lessor) {
    this.member = member;
    this.commands = commands;
    this.lessor = lessor;
  }

  /** Whether a lease ID is reserved for default TTLs. */
  private static boolean isReserved(long leaseId, Tenants tenants) {
    return tenants.hasDefaultTtl() && DefaultTtlLeases.contains(leaseId);
  }

  @Override
  public CompletionStage<Response<CommandResult>> check(WriteRequest write, Next next) {
    Tenants tenants = member.applier().auth().tenants();
    if (!tenants.hasDefaultTtl() || !(write.command() instanceof Operation operation)) {
      return next.proceed(write);
    }
    Grants grants = new Grants(write.caller(), tenants);
    grants.askFor(operation);
    return grants
        .all()
        .thenCompose(granted -> next.proceed(write.with((Command) grants.givenTo(operation))))
        .whenComplete(
            (response, failure) -> {
              if (failure == null) {
                grants.revokeUnused(operation, response.body());
              } else if (Causes.unwrap(failure) instanceof StoreException) {
                // Revoke the leases only after a definite refusal: a command whose outcome is
                // unknown may still need them.
                grants.revokeAllBut(Set.of());
              }
            });
  }

  @Override
  public void batchApplied(List<CommittedRevision> committed) {
    Tenants tenants = member.applier().auth().tenants();
    if (!tenants.hasDefaultTtl() || !lessor.isPrimary()) {
      return;
    }
    Set<Long> unused = new LinkedHashSet<>();
    EventVisitor collect =
        (position, event) -> {
          event
              .replaced()
              .map(Event.Replaced::leaseId)
              .filter(
                  leaseId ->
                      isReserved(leaseId, tenants)
                          && lessor.exists(leaseId)
                          && lessor.keyCount(leaseId) == 0)
              .ifPresent(unused::add);
          return true;
        };
    committed.forEach(revision -> member.store().forEachEvent(revision, collect));
    unused.forEach(this::revoke);
  }

  /** Revokes a lease without waiting. If that fails, the lease expires. */
  private void revoke(long leaseId) {
    commands.propose(new Command.LeaseRevoke(leaseId));
  }

  private CompletionStage<Long> grant(Caller caller, long ttlSeconds) {
    long leaseId =
        DefaultTtlLeases.FIRST_ID + member.environment().random().nextLong(DefaultTtlLeases.COUNT);
    Requester who = Requester.of(caller, Exemption.IMPLICIT_LEASE);
    return commands
        .chain()
        .submit(new WriteRequest(who, new Command.LeaseGrant(leaseId, ttlSeconds)))
        .thenApply(done -> leaseId)
        .exceptionallyCompose(
            failure ->
                Causes.unwrap(failure) instanceof StoreException refusal
                        && refusal.error() == EtcdError.LEASE_ALREADY_EXISTS
                    ? grant(caller, ttlSeconds)
                    : CompletableFuture.failedStage(failure));
  }

  /** The leases of one command, by the key that each is for. */
  private final class Grants {
    private final Caller caller;
    private final Tenants tenants;
    private final SortedMap<Key, CompletableFuture<Long>> leases = new TreeMap<>();

    Grants(Caller caller, Tenants tenants) {
      this.caller = caller;
      this.tenants = tenants;
    }

    /**
     * Returns the tenant whose default TTL applies to a put, so that the put needs a new lease.
     * That includes a put that names a lease granted earlier for a default TTL: that lease may be
     * about to be revoked, which would delete the key.
     */
    private Optional<Tenant> mortalOwner(Command.Put put) {
      return put.ignoreLease() || (put.leaseId() != 0 && !isReserved(put.leaseId(), tenants))
          ? Optional.empty()
          : tenants
              .ownerOf(KeyRange.single(put.key()))
              .filter(tenant -> tenant.defaultTtlSeconds() > 0);
    }

    void askFor(Operation operation) {
      if (operation instanceof Command.Put put) {
        Optional<Tenant> owner = mortalOwner(put);
        if (owner.isPresent() && !leases.containsKey(holder(put))) {
          leases.put(
              holder(put), grant(caller, owner.get().defaultTtlSeconds()).toCompletableFuture());
        }
      } else if (operation instanceof Command.Txn txn) {
        txn.success().forEach(this::askFor);
        txn.failure().forEach(this::askFor);
      }
    }

    /** Completes when each lease is granted or has failed. */
    CompletionStage<Void> all() {
      return CompletableFuture.allOf(leases.values().toArray(CompletableFuture<?>[]::new));
    }

    Operation givenTo(Operation operation) {
      if (operation instanceof Command.Put put && mortalOwner(put).isPresent()) {
        long leaseId = leases.get(holder(put)).join();
        return new Command.Put(
            put.key(), put.value(), leaseId, put.previousWanted(), put.ignoreValue(), false);
      }
      if (operation instanceof Command.Txn txn) {
        return new Command.Txn(
            txn.compares(),
            txn.success().stream().map(this::givenTo).toList(),
            txn.failure().stream().map(this::givenTo).toList());
      }
      return operation;
    }

    void revokeUnused(Operation operation, CommandResult result) {
      Set<Key> written = new TreeSet<>();
      collectWritten(operation, result, written);
      revokeAllBut(written);
    }

    private void collectWritten(Operation operation, CommandResult result, Set<Key> written) {
      if (operation instanceof Command.Put put && mortalOwner(put).isPresent()) {
        written.add(holder(put));
      } else if (operation instanceof Command.Txn txn && result instanceof CommandResult.Txn done) {
        List<Operation> branch = txn.branch(done.succeeded());
        for (int i = 0; i < branch.size(); i++) {
          if (done.results().get(i) instanceof CommandResult inner) {
            collectWritten(branch.get(i), inner, written);
          }
        }
      }
    }

    void revokeAllBut(Set<Key> written) {
      leases.forEach(
          (key, lease) -> {
            if (!written.contains(key) && !lease.isCompletedExceptionally()) {
              revoke(lease.join());
            }
          });
    }
  }

  /**
   * Returns the key whose lease a put uses. A key that stores a content type shares the lease of
   * the key that it describes.
   */
  private static Key holder(Command.Put put) {
    return CompanionKey.owner(put.key().bytes()).map(Key::of).orElse(put.key());
  }
}

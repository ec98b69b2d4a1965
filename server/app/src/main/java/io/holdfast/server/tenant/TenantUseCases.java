package io.holdfast.server.tenant;

import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Tenant;
import io.holdfast.server.member.FeatureContext;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.ReadPath;
import io.holdfast.server.member.usecase.AuthChanges;
import io.holdfast.server.member.usecase.OtherMembers;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Response;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Changes tenants through the Raft log, and lists them. */
public final class TenantUseCases {
  private final MemberContext member;
  private final AuthChanges changes;
  private final ReadPath reads;
  private final QuotaEnforcer quotas;
  private final OtherMembers others;

  TenantUseCases(FeatureContext context, QuotaEnforcer quotas) {
    this.member = context.member();
    this.changes = new AuthChanges(member, context.replica().commands());
    this.reads = context.replica().reads();
    this.others = context.useCases().others();
    this.quotas = quotas;
  }

  /** Adds a tenant, or replaces the one with its name. Requires root. */
  public CompletionStage<Response<Void>> set(Caller caller, Tenant tenant) {
    return change(caller, new Command.TenantSet(tenant));
  }

  /** Deletes a tenant and keeps its keys. Requires root. */
  public CompletionStage<Response<Void>> delete(Caller caller, String name) {
    return change(caller, new Command.TenantDelete(name));
  }

  private CompletionStage<Response<Void>> change(Caller caller, Command command) {
    return changes
        .make(caller, command)
        .thenCompose(response -> others.awaitCurrent().thenApply(missing -> response));
  }

  /** Describes the tenants that a role owns. */
  List<String> ownedBy(String role) {
    return member.applier().auth().tenants().byName().values().stream()
        .filter(tenant -> tenant.owner().equals(role))
        .map(tenant -> "tenant " + tenant.name())
        .toList();
  }

  /** Lists tenants by name. Users other than root see those that they own. */
  public CompletionStage<Response<List<TenantStats>>> list(Caller caller) {
    return list(caller, new byte[0]);
  }

  /**
   * Lists the tenants that the caller owns, or all for root. The tenant that owns {@code key} is
   * listed too if the caller may write that key. Of its statistics, only the number of keys and
   * bytes are then filled in.
   *
   * @param key a key whose tenant is of interest; empty for none
   */
  public CompletionStage<Response<List<TenantStats>>> list(Caller caller, byte[] key) {
    return reads.read(
        true,
        false,
        store -> {
          AuthState state = member.applier().auth();
          state.checkUser(caller);
          return new Response<>(
              member.header(store.currentRevision()),
              quotas.stats().stream()
                  .flatMap(
                      stats ->
                          maySee(state, caller, stats.tenant())
                              ? Stream.of(stats)
                              : room(state, caller, stats, key).stream())
                  .toList());
        });
  }

  private static Optional<TenantStats> room(
      AuthState state, Caller caller, TenantStats stats, byte[] key) {
    return Optional.of(key)
        .filter(given -> given.length > 0)
        .map(KeyRange::single)
        .filter(
            range -> stats.tenant().owns(range) && state.allows(caller, range, AccessKind.WRITE))
        .map(any -> new TenantStats(stats.tenant(), stats.keys(), stats.bytes(), 0, 0, 0, 0));
  }

  private static boolean maySee(AuthState state, Caller caller, Tenant tenant) {
    return !state.isEnabled() || state.isRoot(caller) || state.hasRole(caller, tenant.owner());
  }
}

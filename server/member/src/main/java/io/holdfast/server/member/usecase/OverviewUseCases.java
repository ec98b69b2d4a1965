package io.holdfast.server.member.usecase;

import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Permission;
import io.holdfast.server.auth.Privilege;
import io.holdfast.server.backupfile.NewestBackup;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Extensions;
import io.holdfast.server.service.overview.CallerRights;
import io.holdfast.server.service.overview.MemberStanding;
import io.holdfast.server.service.overview.OverviewService;
import io.holdfast.server.tls.CertificateExpiry;
import io.holdfast.server.transport.Integrity;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * Provides a caller's permissions, from this member's state, and the statistics of the other
 * members, over the peer port.
 */
public final class OverviewUseCases implements OverviewService {
  private static final long PATIENCE_SECONDS = 2;

  private final MemberContext member;
  private final LongFunction<Integrity> others;
  private final Extensions extensions;

  OverviewUseCases(MemberContext member, LongFunction<Integrity> others, Extensions extensions) {
    this.extensions = extensions;
    this.member = member;
    this.others = others;
  }

  @Override
  public CallerRights rightsOf(Caller caller) {
    AuthState state = member.applier().auth();
    List<Privilege> privileges =
        Stream.of(Privilege.values()).filter(one -> state.hasPrivilege(caller, one)).toList();
    if (state.isRoot(caller)) {
      return new CallerRights(
          true, List.of(new Permission(KeyRange.all(), AccessKind.READ_WRITE)), privileges);
    }
    return new CallerRights(
        false,
        state.roles().values().stream()
            .filter(role -> role.extension().forGuests() || state.hasRole(caller, role.name()))
            .flatMap(role -> state.flattened(role.name()).permissions().stream())
            .distinct()
            .toList(),
        privileges);
  }

  /** Returns the statistics that this member reports about itself. */
  public Integrity.Usage usage() {
    return new Integrity.Usage(
        member.applier().appliedIndex(),
        member.applier().backend().logicalBytes(),
        member.config().shownQuotaBytes(),
        extensions.all(NewestBackup.Source.class).stream()
            .map(NewestBackup.Source::get)
            .reduce(NewestBackup::and),
        extensions
            .find(CertificateExpiry.Source.class)
            .map(CertificateExpiry.Source::get)
            .orElse(List.of()));
  }

  @Override
  public CompletionStage<MemberStanding> standingOf(long memberId) {
    if (memberId == member.header().memberId()) {
      return CompletableFuture.completedStage(figures(usage()));
    }
    return others
        .apply(memberId)
        .report(0)
        .thenApply(report -> figures(report.usage().orElseThrow()))
        .toCompletableFuture()
        .orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS)
        .exceptionally(unreachable -> new MemberStanding.Silent());
  }

  private static MemberStanding figures(Integrity.Usage usage) {
    return new MemberStanding.Figures(
        usage.appliedIndex(),
        usage.sizeBytes(),
        usage.quotaBytes(),
        usage.backup(),
        usage.certificates());
  }
}

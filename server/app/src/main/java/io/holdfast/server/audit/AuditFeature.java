package io.holdfast.server.audit;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.holdfast.api.holdfastpb.AuditGrpc;
import io.holdfast.server.auth.Privilege;
import io.holdfast.server.grpc.GrpcFeature;
import io.holdfast.server.grpc.Rpc;
import io.holdfast.server.member.FeatureContext;
import io.holdfast.server.member.config.AuditOptions;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.opening.Resources;
import io.holdfast.server.ops.MetricSource;
import io.holdfast.server.service.RequestObserver;
import java.util.List;
import java.util.Optional;

/** Installs the audit log if it is configured, and its API in any case. */
public final class AuditFeature implements GrpcFeature {
  private Optional<AuditLog> log = Optional.empty();

  @Override
  public void open(MemberConfig config, Resources resources) {
    log =
        config.option(AuditOptions.class).map(file -> AuditLog.open(file.path(), file.rotation()));
    // When the member closes, sync the audit log but leave it open: calls can still be denied, and
    // audited, until the process exits.
    log.ifPresent(file -> resources.<AutoCloseable>opened(file::sync));
  }

  @Override
  public void install(FeatureContext context) {
    MemberConfig config = context.member().config();
    // In simulation tests, the configuration supplies an audit trail that replaces the file.
    Optional<AuditTrail> trail = config.option(AuditTrail.class).or(() -> log);
    log.ifPresent(file -> context.add(MetricSource.class, file::addMetrics));
    trail.ifPresent(enabled -> record(context, enabled));
    AuditGrpcService service = new AuditGrpcService(trail, context.useCases().auth());
    context.add(BindableService.class, context.resources().opened(service));
  }

  private static void record(FeatureContext context, AuditTrail trail) {
    context.member().applier().follow(AuditedCommands.resume(trail, context.replica()));
    context.add(RequestObserver.class, new AuditedRequests(trail));
    context.add(ServerInterceptor.class, new AuditInterceptor(trail, context.useCases().auth()));
  }

  @Override
  public List<Rpc> rpcs() {
    return List.of(
        Rpc.forPrivilege(Privilege.AUDIT, "audit/read", AuditGrpc.getReadMethod()),
        Rpc.forUsers("audit/authors", AuditGrpc.getAuthorsMethod(), Rpc.Trait.READ_ONLY));
  }
}

package io.holdfast.server.configuration.api.rollout;

import io.grpc.stub.StreamObserver;
import io.holdfast.api.etcdserverpb.ResponseHeader;
import io.holdfast.api.holdfastpb.AlertReportRequest;
import io.holdfast.api.holdfastpb.AlertsGrpc;
import io.holdfast.api.holdfastpb.AlertsRequest;
import io.holdfast.api.holdfastpb.AlertsResponse;
import io.holdfast.server.configuration.api.Calls;
import io.holdfast.server.configuration.change.usecase.AlertUseCases;
import io.holdfast.server.grpc.Answers;
import java.util.List;
import java.util.Set;

/** Implements the gRPC service {@code holdfastpb.Alerts}. */
public final class AlertsGrpcService extends AlertsGrpc.AlertsImplBase {
  private final AlertUseCases alerts;

  public AlertsGrpcService(AlertUseCases alerts) {
    this.alerts = alerts;
  }

  @Override
  public void report(AlertReportRequest request, StreamObserver<AlertsResponse> observer) {
    AlertUseCases.Report report =
        new AlertUseCases.Report(
            request.getLayer(),
            request.getFiringList().stream()
                .map(
                    one ->
                        new AlertUseCases.Firing(
                            one.getFingerprint(), one.getName(), one.getSummary()))
                .toList(),
            Set.copyOf(request.getResolvedList()),
            request.getTtlSeconds());
    Answers.send(
        observer, () -> alerts.report(Calls.requester(), report), AlertsGrpcService::response);
  }

  @Override
  public void list(AlertsRequest request, StreamObserver<AlertsResponse> observer) {
    Answers.send(
        observer,
        () -> alerts.list(Calls.requester(), request.getLayer(), request.getName()),
        AlertsGrpcService::response);
  }

  @Override
  public void clear(AlertsRequest request, StreamObserver<AlertsResponse> observer) {
    Answers.send(
        observer,
        () -> alerts.clear(Calls.requester(), request.getLayer(), request.getName()),
        AlertsGrpcService::response);
  }

  private static AlertsResponse response(ResponseHeader header, List<AlertUseCases.Listed> all) {
    AlertsResponse.Builder response = AlertsResponse.newBuilder().setHeader(header);
    for (AlertUseCases.Listed one : all) {
      response
          .addAlertsBuilder()
          .setFingerprint(one.alert().fingerprint())
          .setName(one.alert().name())
          .setSummary(one.alert().summary())
          .setLayer(one.layer())
          .setUser(one.user())
          .setSinceMillis(one.alert().sinceMillis())
          .setExpiresMillis(one.alert().expiresMillis())
          .setIgnored(one.ignored());
    }
    return response.build();
  }
}

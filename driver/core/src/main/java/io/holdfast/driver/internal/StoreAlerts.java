package io.holdfast.driver.internal;

import io.holdfast.api.holdfastpb.AlertsGrpc;
import io.holdfast.api.holdfastpb.AlertsRequest;
import io.holdfast.api.holdfastpb.AlertsResponse;
import io.holdfast.driver.rollout.Alerts;
import java.time.Instant;
import java.util.List;

/** Implements {@link Alerts} with gRPC calls to the store. */
record StoreAlerts(AdministrativeCalls calls) implements Alerts {
  @Override
  public List<Alert> list(String layer) {
    AlertsRequest request = AlertsRequest.newBuilder().setLayer(layer).build();
    return alerts(calls.read("alerts.list", AlertsGrpc.getListMethod(), request));
  }

  @Override
  public List<Alert> clear(String layer, String name) {
    AlertsRequest request = AlertsRequest.newBuilder().setLayer(layer).setName(name).build();
    return alerts(calls.change("alerts.clear", AlertsGrpc.getClearMethod(), request));
  }

  private static List<Alert> alerts(AlertsResponse response) {
    return response.getAlertsList().stream()
        .map(
            one ->
                new Alert(
                    one.getLayer(),
                    one.getName(),
                    one.getSummary(),
                    one.getFingerprint(),
                    one.getUser(),
                    Instant.ofEpochMilli(one.getSinceMillis()),
                    Instant.ofEpochMilli(one.getExpiresMillis()),
                    one.getIgnored()))
        .toList();
  }
}

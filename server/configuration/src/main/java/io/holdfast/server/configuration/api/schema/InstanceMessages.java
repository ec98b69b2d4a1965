package io.holdfast.server.configuration.api.schema;

import io.holdfast.api.etcdserverpb.ResponseHeader;
import io.holdfast.api.holdfastpb.InstancesResponse;
import io.holdfast.api.holdfastpb.RunningInstance;
import io.holdfast.server.configuration.check.instance.InstanceTable;

/**
 * Converts between the list of running application instances, with the state of their properties,
 * and the gRPC messages that carry it.
 */
final class InstanceMessages {
  private InstanceMessages() {}

  static InstancesResponse response(ResponseHeader header, InstanceTable table) {
    InstancesResponse.Builder response =
        InstancesResponse.newBuilder()
            .setHeader(header)
            .setPermitted(table.permitted())
            .setInvalid(table.invalid());
    table.instances().forEach(one -> response.addInstances(instance(one)));
    table.sets().forEach(set -> set.stream().forEach(response.addSetsBuilder()::addInstances));
    for (InstanceTable.PropertyState one : table.states()) {
      response
          .addStatesBuilder()
          .setProperty(one.property())
          .setState(one.verdict().state())
          .setDetail(one.verdict().detail())
          .setSet(one.set());
    }
    return response.build();
  }

  private static RunningInstance instance(InstanceTable.Instance one) {
    RunningInstance.Builder instance =
        RunningInstance.newBuilder()
            .setApplication(one.application())
            .setName(one.name())
            .setRevision(one.revision())
            .setSince(one.since())
            .addAllLayers(one.layers())
            .setState(one.state())
            .addAllRestartRequired(one.restartRequired())
            .addAllStartFallback(one.startFallback())
            .addAllOverridden(one.overridden())
            .setSelected(one.selected());
    one.rejected()
        .forEach(
            rejection ->
                instance
                    .addRejectedBuilder()
                    .setTarget(rejection.target())
                    .setReason(rejection.reason()));
    return instance.build();
  }
}

package io.holdfast.server.cli.application;

import com.google.common.collect.Lists;
import io.holdfast.api.holdfastpb.EffectiveProperty;
import io.holdfast.api.holdfastpb.InstancesRequest;
import io.holdfast.api.holdfastpb.RunningInstance;
import io.holdfast.api.holdfastpb.SchemasGrpc;
import io.holdfast.driver.Connection;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.cli.admin.PropertyOutcome.Reader;
import io.holdfast.server.cli.rpc.ApplicationCalls;
import io.holdfast.server.cli.rpc.StoreQueries;
import io.holdfast.server.property.PropertyUpdate;
import java.util.List;
import java.util.Optional;

/** Finds the running instances that read a layer, and the key that gives them a property. */
final class PropertyReaders {
  private record Group(ApplicationKeys application, List<String> profiles) {}

  private PropertyReaders() {}

  /** Returns one reader for each application and list of profiles that has such an instance. */
  static List<Reader> of(Connection store, ApplicationKeys owner, String layer, String name) {
    boolean shared =
        owner.isShared()
            || StoreQueries.sharedLayerUsers(store, owner.root()).containsKey(owner.application());
    InstancesRequest request =
        InstancesRequest.newBuilder().setApplication(shared ? "" : owner.application()).build();
    return ApplicationCalls.read(store, SchemasGrpc.getInstancesMethod(), request)
        .getInstancesList()
        .stream()
        .filter(instance -> instance.getLayersList().contains(layer))
        .map(instance -> groupOf(owner.root(), instance))
        .distinct()
        .map(group -> reader(store, group, name))
        .toList();
  }

  private static Group groupOf(String root, RunningInstance instance) {
    ApplicationKeys keys = new ApplicationKeys(root, instance.getApplication());
    return new Group(
        keys,
        Lists.reverse(instance.getLayersList()).stream()
            .filter(keys::isOwn)
            .flatMap(layer -> keys.profileOf(layer).stream())
            .filter(profile -> !profile.isEmpty())
            .toList());
  }

  private static Reader reader(Connection store, Group group, String name) {
    Optional<EffectiveProperty> found =
        PropertyUpdate.named(
                name, NamedProperty.table(store, group.application, group.profiles, false, true))
            .stream()
            .filter(EffectiveProperty::hasSource)
            .findFirst();
    return new Reader(
        group.application,
        group.profiles,
        found.map(EffectiveProperty::getName).orElse(name),
        found.map(one -> one.getSource().getKey()));
  }
}

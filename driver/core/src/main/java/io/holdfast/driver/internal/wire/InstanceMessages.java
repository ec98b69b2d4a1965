package io.holdfast.driver.internal.wire;

import io.holdfast.api.holdfastpb.InstanceSet;
import io.holdfast.api.holdfastpb.InstancesResponse;
import io.holdfast.api.holdfastpb.PropertyState;
import io.holdfast.api.holdfastpb.RunningInstance;
import io.holdfast.driver.admin.InstanceStates;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Decodes the store's response about running application instances, which says what state each
 * configuration property has on them, such as applied or rejected.
 */
public final class InstanceMessages {
  private InstanceMessages() {}

  /**
   * Converts a response to the states, such as applied or rejected, that each property has on the
   * running application instances. Only instances with the requested profiles are included. Each
   * state lists the names of its instances; to save memory, equal lists are shared.
   */
  public static InstanceStates states(InstancesResponse response) {
    List<List<String>> sets =
        response.getSetsList().stream().map(set -> names(set, response)).toList();
    Map<String, List<InstanceStates.State>> properties =
        response.getStatesList().stream()
            .collect(
                Collectors.groupingBy(
                    PropertyState::getProperty,
                    Collectors.mapping(
                        one ->
                            new InstanceStates.State(
                                one.getState(), one.getDetail(), sets.get(one.getSet())),
                        Collectors.toUnmodifiableList())));
    return new InstanceStates(
        response.getPermitted(),
        response.getInvalid(),
        response.getInstancesList().stream()
            .filter(RunningInstance::getSelected)
            .map(one -> new InstanceStates.Instance(one.getName(), one.getStartFallbackList()))
            .toList(),
        properties);
  }

  private static List<String> names(InstanceSet set, InstancesResponse response) {
    return List.copyOf(
        set.getInstancesList().stream().map(at -> response.getInstances(at).getName()).toList());
  }
}

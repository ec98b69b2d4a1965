package io.holdfast.driver.admin;

import java.util.List;
import java.util.Map;

/**
 * The state of an application's properties, such as applied or rejected, as reported by its running
 * instances that have the requested profiles.
 *
 * @param permitted false if the user may read none of the instance reports
 * @param invalid the number of report keys whose value is not a valid report
 * @param properties the states of each property that has any, by its name
 */
public record InstanceStates(
    boolean permitted, int invalid, List<Instance> instances, Map<String, List<State>> properties) {

  /**
   * A running instance of the application whose active profiles are exactly those given to {@link
   * Schemas#instanceStates}.
   *
   * @param startFallback the properties for which the instance started with the values of the last
   *     successful start instead of the stored ones, because an earlier start had failed
   */
  public record Instance(String name, List<String> startFallback) {
    /** Copies the list. */
    public Instance {
      startFallback = List.copyOf(startFallback);
    }
  }

  /**
   * The state of a property on some instances.
   *
   * @param state {@code applied}, {@code startup}, {@code build-time}, {@code overridden}, {@code
   *     rejected}, {@code unread}, {@code unchanged}, {@code pending} or {@code received}
   * @param detail the source or the code that causes the state, or the reason; may be empty
   * @param instances their names; empty for an earlier rejection that no running instance reports
   */
  public record State(String state, String detail, List<String> instances) {
    /** Copies the list. */
    public State {
      instances = List.copyOf(instances);
    }
  }

  /** Copies the collections. */
  public InstanceStates {
    instances = List.copyOf(instances);
    properties = Map.copyOf(properties);
  }
}

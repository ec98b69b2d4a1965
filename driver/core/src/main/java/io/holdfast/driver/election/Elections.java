package io.holdfast.driver.election;

/** The elections of one application and profile, which CDI and Spring inject. Thread-safe. */
@FunctionalInterface
public interface Elections {
  /** Returns the election with this name. Does not contact the store. */
  Election election(String name);
}

package io.holdfast.server.cli.admin;

import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.InstanceStates;
import io.holdfast.driver.admin.InstanceStates.State;
import io.holdfast.driver.admin.Schemas;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.rollout.Evidence;
import io.holdfast.server.cli.access.CommandFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Waits briefly for the instances that a new value reaches, and prints what they did with it. */
public final class PropertyOutcome {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final Set<String> WITHOUT_EFFECT =
      Set.of(Evidence.State.OVERRIDDEN.label(), Evidence.State.BUILD_TIME.label());
  private static final Set<String> IN_EFFECT =
      Set.of(Evidence.State.APPLIED.label(), Evidence.State.UNCHANGED.label());
  private static final Set<String> READ =
      Set.of(Evidence.State.APPLIED.label(), Evidence.State.STARTUP.label());

  /**
   * The instances of an application under some profiles.
   *
   * @param name the application's spelling of the property's name
   * @param key the key from which they get the property, if there is one
   */
  public record Reader(
      ApplicationKeys application, List<String> profiles, String name, Optional<String> key) {}

  private final Schemas schemas;
  private final StoreOptions output;
  private final String name;
  private final Duration waitMax;
  private final Supplier<List<Reader>> readers;
  private final Set<String> warnings = new LinkedHashSet<>();
  private Optional<String> restartAdvice = Optional.empty();

  public PropertyOutcome(
      Connection store,
      StoreOptions output,
      String name,
      Duration waitMax,
      Supplier<List<Reader>> readers) {
    this.waitMax = waitMax;
    this.schemas = Administration.of(store).schemas();
    this.output = output;
    this.name = name;
    this.readers = readers;
  }

  /** Adds the plan's note on a restart, which is left out if all instances use the value. */
  public void adviseRestart(Optional<String> note) {
    restartAdvice = note;
  }

  /**
   * Reports on the value of a key, and fails if no instance can use it.
   *
   * @param revision that of the write; null if the value was stored already
   * @param misspelled finds the property whose name this one probably misspells
   */
  public int ofValue(
      String key, Long revision, Supplier<Optional<String>> misspelled, String remedy) {
    Instances instances = await(Optional.of(key));
    Optional<String> meant = orWarn(misspelled).flatMap(found -> found);
    List<String> notes = instances.notes(name);
    List<State> states =
        print(
            instances, revision, notes.isEmpty() ? List.of("stored; no instance reports") : notes);
    requireNoRejection(states, "the value is rejected", remedy);
    if (!states.isEmpty() && states.stream().map(State::state).allMatch(WITHOUT_EFFECT::contains)) {
      throw CommandFailure.failed("no running instance can use the value", remedy);
    }
    if (meant.isPresent() && states.stream().map(State::state).noneMatch(READ::contains)) {
      throw CommandFailure.failed(
          "nothing is known to read " + name + "; did you mean " + meant.get() + "?", remedy);
    }
    return 0;
  }

  /** Reports on a removal, and fails if an instance rejects the value that is left. */
  public int ofRemoval(String layer, long revision, String remedy) {
    Instances instances = await(Optional.empty());
    List<String> notes = new ArrayList<>(List.of("removed from " + layer));
    notes.addAll(instances.notes(name));
    requireNoRejection(
        print(instances, revision, notes), "the remaining value is rejected", remedy);
    return 0;
  }

  private List<State> print(Instances instances, Long revision, List<String> notes) {
    if (instances.states().instances().isEmpty()
        || !IN_EFFECT.containsAll(instances.byState(name).keySet())) {
      restartAdvice.ifPresent(output::complain);
    }
    warnings.forEach(output::complain);
    output.print(
        CommandOutput.line(
            name + ": " + String.join("; ", notes),
            JsonText.object(
                "name", name, "revision", revision, "instances", instances.byState(name))));
    return instances.states().properties().get(name);
  }

  private static void requireNoRejection(List<State> states, String message, String remedy) {
    for (State one : states) {
      if (one.state().equals(Evidence.State.REJECTED.label())) {
        throw CommandFailure.failed(
            message + (one.detail().isEmpty() ? "" : ": " + one.detail()), remedy);
      }
    }
  }

  private Instances await(Optional<String> key) {
    long startNanos = System.nanoTime();
    List<Reader> all = orWarn(readers).orElse(List.of());
    Instances instances = read(all, key);
    while (instances.byState(name).containsKey("pending")
        && System.nanoTime() - startNanos < waitMax.toNanos()) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      instances = read(all, key);
    }
    return instances;
  }

  /** Combines the states of all readers. Those that get another key's value are overridden. */
  private Instances read(List<Reader> all, Optional<String> key) {
    List<InstanceStates.Instance> instances = new ArrayList<>();
    List<State> states = new ArrayList<>();
    for (Reader reader : all) {
      Optional<InstanceStates> found = orWarn(() -> statesOf(reader));
      if (found.isEmpty()) {
        continue;
      }
      instances.addAll(found.get().instances());
      if (key.isEmpty() || key.equals(reader.key)) {
        states.addAll(found.get().properties().getOrDefault(reader.name, List.of()));
      } else {
        states.add(
            new State(
                Evidence.State.OVERRIDDEN.label(),
                reader.key.orElse("another layer"),
                found.get().instances().stream().map(InstanceStates.Instance::name).toList()));
      }
    }
    return new Instances(new InstanceStates(true, 0, instances, Map.of(name, states)));
  }

  private InstanceStates statesOf(Reader reader) {
    ApplicationKeys keys = reader.application;
    return Instances.read(
            () -> schemas.instanceStates(keys.root(), keys.application(), reader.profiles, ""),
            keys.application(),
            warnings::add)
        .states();
  }

  /** The value is stored, so a failure to read must not look like a failed write. */
  private <T> Optional<T> orWarn(Supplier<T> reading) {
    try {
      return Optional.of(reading.get());
    } catch (HoldfastException failed) {
      warnings.add("warning: instances are left out: " + failed.summary());
      return Optional.empty();
    }
  }
}

package io.holdfast.spring.internal.live;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The work that one bean, field or other {@link Target} has prepared for a configuration change.
 */
final class Update {
  final Target target;
  final Change change;
  final List<Change.Effect> effects;

  /** The normalized names of the properties that the target has read. */
  final Set<String> read = new HashSet<>();

  /** The actions that apply the change. They run once everything affected has accepted it. */
  final List<Runnable> actions = new ArrayList<>();

  /** For each stored property, the code that keeps its earlier value until a restart. */
  final Map<String, List<StartupRead>> kept = new HashMap<>();

  private final StorePropertySource source;

  Update(StorePropertySource source, Target target, Change change) {
    this.source = source;
    this.target = target;
    this.change = change;
    this.effects = change.effectsOn(target);
  }

  <T> T withOldValues(Supplier<T> code) {
    return source.with(change.before, read, code);
  }

  <T> T withNewValues(Supplier<T> code) {
    return source.with(change.after, read, code);
  }

  /**
   * Records that some changed properties need a restart, because startup code keeps their earlier
   * values.
   *
   * @param code the startup code that has read the properties and will not read them again
   * @param used the changed properties; those that this update's bean or field has not read are
   *     skipped
   */
  void keptBy(Collection<StartupRead> code, List<Change.Effect> used) {
    used.stream()
        .filter(effect -> read.contains(effect.uniform()))
        .flatMap(effect -> effect.causes().stream())
        .forEach(name -> kept.computeIfAbsent(name, first -> new ArrayList<>()).addAll(code));
  }
}

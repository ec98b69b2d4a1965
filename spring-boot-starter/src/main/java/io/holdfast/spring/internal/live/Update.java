package io.holdfast.spring.internal.live;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** What one target will do for a change. */
final class Update {
  final Target target;
  final Change change;
  final List<Change.Effect> effects;

  /** The uniform names that the target has read. */
  final Set<String> read = new HashSet<>();

  /** Run once every target has accepted the change. */
  final List<Runnable> actions = new ArrayList<>();

  /** By stored property, the code that keeps an earlier value. */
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

  /** Notes startup code that has used these properties, as far as the target reads them. */
  void keptBy(Collection<StartupRead> code, List<Change.Effect> used) {
    used.stream()
        .filter(effect -> read.contains(effect.uniform()))
        .flatMap(effect -> effect.causes().stream())
        .forEach(name -> kept.computeIfAbsent(name, first -> new ArrayList<>()).addAll(code));
  }
}

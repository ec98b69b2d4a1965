package io.holdfast.spring.internal.live;

import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.spring.internal.Declaration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The difference between two sets of stored values, as far as the application can see it. */
final class Change {
  /**
   * A property whose value changes.
   *
   * @param uniform its normalized name, which is equal for all spellings
   * @param causes the stored properties that change it: itself, or those that it refers to
   */
  record Effect(String name, String uniform, Set<String> causes) {}

  final Values before;
  final Values after;

  /**
   * The names of the stored properties that this change adds, alters or removes. This includes
   * properties that a property source of higher priority overrides.
   */
  final Set<String> names = new TreeSet<>();

  final List<Effect> effects = new ArrayList<>();

  /**
   * The properties whose value is the same but whose order has changed. That affects only a
   * {@code @ConfigurationProperties} object that binds them to a map.
   */
  private final List<Effect> moves;

  Change(Sources sources, Values before, Values after) {
    this.before = before;
    this.after = after;
    Map<String, Set<String>> direct = new HashMap<>();
    for (String name : before.snapshot.differences(after.snapshot)) {
      if (!ProfileNames.isMarked(name)
          && (before.snapshot.differsIn(name, after.snapshot)
              || before.movedRulesIn(after).contains(name))) {
        names.add(name);
        if (!Values.isReserved(name) && sources.overriding(name, sources.store()).isEmpty()) {
          String uniform = SpringNames.uniform(name);
          direct.computeIfAbsent(uniform, first -> new TreeSet<>()).add(name);
          effects.add(new Effect(name, uniform, Set.of(name)));
        }
      }
    }
    moves =
        before.movedIn(after, name -> SpringNames.ancestors(name).stream().findFirst()).stream()
            .filter(name -> !names.contains(name))
            .map(name -> new Effect(name, SpringNames.uniform(name), Set.of(name)))
            .toList();
    if (!direct.isEmpty()) {
      sources
          .referringTo(direct.keySet(), after)
          .forEach(
              (name, referenced) ->
                  effects.add(
                      new Effect(
                          name,
                          SpringNames.uniform(name),
                          referenced.stream()
                              .flatMap(one -> direct.get(one).stream())
                              .collect(Collectors.toSet()))));
    }
  }

  List<Effect> effectsOn(Target target) {
    boolean binds =
        !moves.isEmpty()
            && target.declarations().stream().anyMatch(Declaration.Group.class::isInstance);
    return Stream.concat(effects.stream(), binds ? moves.stream() : Stream.empty())
        .filter(effect -> target.reads(effect.uniform))
        .toList();
  }
}

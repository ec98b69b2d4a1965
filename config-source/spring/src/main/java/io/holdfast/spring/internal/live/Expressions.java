package io.holdfast.spring.internal.live;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Tracks which properties some {@code @Value} expressions refer to. Not thread-safe. */
final class Expressions {
  private final BeanTracker beans;
  private final List<String> texts;
  private Optional<Set<String>> inputs = Optional.empty();

  Expressions(BeanTracker beans, List<String> texts) {
    this.beans = beans;
    this.texts = texts;
  }

  boolean reads(String name) {
    if (inputs.isEmpty()) {
      inputs = Optional.of(inputsWith(beans.updater.source().current()));
    }
    return inputs.orElseThrow().contains(name);
  }

  /**
   * Recomputes which properties the {@code @Value} expressions depend on. A change can alter that,
   * because a value may contain placeholders. Until the change is applied, the dependencies under
   * both the old and the new values count.
   */
  void prepare(Update update) {
    Set<String> next = inputsWith(update.change.after);
    Set<String> both = inputsWith(update.change.before);
    both.addAll(next);
    inputs = Optional.of(both);
    update.actions.add(() -> inputs = Optional.of(next));
  }

  private Set<String> inputsWith(Values values) {
    Set<String> names = new HashSet<>();
    texts.forEach(
        text ->
            names.addAll(
                beans
                    .updater
                    .sources()
                    .references(values, () -> beans.factory.resolveEmbeddedValue(text))));
    return names;
  }
}

package io.holdfast.spring.internal.live;

import io.holdfast.formats.keys.SpringNames;
import io.holdfast.spring.internal.Declaration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** Updates all {@code Live} objects of one expression or {@code @ConfigurationProperties} type. */
final class LiveTarget implements Target {
  private final BeanTracker beans;
  private final Class<?> type;
  private final Declaration declaration;
  private final Supplier<Object> evaluation;
  private final Expressions expressions;
  private final Instances<LiveHolder<Object>> holders = new Instances<>();

  LiveTarget(
      BeanTracker beans, Class<?> type, Declaration declaration, Supplier<Object> evaluation) {
    this.beans = beans;
    this.type = type;
    this.declaration = declaration;
    this.evaluation = evaluation;
    this.expressions =
        new Expressions(
            beans,
            declaration instanceof Declaration.Value value
                ? List.of(value.expression())
                : List.of());
  }

  LiveHolder<Object> newHolder() {
    StorePropertySource source = beans.updater.source();
    Values values = source.current();
    Set<String> read = new HashSet<>();
    LiveHolder<Object> holder = new LiveHolder<>(source, source.with(values, read, evaluation));
    read.forEach(source.lookups.unread::remove);
    holders.add(holder, values, false);
    beans.updater.created(this, values);
    return holder;
  }

  @Override
  public String title() {
    return "Live<" + type.getSimpleName() + ">";
  }

  @Override
  public List<Declaration> declarations() {
    return List.of(declaration);
  }

  @Override
  public boolean reads(String name) {
    return declaration instanceof Declaration.Group group
        ? SpringNames.isUnder(name, SpringNames.uniform(group.prefix()))
        : expressions.reads(name);
  }

  @Override
  public void prepare(Update update) {
    expressions.prepare(update);
    Object value = update.withNewValues(evaluation);
    if (declaration instanceof Declaration.Group
        && !update.effects.stream().allMatch(effect -> update.read.contains(effect.uniform()))) {
      // Bind the old values too, to record which properties they read. Binding the new values does
      // not read a deleted list or map entry, so it cannot show that the object depended on that
      // entry.
      update.withOldValues(evaluation);
      if (update.effects.stream().noneMatch(effect -> update.read.contains(effect.uniform()))) {
        return;
      }
    }
    for (LiveHolder<Object> holder : holders.all()) {
      update.keptBy(holder.startupReads(), update.effects);
      update.actions.add(
          () -> {
            if (holder.set(value, update.change.after.snapshot.revision())) {
              beans.updater.listeners.changed(holder);
            }
          });
    }
  }
}

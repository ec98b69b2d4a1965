package io.holdfast.spring.internal.live;

import io.holdfast.formats.keys.SpringNames;
import io.holdfast.spring.internal.Declaration;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/**
 * A {@code @ConfigurationProperties} bean. The new values are bound to a new object and validated
 * there; then the fields that differ are copied. The bean is never reset, and its collections are
 * replaced, not modified.
 */
final class GroupTarget implements Target {
  private static final System.Logger LOG = System.getLogger(GroupTarget.class.getName());

  private final BeanTracker beans;
  private final String beanName;
  private final Class<?> type;
  private final Bindable<?> bindable;
  private final String prefix;
  private final String uniformPrefix;
  private final Instances<Object> instances = new Instances<>();

  /**
   * Whether a new object is like the bean before its binding, and binding it affects nothing else.
   */
  private volatile boolean reproducible;

  /** An object, and the uniform names that binding it has read. */
  private record Bound(Object object, Set<String> read) {}

  /** Of the last change that was applied, which saves binding its values again for the next. */
  private Optional<Bound> current = Optional.empty();

  GroupTarget(BeanTracker beans, ConfigurationPropertiesBean bean, Class<?> type) {
    this.beans = beans;
    this.beanName = bean.getName();
    this.type = type;
    Bindable<?> target = bean.asBindTarget();
    this.bindable =
        Bindable.of(
                target.getType().toClass() == type
                    ? target.getType()
                    : ResolvableType.forClass(type))
            .withAnnotations(target.getAnnotations())
            .withBindMethod(target.getBindMethod());
    this.prefix = bean.getAnnotation().prefix();
    this.uniformPrefix = SpringNames.uniform(prefix);
  }

  /** Called before a JavaBean is bound. */
  void add(Object bean, Values values, boolean lasting, boolean fromFactoryMethod) {
    instances.add(bean, values, lasting);
    reproducible =
        isImmutable()
            || (isPlain(type)
                && (!fromFactoryMethod
                    || (beans.code.isOwn(type)
                        && Fields.same(bean, BeanUtils.instantiateClass(type)))));
  }

  private boolean isImmutable() {
    return bindable.getBindMethod() == BindMethod.VALUE_OBJECT;
  }

  static boolean isPlain(Class<?> type) {
    return !AutoCloseable.class.isAssignableFrom(type)
        && Stream.of(type.getDeclaredConstructors()).anyMatch(one -> one.getParameterCount() == 0)
        && Stream.of(type.getDeclaredFields())
            .noneMatch(
                field ->
                    Modifier.isStatic(field.getModifiers())
                        && !Modifier.isFinal(field.getModifiers())
                        && Binders.accessor(type, SpringNames.letters(field.getName()))
                            .isPresent());
  }

  private boolean isUpdated() {
    return reproducible && !isImmutable() && isOwnBean(type);
  }

  private boolean isOwnBean(Class<?> candidate) {
    return Stream.<Class<?>>iterate(candidate, one -> one != Object.class, Class::getSuperclass)
        .allMatch(beans::mayUpdate);
  }

  /** Whether the application reads the properties only through a {@code Live}. */
  private boolean isUnused() {
    return beans.isOnlyInjectedAsLive(type, beanName) && !beans.code.isProvided(type);
  }

  @Override
  public String title() {
    return type.getSimpleName();
  }

  @Override
  public List<Declaration> declarations() {
    return List.of(
        new Declaration.Group(
            prefix, bindable, isUpdated() || isUnused(), beans.pools.updatedOf(beanName)));
  }

  @Override
  public boolean reads(String name) {
    return SpringNames.isUnder(name, uniformPrefix);
  }

  @Override
  public void prepare(Update update) {
    Optional<Object> old = reproducible ? bindOldValues(update) : Optional.empty();
    if (old.isPresent()) {
      Set<String> read = new HashSet<>();
      Object next =
          beans
              .updater
              .source()
              .with(update.change.after, read, () -> beans.binders.bind(bindable));
      update.read.addAll(read);
      update.actions.add(() -> current = Optional.of(new Bound(next, read)));
      if (isUpdated()) {
        instances.all().forEach(bean -> copy(update, uniformPrefix, bean, old.get(), next, true));
        return;
      }
    } else {
      for (Change.Effect effect : beans.pools.remaining(beanName, update.effects)) {
        if (update.withNewValues(() -> beans.binders.convert(bindable, effect.name()))) {
          update.read.add(effect.uniform());
        }
      }
    }
    if (!isUnused()) {
      String advice = isImmutable() ? " (immutable; inject Live<" + title() + "> instead)" : "";
      update.keptBy(
          instances.creation(title() + advice), beans.pools.remaining(beanName, update.effects));
    }
  }

  /**
   * Empty if even the values in effect fail on a new object, as when a setter needs another bean.
   */
  private Optional<Object> bindOldValues(Update update) {
    if (current.isPresent() && update.change.before.equals(beans.updater.source().current())) {
      update.read.addAll(current.get().read);
      return Optional.of(current.get().object);
    }
    try {
      return Optional.of(update.withOldValues(() -> beans.binders.bind(bindable)));
    } catch (RuntimeException failure) {
      LOG.log(System.Logger.Level.DEBUG, "cannot bind a new {0}: {1}", title(), failure.getClass());
      return Optional.empty();
    }
  }

  /**
   * Nested beans keep their identity, since other beans may hold them.
   *
   * @param reached whether startup code reads the fields that lead to this object
   */
  private void copy(
      Update update, String path, Object bean, Object old, Object next, boolean reached) {
    for (Field field : Fields.of(next.getClass())) {
      String name = (path.isEmpty() ? "" : path + ".") + SpringNames.letters(field.getName());
      List<Change.Effect> own =
          update.effects.stream().filter(one -> SpringNames.isUnder(one.uniform(), name)).toList();
      Object present = ReflectionUtils.getField(field, bean);
      Object before = ReflectionUtils.getField(field, old);
      Object after = ReflectionUtils.getField(field, next);
      // A field that is no property is derived by a setter, or else it is the application's own
      // state.
      boolean concerned =
          !own.isEmpty()
              || (!update.read.contains(name)
                  && !field.isSynthetic()
                  && Fields.same(present, before));
      if (!concerned || Fields.same(before, after)) {
        continue;
      }
      List<StartupRead> readers = reached ? beans.code.readersOf(field) : List.of();
      List<Change.Effect> causes = own.isEmpty() ? update.effects : own;
      if (!own.isEmpty() && isNestedBean(present, before, after)) {
        copy(update, name, present, before, after, !readers.isEmpty());
      } else if (!Fields.same(present, before)
          && (!readers.isEmpty() || beans.code.isWritten(field))) {
        // Startup code has adjusted the bound value.
        update.keptBy(instances.creation(title()), causes);
      } else {
        update.keptBy(readers, causes);
        update.actions.add(() -> ReflectionUtils.setField(field, bean, after));
      }
    }
  }

  private boolean isNestedBean(Object present, Object before, Object after) {
    return after != null
        && Stream.of(present, before)
            .allMatch(one -> one != null && one.getClass() == after.getClass())
        && isOwnBean(after.getClass())
        && Stream.of(after.getClass().getDeclaredConstructors())
            .anyMatch(one -> one.getParameterCount() == 0);
  }
}

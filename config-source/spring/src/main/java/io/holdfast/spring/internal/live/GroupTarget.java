package io.holdfast.spring.internal.live;

import io.holdfast.formats.keys.SpringNames;
import io.holdfast.spring.internal.Declaration;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.core.ResolvableType;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * A {@code @ConfigurationProperties} bean. The new values are bound to a new object and validated
 * there; then the fields that differ are copied. The bean is never reset, and its collections are
 * replaced, not modified.
 */
final class GroupTarget implements Target {
  private static final System.Logger LOG = System.getLogger(GroupTarget.class.getName());

  private final BeanTracker beans;
  final String beanName;
  private final Class<?> type;
  private final Bindable<Object> bindable;
  private final String prefix;
  private final String uniformPrefix;
  private final Instances<Object> instances = new Instances<>();

  /**
   * Whether new values can be validated by binding them to a new object of the bean's class. That
   * requires that a new object equals the bean as it was before binding, and that binding it has no
   * side effects.
   */
  private volatile boolean reproducible;

  private final Supplier<Optional<Rebinding>> rebinding = SingletonSupplier.of(this::findRebinding);
  private final Supplier<Optional<LibraryUse>> library = SingletonSupplier.of(this::findLibraryUse);
  private volatile boolean scoped;
  private volatile Optional<SharedDefaults> defaults = Optional.empty();

  /** Why a newly bound object is compared with the previous one. */
  private enum Pass {
    /** To find the properties that need a restart. Its init methods have not run yet. */
    PREVIEW,
    ASSIGN
  }

  /** A bound object, and the normalized names of the properties that binding it has read. */
  private record Bound(Object object, Set<String> read) {}

  /**
   * The temporary object to which the values of the last applied change were bound. It is kept so
   * that the next change need not bind those values again.
   */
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

  /**
   * Registers an instance of the bean, to be updated on changes. For a JavaBean, call it before
   * Spring binds properties to the instance, so that its defaults can be copied.
   *
   * @param values the stored values that the instance is created with
   * @param lasting whether the instance is long-lived, like a singleton
   * @param fromFactoryMethod whether a {@code @Bean} method has created it
   */
  void add(Object bean, Values values, boolean lasting, boolean fromFactoryMethod) {
    instances.add(bean, values, lasting);
    scoped = values.isMarker();
    if (defaults.isEmpty() && !isImmutable()) {
      defaults = Optional.of(new SharedDefaults(bean));
    }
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
        && hasNoStaticProperty(type);
  }

  private static boolean hasNoStaticProperty(Class<?> type) {
    return Stream.of(type.getDeclaredFields())
        .noneMatch(
            field ->
                Modifier.isStatic(field.getModifiers())
                    && !Modifier.isFinal(field.getModifiers())
                    && Binders.accessor(type, SpringNames.letters(field.getName())).isPresent());
  }

  private boolean isUpdated() {
    return reproducible && !isImmutable() && isOwnBean(type);
  }

  /**
   * Returns how to rebind the bean as Spring Cloud would, if Spring Cloud's refresh is in use. That
   * updates more kinds of beans, and runs their init methods again.
   */
  private Optional<Rebinding> findRebinding() {
    return instances.all().stream()
        .findFirst()
        .filter(
            bean ->
                beans.updater.refresh().isEnabled() && !isImmutable() && hasNoStaticProperty(type))
        .flatMap(bean -> Rebinding.of(beans, beanName, bean))
        .filter(found -> !isUpdated() || found.initializes());
  }

  private Optional<LibraryUse> findLibraryUse() {
    return rebinding
        .get()
        .filter(found -> !isOwnBean(type))
        .map(found -> new LibraryUse(beans, beanName, instances.all().get(0), found));
  }

  private boolean isOwnBean(Class<?> candidate) {
    return Stream.<Class<?>>iterate(candidate, one -> one != Object.class, Class::getSuperclass)
        .allMatch(beans::mayUpdate);
  }

  /**
   * Whether this bean itself is unused, because the application gets its properties only through a
   * {@code Live} wrapper.
   */
  private boolean isUnused() {
    return beans.isOnlyInjectedAsLive(type, beanName) && !beans.code.isProvided(type);
  }

  @Override
  public String title() {
    return type.getSimpleName();
  }

  @Override
  public List<Declaration> declarations() {
    Set<String> ofPools = beans.pools.updatedOf(beanName);
    boolean refreshes = beans.updater.refresh().isEnabled();
    boolean recreates = LibraryUse.hasScopedUser(beans, beanName);
    Declaration group =
        new Declaration.Group(
            prefix,
            bindable,
            scoped || isUpdated() || isUnused() || (isOwnBean(type) && rebinding.get().isPresent()),
            name ->
                ofPools.contains(name) || (refreshes && LibraryUse.isKnownAsLive(name, recreates)));
    return prefix.equals("eureka.instance")
        ? List.of(
            group,
            new Declaration.Value(
                "${" + LibraryUse.EUREKA_ZONE + ":}", TypeDescriptor.valueOf(String.class), false))
        : List.of(group);
  }

  @Override
  public Set<String> keptNames() {
    Set<String> names = new HashSet<>();
    if (isUpdated() && !scoped) {
      instances.all().forEach(bean -> addKeptNames(uniformPrefix, bean, Set.of(), names));
    }
    return names;
  }

  /** Follows the fields that {@link #copy} would find in use by startup code. */
  private void addKeptNames(String path, Object bean, Set<Field> outer, Set<String> names) {
    for (Field field : Fields.of(bean.getClass())) {
      List<StartupRead> readers = outer.contains(field) ? List.of() : readersOf(field);
      Object value = readers.isEmpty() ? null : ReflectionUtils.getField(field, bean);
      if (isNestedBean(value, value, value) && !(value instanceof Enum)) {
        Set<Field> visited = new HashSet<>(outer);
        visited.add(field);
        addKeptNames(nameOf(path, field), value, visited, names);
      } else if (readers.stream().anyMatch(read -> read.certain() && !read.values().isMarker())) {
        names.add(nameOf(path, field));
      }
    }
  }

  @Override
  public boolean reads(String name) {
    return SpringNames.isUnder(name, uniformPrefix);
  }

  @Override
  public void prepare(Update update) {
    Optional<Object> old =
        reproducible || rebinding.get().isPresent() ? bindOldValues(update) : Optional.empty();
    if (old.isPresent()) {
      Bound next = bind(update.change.after);
      update.read.addAll(next.read);
      update.withNewValues(() -> beans.updater.refresh().validated(next.object));
      boolean copies = isUpdated() || rebinding.get().isPresent();
      if (copies) {
        compare(update, old.get(), next.object, Pass.PREVIEW);
        update.actions.add(() -> assign(update, old.get(), next.object));
      }
      update.actions.add(() -> current = Optional.of(next));
      if (copies) {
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

  private Bound bind(Values values) {
    Set<String> read = new HashSet<>();
    return new Bound(
        beans
            .updater
            .source()
            .with(
                values,
                read,
                () ->
                    beans.binders.bind(
                        isImmutable() ? bindable : bindable.withExistingValue(instantiate()))),
        read);
  }

  private Object instantiate() {
    Object fresh = create();
    defaults.ifPresent(shared -> shared.detach(fresh));
    return fresh;
  }

  private Object create() {
    if (rebinding.get().isPresent()) {
      return rebinding.get().orElseThrow().instantiate();
    }
    Object empty = BeanUtils.instantiateClass(type);
    // Inject the new object's @Value members, as Spring did for the real bean. An injected value
    // stays if no property is bound to that field, so it acts as the default.
    if (!scoped && !beans.injectedMembers(type, Optional.empty()).isEmpty()) {
      beans.factory.autowireBean(empty);
    }
    return empty;
  }

  private Object initialized(Object object) {
    return rebinding.get().map(found -> found.initialize(object)).orElse(object);
  }

  /**
   * Runs the init methods of {@code next}, and copies its changed fields to the live bean. An init
   * method may have side effects, so this runs only once all values are known to be valid.
   *
   * @param old a temporary object that is bound to the previous values
   * @param next a temporary object that is bound to the new values
   */
  private void assign(Update update, Object old, Object next) {
    update.withNewValues(() -> initialized(next));
    VarHandle.releaseFence();
    compare(update, old, next, Pass.ASSIGN);
  }

  private void compare(Update update, Object old, Object next, Pass pass) {
    library.get().ifPresent(use -> reportKept(update, use, old, next, pass));
    instances
        .all()
        .forEach(
            bean -> copy(update, uniformPrefix, bean, old, next, library.get().isEmpty(), pass));
  }

  /** Returns whether the fields that no property is bound to have their final values. */
  private boolean isComputed(Pass pass) {
    return pass == Pass.ASSIGN || rebinding.get().filter(Rebinding::initializes).isEmpty();
  }

  private void reportKept(Update update, LibraryUse use, Object old, Object next, Pass pass) {
    List<StartupRead> users = new ArrayList<>(instances.creation(title()));
    users.addAll(use.users(update.change.before, title()));
    for (Change.Effect effect : beans.pools.remaining(beanName, update.effects)) {
      // Find the fields that this changed property may affect. One is the field that it is bound
      // to. The others are fields that differ between the old and the new object although no
      // changed property is bound to them, as when a setter computes them.
      List<Field> fields =
          Fields.of(type).stream()
              .filter(
                  field -> {
                    List<Change.Effect> own = effectsOn(update, nameOf(uniformPrefix, field));
                    return own.isEmpty()
                        ? isComputed(pass) && differs(field, old, next)
                        : own.contains(effect);
                  })
              .toList();
      if (update.read.contains(effect.uniform())
          && !isUnused()
          && !use.takesEffect(effect.uniform(), fields)) {
        update.keptBy(users, List.of(effect));
      }
    }
  }

  private static boolean differs(Field field, Object one, Object other) {
    return !Fields.same(
        ReflectionUtils.getField(field, one), ReflectionUtils.getField(field, other));
  }

  private static String nameOf(String path, Field field) {
    return (path.isEmpty() ? "" : path + ".") + SpringNames.letters(field.getName());
  }

  private static List<Change.Effect> effectsOn(Update update, String name) {
    return update.effects.stream().filter(one -> SpringNames.isUnder(one.uniform(), name)).toList();
  }

  /** Returns whether binding and initializing the bean again would change nothing. */
  boolean isUpToDate() {
    if (!isUpdated() && rebinding.get().isEmpty()) {
      return false;
    }
    try {
      Object fresh = initialized(bind(beans.updater.source().current()).object);
      return current.map(last -> List.of(last.object)).orElseGet(instances::all).stream()
          .allMatch(known -> Fields.same(known, fresh));
    } catch (RuntimeException failure) {
      LOG.log(
          System.Logger.Level.DEBUG,
          "leaving {0} to Spring Cloud: {1}",
          title(),
          failure.getClass());
      return false;
    }
  }

  /**
   * Called when Spring Cloud has rebound the bean, which may have given its proxy another target.
   */
  void reboundInPlace() {
    Values values = beans.updater.source().current();
    current = Optional.empty();
    Optional.ofNullable(beans.factory.getSingleton(beanName))
        .map(Instances::withoutProxies)
        .filter(
            target ->
                type.isInstance(target)
                    && instances.all().stream().noneMatch(known -> known == target))
        .ifPresent(target -> instances.add(target, values, false));
  }

  /**
   * Binds the previous values to a new object; empty if even those fail, as when a setter needs
   * another bean.
   */
  private Optional<Object> bindOldValues(Update update) {
    if (current.isPresent() && update.change.before.equals(beans.updater.source().current())) {
      update.read.addAll(current.get().read);
      return Optional.of(current.get().object);
    }
    try {
      Bound old = bind(update.change.before);
      update.read.addAll(old.read);
      return Optional.of(update.withOldValues(() -> initialized(old.object)));
    } catch (RuntimeException failure) {
      LOG.log(System.Logger.Level.DEBUG, "cannot bind a new {0}: {1}", title(), failure.getClass());
      return Optional.empty();
    }
  }

  /**
   * Records the startup code that has read the fields that differ between {@code old} and {@code
   * next}, and copies them into the live bean unless this is a preview. Nested beans are updated in
   * place, because other beans may hold references to them.
   *
   * @param path the normalized property prefix that the object is bound to
   * @param old a temporary object that is bound to the previous values
   * @param next a temporary object that is bound to the new values
   * @param reached whether startup code can have read this object's fields; false for a nested
   *     object if no startup code reads the field that holds it
   */
  private void copy(
      Update update,
      String path,
      Object bean,
      Object old,
      Object next,
      boolean reached,
      Pass pass) {
    boolean initializes = rebinding.get().filter(Rebinding::initializes).isPresent();
    for (Field field : Fields.of(next.getClass())) {
      String name = nameOf(path, field);
      List<Change.Effect> own = effectsOn(update, name);
      Object present = ReflectionUtils.getField(field, bean);
      Object before = ReflectionUtils.getField(field, old);
      Object after = ReflectionUtils.getField(field, next);
      // Decide whether to copy this field. A field without a property may be computed by a setter
      // or an init method, and must then be copied. But it may also be the application's own state,
      // which must be kept. So without an init method, it is copied only if it still has the value
      // that the previous binding gave it.
      boolean concerned =
          !own.isEmpty()
              || (initializes && !field.isSynthetic())
              || (!update.read.contains(name)
                  && !field.isSynthetic()
                  && Fields.same(present, before));
      if (!concerned || Fields.same(before, after) || (own.isEmpty() && !isComputed(pass))) {
        continue;
      }
      List<StartupRead> readers = reached ? readersOf(field) : List.of();
      List<Change.Effect> causes = own.isEmpty() ? update.effects : own;
      if (!own.isEmpty() && isNestedBean(present, before, after)) {
        copy(update, name, present, before, after, !readers.isEmpty(), pass);
      } else if (!(initializes && (own.isEmpty() || readers.isEmpty()))
          && library.get().isEmpty()
          && !Fields.same(present, before)
          && (readers.stream().anyMatch(read -> !read.values().isMarker())
              || beans.code.isWritten(field))) {
        // Startup code has changed the bound value, so keep it and report that a restart is needed.
        update.keptBy(instances.creation(title()), causes);

      } else {
        update.keptBy(readers, causes);
        if (pass == Pass.ASSIGN) {
          ReflectionUtils.setField(field, bean, after);
        }
      }
    }
  }

  private List<StartupRead> readersOf(Field field) {
    return beans.code.readersOf(field).stream()
        .filter(read -> rebinding.get().filter(found -> found.repeats(read)).isEmpty())
        .toList();
  }

  /**
   * Returns whether a nested type is meant to be modified in place, unlike a value such as a media
   * type, which may be shared.
   */
  private static boolean isJavaBean(Class<?> nested) {
    return (nested.isMemberClass()
            || Stream.of(nested.getMethods())
                .anyMatch(method -> method.getName().startsWith("set")))
        && !Map.class.isAssignableFrom(nested)
        && Stream.<Class<?>>iterate(nested, one -> one != Object.class, Class::getSuperclass)
            .noneMatch(one -> one.getModule().isNamed());
  }

  private boolean isNestedBean(Object present, Object before, Object after) {
    return after != null
        && Stream.of(present, before)
            .allMatch(one -> one != null && one.getClass() == after.getClass())
        && (isOwnBean(after.getClass())
            || (library.get().isPresent() && isJavaBean(after.getClass())))
        && Stream.of(after.getClass().getDeclaredConstructors())
            .anyMatch(one -> one.getParameterCount() == 0);
  }
}

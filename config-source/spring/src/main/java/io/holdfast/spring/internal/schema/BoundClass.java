package io.holdfast.spring.internal.schema;

import io.holdfast.config.core.schema.Unchecked;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.schema.BoundNames;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.schema.ValueType;
import io.holdfast.spring.internal.Declaration;
import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Supplier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindConstructorProvider;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.validation.Validator;
import org.springframework.validation.annotation.Validated;

/** Finds the properties that the binder reads for one {@code @ConfigurationProperties} bean. */
final class BoundClass {
  private static final int DEPTH_MAX = 10;
  private static final int PROPERTIES_MAX = 5_000;
  private static final Annotation[] NONE = {};
  private static final boolean HAS_VALIDATION =
      ClassUtils.isPresent("jakarta.validation.Validator", BoundClass.class.getClassLoader());

  /**
   * The position of an object in the tree of a {@code @ConfigurationProperties} class.
   *
   * @param group the name of the innermost enclosing optional object, which the binder creates only
   *     if one of its properties is set
   * @param initial the object before it is bound; empty if that is not known
   * @param created whether it is certain that the binder creates the object
   */
  private record Place(
      String name,
      Optional<String> group,
      boolean validated,
      boolean created,
      Supplier<Optional<Object>> initial) {}

  private final Conversions conversions;
  private final Defaults defaults;
  private final Unchecked unchecked;
  private final List<Draft> found = new ArrayList<>();
  private final Deque<Class<?>> enclosing = new ArrayDeque<>();

  private BoundClass(Conversions conversions, Binder current, Unchecked unchecked) {
    this.defaults = new Defaults(current);
    this.conversions = conversions;
    this.unchecked = unchecked;
  }

  static boolean isValidated(Declaration.Group group) {
    return HAS_VALIDATION && group.target().getAnnotation(Validated.class) != null;
  }

  /** Whether the application fails to start if a name below the prefix is unknown. */
  static boolean isClosed(Declaration.Group group) {
    ConfigurationProperties options = group.target().getAnnotation(ConfigurationProperties.class);
    return options != null && !options.ignoreUnknownFields() && !group.prefix().isEmpty();
  }

  /**
   * Describes a bean's properties.
   *
   * @param fromFactory whether a {@code @Bean} method creates it, which may set defaults
   */
  static List<Draft> of(
      Declaration.Group group,
      boolean fromFactory,
      Conversions conversions,
      Binder current,
      Unchecked unchecked) {
    BoundClass walk = new BoundClass(conversions, current, unchecked);
    String prefix = group.prefix();
    ResolvableType type = group.target().getType();
    ConfigurationProperties options = group.target().getAnnotation(ConfigurationProperties.class);
    if (options != null && options.ignoreInvalidFields()) {
      walk.open(prefix, "its class ignores invalid fields");
    } else {
      Place root =
          new Place(
              prefix,
              Optional.empty(),
              isValidated(group),
              group.target().getBindMethod() == BindMethod.VALUE_OBJECT,
              fromFactory ? Optional::empty : walk.defaults.of(prefix, type));
      if (Conversions.isList(type) && !prefix.isEmpty()) {
        walk.add(root, type, NONE);
      } else if (Map.class.isAssignableFrom(type.toClass())) {
        walk.addEntries(root, type);
      } else {
        walk.addMembers(
            root, type, fromFactory || group.target().getBindMethod() == BindMethod.JAVA_BEAN);
      }
      if (isClosed(group)) {
        // This class has ignoreUnknownFields = false, so any unbound property makes startup fail.
        // Spring's binder leaves an empty value unbound, so forbid empty values, except for lists
        // and nested objects.
        walk.found.stream()
            .filter(one -> !one.is(Trait.LIST) && one.type != ValueType.GROUP)
            .forEach(one -> one.set(Trait.MAY_BE_EMPTY, false));
        Draft closed = new Draft(prefix, ValueType.GROUP, type.toString());
        closed.set(Trait.CLOSED, true);
        walk.found.add(closed);
      }
    }
    if (Validator.class.isAssignableFrom(type.toClass())) {
      unchecked.add("the validator of", prefix, "only the application can run it");
    }
    walk.found.forEach(
        one ->
            one.set(
                Trait.RESTART_REQUIRED,
                !group.live() && !group.liveNames().test(SpringNames.uniform(one.name))));
    return walk.found;
  }

  private Place ofNew(String name, ResolvableType type, boolean validated) {
    return new Place(name, Optional.of(name), validated, true, defaults.of(name, type));
  }

  /** Declares that any property under this name is accepted unchecked, and records the reason. */
  private void open(String name, String reason) {
    found.add(new Draft(SpringNames.child(name, BoundNames.KEYS), ValueType.UNCHECKED, ""));
    unchecked.add("the properties under", name, reason);
  }

  /**
   * Declares a property and all properties nested in it. Returns its declaration or, for a map,
   * that of the map's entries.
   */
  private Draft add(Place place, ResolvableType type, Annotation[] annotations) {
    Draft draft = conversions.describe(place.name, type, annotations, true, unchecked);
    if (!type.toClass().isAnnotationPresent(ConfigurationProperties.class)) {
      found.add(draft);
    }
    if (Map.class.isAssignableFrom(type.toClass())) {
      return addEntries(place, type);
    }
    boolean isList = Conversions.isList(type);
    ResolvableType inner = isList ? Conversions.elementOf(type) : type;
    if (inner.toClass() == Object.class) {
      // For the type Object, the binder may build a map from nested properties, so the elements of
      // such a list cannot be checked.
      draft.type = isList ? ValueType.UNCHECKED : draft.type;
    } else if (isList && hasMembers(inner)) {
      add(ofNew(place.name + BoundNames.INDEX, inner, place.validated), inner, NONE);
    } else if (hasMembers(inner)
        && (draft.type == ValueType.GROUP || !inner.toClass().isInterface())) {
      addMembers(place, type, false);
    }
    return draft;
  }

  private static boolean hasMembers(ResolvableType type) {
    Class<?> raw = type.toClass();
    return Conversions.isList(type)
        || Map.class.isAssignableFrom(raw)
        || !(raw.isPrimitive()
            || raw.isEnum()
            || raw.getName().startsWith("java.")
            || raw.getName().startsWith("org.springframework.util."));
  }

  private Draft addEntries(Place map, ResolvableType type) {
    ResolvableType value =
        Properties.class.isAssignableFrom(type.toClass())
            ? ResolvableType.forClass(String.class)
            : type.asMap().getGeneric(1);
    if (!type.asMap().getGeneric(0).toClass().isAssignableFrom(String.class)) {
      unchecked.add("the keys of", map.name, "they are not text");
    }
    // Stop descending into the map's value type once the property name is very deep. A map type can
    // be recursive, as in "class Tree extends HashMap<String, Tree>".
    if (BoundNames.pattern(map.name).size() > 2 * DEPTH_MAX) {
      value = ResolvableType.forClass(Object.class);
    }
    return add(ofNew(entriesOf(map.name, value), value, map.validated), value, NONE);
  }

  /**
   * Returns the pattern that matches the property names of a map's entries: {@code NAME.**} if a
   * map key may contain dots, and otherwise {@code NAME.*}. Spring's binder allows dots only for
   * simple value types, such as strings and enums.
   *
   * @param map the map's property name
   * @param value the type of the map's values
   */
  static String entriesOf(String map, ResolvableType value) {
    boolean dotted =
        Conversions.isList(value)
            ? !hasMembers(Conversions.elementOf(value))
            : value.toClass().isEnum() || value.toClass().getName().startsWith("java.lang");
    return SpringNames.child(map, dotted ? BoundNames.KEYS : BoundNames.KEY);
  }

  private void addMembers(Place place, ResolvableType type, boolean isJavaBean) {
    Class<?> raw = type.toClass();
    if (enclosing.contains(raw)
        || enclosing.size() >= DEPTH_MAX
        || found.size() >= PROPERTIES_MAX) {
      open(place.name, "its classes are recursive or too large");
      return;
    }
    if (Modifier.isAbstract(raw.getModifiers())) {
      open(place.name, "its type is abstract");
      return;
    }
    enclosing.push(raw);
    try {
      Constructor<?> constructor =
          isJavaBean ? null : BindConstructorProvider.DEFAULT.getBindConstructor(raw, false);
      List<Member> ofBean = Member.ofBean(type);
      boolean constructed =
          constructor != null
              && (place.created || raw.isRecord() || ofBean.stream().noneMatch(Member::settable));
      for (Member member : constructed ? Member.ofConstructor(type, constructor) : ofBean) {
        addMember(place, member, constructed);
      }
      if (place.validated) {
        Validation.skip(raw, place.name, unchecked);
        ofBean.stream()
            .filter(one -> !one.settable() && one.field().isEmpty())
            .forEach(
                one ->
                    Validation.skip(
                        one.getter().orElseThrow(),
                        SpringNames.child(place.name, one.name()),
                        unchecked));
      }
    } catch (LinkageError | TypeNotPresentException optionalLibrary) {
      open(place.name, "its class refers to one that is missing");
    } finally {
      enclosing.pop();
    }
  }

  private Place placeOf(String name, Place owner, Member member, boolean constructed) {
    ResolvableType type = member.type();
    boolean validated = owner.validated && Validation.cascades(member);
    if (member.required()) {
      return new Place(name, owner.group, validated, true, defaults.of(name, type));
    }
    Place fresh = ofNew(name, type, validated);
    if (!validated
        || owner.initial.get().isEmpty()
        || member.field().filter(Field::trySetAccessible).isEmpty()) {
      return constructed
          ? fresh
          : new Place(name, Optional.of(name), validated, false, Optional::empty);
    }
    Object initial =
        ReflectionUtils.getField(member.field().orElseThrow(), owner.initial.get().orElseThrow());
    // Treat the nested object as newly created if the field is null. Do the same if it is the
    // default argument of a Kotlin constructor and differs from a new object: Spring's binder
    // discards that default as soon as one of the nested object's properties is set.
    if (initial == null
        || (constructed
            && KotlinDetector.isKotlinType(type.toClass())
            && !fresh.initial.get().equals(Optional.of(initial)))) {
      return fresh;
    }
    return new Place(
        name, owner.group, true, constructed, () -> Optional.of(initial).filter(type::isInstance));
  }

  /**
   * Returns whether a Kotlin {@code lateinit} property must be set in the configuration, because
   * nothing else initializes it. This is false inside a nested object that Spring creates only if
   * one of its properties is set, because that property may not be meant for binding at all.
   */
  private static boolean needsLateValue(Place owner, Member member) {
    return member.isLateinit()
        && owner.group.isEmpty()
        && member.annotation(Value.class).isEmpty()
        && member
            .field()
            .filter(Field::trySetAccessible)
            .flatMap(
                field ->
                    owner
                        .initial
                        .get()
                        .filter(blank -> ReflectionUtils.getField(field, blank) == null))
            .isPresent();
  }

  private void addMember(Place owner, Member member, boolean constructed) {
    ResolvableType type = member.type();
    if (!member.settable() && !hasMembers(type)) {
      return;
    }
    String name = SpringNames.child(owner.name, member.name());
    int start = found.size();
    Draft draft =
        add(placeOf(name, owner, member, constructed), type, member.annotations().toArray(NONE));
    if (member.required() || needsLateValue(owner, member)) {
      if (draft.name.equals(name) && (draft.type != ValueType.GROUP || draft.is(Trait.LIST))) {
        draft.require();
      } else if (found.stream()
          .skip(start)
          .noneMatch(one -> one.is(Trait.REQUIRED) && one.group.equals(owner.group))) {
        unchecked.add("whether a value is required for", name, "any one of its members is enough");
      }
    }
    if (draft.name.equals(name)) {
      draft.group = owner.group;
      draft.defaultValue =
          member
              .annotation(DefaultValue.class)
              .filter(one -> one.value().length > 0)
              .map(one -> String.join(",", one.value()));
    }
    if (owner.validated) {
      Validation.apply(
          member,
          draft,
          member.annotation(Value.class).isPresent() ? Optional::empty : owner.initial,
          unchecked);
    }
  }
}

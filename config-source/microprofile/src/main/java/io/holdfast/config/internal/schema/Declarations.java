package io.holdfast.config.internal.schema;

import io.holdfast.config.core.schema.Types;
import io.holdfast.config.internal.schema.PropertyPath.Flag;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.ConfigValue;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Finds the properties of injection points and {@code @ConfigProperties} classes. */
final class Declarations {
  private final List<Declaration> found = new ArrayList<>();
  private final boolean smallRye;
  private final Implementation runtime;

  /**
   * The declared type and the default value of an injected field or parameter. An injected map
   * yields several {@link Declaration}s, which all have the map's type.
   */
  private record Member(Type type, Optional<AnnotatedType> annotated, Optional<String> fallback) {}

  private Declarations(Application application) {
    smallRye = application.smallRye();
    runtime = application.implementation();
  }

  static List<Declaration> of(Application application, List<Usage> usages) {
    Declarations all = new Declarations(application);
    for (Usage usage : usages) {
      if (usage instanceof Usage.Value value) {
        all.addValue(value);
      } else if (usage instanceof Usage.Group group && !group.type().isInterface()) {
        all.addClass(group);
      } else if (usage instanceof Usage.Group mapping && application.smallRye()) {
        all.found.addAll(MappingDeclarations.of(mapping));
      }
    }
    return all.found;
  }

  private void addValue(Usage.Value value) {
    // Escape the default value: a ${...} reference is expanded in a config mapping's default, but
    // not in an injection point's.
    Optional<String> literal = value.defaultValue().map(Declarations::literal);
    add(
        PropertyPath.of(value.name(), value).with(Flag.ON_DEMAND, value.lazy()),
        value.type(),
        new Member(value.type(), Optional.empty(), literal));
  }

  private static String literal(String text) {
    return text.replace("$", "\\$");
  }

  /**
   * Returns the fields of a {@code @ConfigProperties} class whose initial value serves as their
   * default; all fields if the class cannot be instantiated.
   */
  private Set<Field> initialized(Class<?> type) {
    try {
      Constructor<?> constructor = type.getDeclaredConstructor();
      constructor.setAccessible(true);
      Object instance = constructor.newInstance();
      Set<Field> fields = new HashSet<>();
      for (Field field : type.getDeclaredFields()) {
        field.setAccessible(true);
        if (runtime.isDefault(field.getType(), field.get(instance))) {
          fields.add(field);
        }
      }
      return fields;
    } catch (ReflectiveOperationException | InaccessibleObjectException anyMayHaveOne) {
      return Set.of(type.getDeclaredFields());
    }
  }

  private void addClass(Usage.Group group) {
    // A field's initial value, as in "int size = 10", serves as the property's default. Such fields
    // need not be found with a recent SmallRye Config, which already lists their values in its
    // config source of defaults.
    Set<Field> initialized = smallRye ? Set.of() : initialized(group.type());
    PropertyPath root =
        PropertyPath.of(group.prefix(), group)
            .with(Flag.VALIDATED, group.validated())
            .with(Flag.LOOKUP, runtime == Implementation.HELIDON);
    for (Field field : group.type().getDeclaredFields()) {
      if (Modifier.isStatic(field.getModifiers()) || field.isSynthetic()) {
        continue;
      }
      Optional<ConfigProperty> property =
          Optional.ofNullable(field.getAnnotation(ConfigProperty.class));
      PropertyPath place =
          root.member(
                  property
                      .map(ConfigProperty::name)
                      .filter(name -> !name.isBlank())
                      .or(() -> smallRye ? MappingDeclarations.nameOf(field) : Optional.empty())
                      .orElse(field.getName()))
              .with(Flag.NOT_REQUIRED, initialized.contains(field));
      boolean assigned = (field.getModifiers() & (Modifier.FINAL | Modifier.VOLATILE)) == 0;
      add(
          hasOwnConverter(field) || !assigned ? place.unknown() : place,
          field.getGenericType(),
          new Member(
              field.getGenericType(),
              Optional.of(field.getAnnotatedType()),
              property
                  .map(ConfigProperty::defaultValue)
                  .filter(text -> !text.equals(ConfigProperty.UNCONFIGURED_VALUE))
                  .map(text -> runtime == Implementation.SMALLRYE ? text : literal(text))));
    }
  }

  private static boolean hasOwnConverter(Field field) {
    return Stream.of(field.getAnnotations())
        .anyMatch(one -> one.annotationType().getName().equals("io.smallrye.config.WithConverter"));
  }

  private void add(PropertyPath place, Type type, Member member) {
    Class<?> raw = Types.rawType(type);
    if (raw == Optional.class && !place.is(Flag.LIST)) {
      add(place.with(Flag.OPTIONAL), argument(type, 0), member);
    } else if ((raw == List.class || raw == Set.class) && !place.is(Flag.LIST)) {
      // Payara injects an empty collection if there is no value.
      boolean optional = place.is(Flag.OPTIONAL) || runtime == Implementation.PAYARA;
      add(place.with(Flag.LIST).with(Flag.OPTIONAL, optional), argument(type, 0), member);
    } else if (raw == Map.class && !place.is(Flag.LIST)) {
      // A map is either one value, as in a=1;b=2, or a property for each entry.
      add(place.unknown(), String.class, member);
      Type entry = argument(type, 1);
      PropertyPath entries = place.mapEntry().with(Flag.OPTIONAL, false);
      add(
          smallRye && entry instanceof Class<?> ? entries : entries.unknown(),
          entry,
          new Member(member.type(), member.annotated(), Optional.empty()));
    } else {
      boolean converted = type instanceof Class<?> && !ConfigValue.class.isAssignableFrom(raw);
      found.add(
          new Declaration(
              converted ? place : place.unknown(),
              raw,
              member.type(),
              member.annotated(),
              member.fallback(),
              Optional.empty()));
    }
  }

  static Type argument(Type type, int index) {
    return type instanceof ParameterizedType parameterized
        ? parameterized.getActualTypeArguments()[index]
        : Object.class;
  }
}

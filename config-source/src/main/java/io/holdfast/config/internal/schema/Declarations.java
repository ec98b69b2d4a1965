package io.holdfast.config.internal.schema;

import io.holdfast.config.core.schema.Types;
import io.holdfast.config.internal.schema.PropertyPath.Flag;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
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

  /** What all properties of one field or parameter have in common. */
  private record Member(Type type, Optional<AnnotatedType> annotated, Optional<String> fallback) {}

  private Declarations() {}

  static List<Declaration> of(Application application) {
    Declarations all = new Declarations();
    for (Usage usage : application.usages()) {
      if (usage instanceof Usage.Value value) {
        all.addValue(value);
      } else if (usage instanceof Usage.Group group && !group.type().isInterface()) {
        all.addClass(group, application.smallRye());
      } else if (usage instanceof Usage.Group mapping && application.smallRye()) {
        all.found.addAll(MappingDeclarations.of(mapping));
      }
    }
    return all.found;
  }

  private void addValue(Usage.Value value) {
    // Unlike that of a mapping, this default is not expanded.
    Optional<String> literal = value.defaultValue().map(text -> text.replace("$", "\\$"));
    add(
        PropertyPath.of(value.name(), value).with(Flag.OPTIONAL, value.lazy()),
        value.type(),
        new Member(value.type(), Optional.empty(), literal));
  }

  private void addClass(Usage.Group group, boolean smallRye) {
    // SmallRye lists the initial value of a field among its defaults; other runtimes do not.
    PropertyPath root =
        PropertyPath.of(group.prefix(), group)
            .with(Flag.VALIDATED, group.validated())
            .with(Flag.NOT_REQUIRED, !smallRye);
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
                  .orElse(field.getName()));
      boolean assigned = (field.getModifiers() & (Modifier.FINAL | Modifier.VOLATILE)) == 0;
      add(
          hasOwnConverter(field) || !assigned ? place.unknown() : place,
          field.getGenericType(),
          new Member(
              field.getGenericType(),
              Optional.of(field.getAnnotatedType()),
              property
                  .map(ConfigProperty::defaultValue)
                  .filter(text -> !text.equals(ConfigProperty.UNCONFIGURED_VALUE))));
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
      add(place.with(Flag.LIST), argument(type, 0), member);
    } else if (raw == Map.class && !place.is(Flag.LIST)) {
      // A map is either one value, as in a=1;b=2, or a property for each entry.
      add(place.unknown(), String.class, member);
      Type entry = argument(type, 1);
      PropertyPath entries = place.mapEntry().with(Flag.OPTIONAL, false);
      add(
          entry instanceof Class<?> ? entries : entries.unknown(),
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

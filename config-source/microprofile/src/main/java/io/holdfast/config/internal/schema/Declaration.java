package io.holdfast.config.internal.schema;

import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Type;
import java.util.Optional;

/**
 * One place where code declares that it reads a property, such as an injected field or a method of
 * a config mapping.
 *
 * @param place the property's name, and flags such as whether it is a list or optional
 * @param element the type that the value, or each element of a list, is converted to
 * @param declared the type as written in the code, such as {@code List<Integer>}
 * @param annotated the declared type with its constraint annotations, for a member of a mapping or
 *     a {@code @ConfigProperties} class
 * @param converter the converter that the code specifies instead of the Config's
 */
record Declaration(
    PropertyPath place,
    Class<?> element,
    Type declared,
    Optional<AnnotatedType> annotated,
    Optional<String> defaultValue,
    Optional<Class<?>> converter) {

  String name() {
    return place.name();
  }

  boolean is(PropertyPath.Flag flag) {
    return place.is(flag);
  }

  /** Whether the value may be missing or empty, whatever its converter does. */
  boolean isOptional() {
    return is(PropertyPath.Flag.OPTIONAL) || isOptionalNumber();
  }

  boolean isOptionalNumber() {
    return element.getName().startsWith("java.util.Optional");
  }

  /** The declared type without packages and enclosing classes. */
  String javaType() {
    return declared.getTypeName().replaceAll("[\\w.$]*[.$]", "");
  }
}

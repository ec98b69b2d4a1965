package io.holdfast.spring.internal;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Optional;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * Tells what a Kotlin class requires. It asks Spring, because the starter's jar has a relocated
 * copy of Kotlin's library and cannot call that of the application.
 */
public final class KotlinTypes {
  private KotlinTypes() {}

  /** Returns whether a parameter is declared in Kotlin, is not nullable and has no default. */
  public static boolean isRequired(MethodParameter parameter) {
    return KotlinDetector.isKotlinReflectPresent()
        && KotlinDetector.isKotlinType(parameter.getDeclaringClass())
        && !parameter.isOptional();
  }

  /** Only a {@code lateinit} property has both a getter and a field that is not private. */
  public static Optional<Method> lateinitGetter(Field field) {
    Class<?> owner = field.getDeclaringClass();
    return KotlinDetector.isKotlinType(owner) && !Modifier.isPrivate(field.getModifiers())
        ? Optional.ofNullable(
            ReflectionUtils.findMethod(owner, "get" + StringUtils.capitalize(field.getName())))
        : Optional.empty();
  }
}

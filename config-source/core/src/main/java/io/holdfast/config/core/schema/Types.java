package io.holdfast.config.core.schema;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;

/** Reflection on generic types. */
public final class Types {
  private Types() {}

  public static Class<?> rawType(Type type) {
    if (type instanceof ParameterizedType parameterized) {
      return rawType(parameterized.getRawType());
    }
    return type instanceof Class<?> plain ? plain : Object.class;
  }
}

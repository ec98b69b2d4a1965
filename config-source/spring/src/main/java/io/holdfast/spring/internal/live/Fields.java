package io.holdfast.spring.internal.live;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.springframework.util.ReflectionUtils;

/** Compares bound objects, whose classes rarely implement {@code equals}. */
final class Fields {
  private final Set<Object> open = Collections.newSetFromMap(new IdentityHashMap<>());

  private Fields() {}

  /** The instance fields that can be accessed. */
  static List<Field> of(Class<?> type) {
    List<Field> fields = new ArrayList<>();
    ReflectionUtils.doWithFields(
        type,
        fields::add,
        field -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible());
    return fields;
  }

  static boolean same(Object one, Object other) {
    return new Fields().compare(one, other);
  }

  private boolean compare(Object one, Object other) {
    if (one == other || one == null || other == null) {
      return one == other;
    }
    if (!open.add(one)) {
      // This object is already being compared further up the stack. Stop here to avoid a cycle.
      return true;
    }
    try {
      return compareContents(one, other);
    } finally {
      open.remove(one);
    }
  }

  private boolean compareContents(Object one, Object other) {
    if (one instanceof Map<?, ?> map && other instanceof Map<?, ?> second) {
      return map.keySet().equals(second.keySet())
          && (!(map instanceof LinkedHashMap && second instanceof LinkedHashMap)
              || Arrays.equals(map.keySet().toArray(), second.keySet().toArray()))
          && map.entrySet().stream()
              .allMatch(entry -> compare(entry.getValue(), second.get(entry.getKey())));
    } else if (one instanceof Collection<?> elements && other instanceof Collection<?> second) {
      return compare(elements.toArray(), second.toArray());
    } else if (one instanceof Object[] array && other instanceof Object[] second) {
      return array.length == second.length
          && IntStream.range(0, array.length)
              .allMatch(index -> compare(array[index], second[index]));
    } else if (one.getClass() != other.getClass() || one instanceof Enum<?>) {
      return false;
    } else if (one instanceof Pattern || one instanceof java.net.URL) {
      return one.toString().equals(other.toString());
    } else if (one.getClass().getModule().isNamed()) {
      return Objects.deepEquals(one, other);
    }
    return of(one.getClass()).stream()
        .allMatch(
            field ->
                compare(
                    ReflectionUtils.getField(field, one), ReflectionUtils.getField(field, other)));
  }
}

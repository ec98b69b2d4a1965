package io.holdfast.config.internal.mapping;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds and replaces the nested groups in the value of a mapping's member. The value is a group, or
 * an optional, list or map of groups. Groups in any other collection count as part of one value.
 */
final class NestedGroups {
  /** The key of the only group in a value. */
  private static final String ONLY = "";

  /** The facade class for each class that SmallRye Config has generated for a group. */
  private static final ClassValue<Optional<FacadeClass>> FACADES =
      new ClassValue<>() {
        @Override
        protected Optional<FacadeClass> computeValue(Class<?> type) {
          boolean generated =
              Stream.of(type.getConstructors())
                  .flatMap(one -> Stream.of(one.getParameterTypes()))
                  .anyMatch(one -> one.getName().equals("io.smallrye.config.ConfigMappingContext"));
          return Stream.of(type.getInterfaces())
              .filter(one -> generated && !one.getName().startsWith("io.smallrye.config."))
              .findFirst()
              .flatMap(FacadeClass::of);
        }
      };

  private NestedGroups() {}

  /** Returns the facade class for a plain group; empty for any other value. */
  static Optional<FacadeClass> facadeOf(Object value) {
    // Nothing is cached for the JDK's classes, which outlive a deployed application.
    return value == null || value.getClass().getClassLoader() == null
        ? Optional.empty()
        : FACADES.get(value.getClass());
  }

  /** Returns the plain groups in a value, by map key or index; empty if it has none. */
  static Map<Object, Object> in(Object value) {
    Map<Object, Object> groups = new LinkedHashMap<>();
    if (value instanceof Map<?, ?> map) {
      groups.putAll(map);
    } else if (value instanceof List<?> list) {
      list.forEach(element -> groups.put(groups.size(), element));
    } else {
      groups.put(ONLY, value instanceof Optional<?> optional ? optional.orElse(null) : value);
    }
    return groups.values().stream().allMatch(one -> facadeOf(one).isPresent()) ? groups : Map.of();
  }

  /** Returns the plain group with this map key or index, or null if the value lacks it. */
  static Object at(Object value, Object key) {
    if (value instanceof Map<?, ?> map) {
      return map.containsKey(key) ? map.get(key) : null;
    } else if (value instanceof List<?> list) {
      return (int) key < list.size() ? list.get((int) key) : null;
    }
    return value instanceof Optional<?> optional ? optional.orElse(null) : value;
  }

  /** Returns a value like {@code plain} that has the facades in place of its groups. */
  static Object with(Object plain, Map<Object, Object> facades) {
    if (plain instanceof Map<?, ?> map) {
      return new WithDefault(facades, map);
    } else if (plain instanceof List) {
      return new ArrayList<>(facades.values());
    }
    return plain instanceof Optional ? Optional.of(facades.get(ONLY)) : facades.get(ONLY);
  }

  /** Asks the plain map for an unknown key, for which {@code @WithDefaults} returns a group. */
  private static final class WithDefault extends LinkedHashMap<Object, Object> {
    private static final long serialVersionUID = 1;

    private final transient Map<?, ?> plain;

    WithDefault(Map<Object, Object> facades, Map<?, ?> plain) {
      super(facades);
      this.plain = plain;
    }

    @Override
    public Object get(Object key) {
      Object facade = super.get(key);
      return facade != null ? facade : plain.get(key);
    }
  }
}

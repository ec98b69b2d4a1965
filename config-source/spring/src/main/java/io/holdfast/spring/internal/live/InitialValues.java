package io.holdfast.spring.internal.live;

import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.util.ReflectionUtils;

/**
 * The values that {@code @Value} fields had before injection. Spring does not inject null, so a
 * field returns to this value when its optional property is deleted. Thread-safe.
 */
final class InitialValues {
  private record Site(Class<?> bean, Field field) {}

  private final Map<Site, Optional<Object>> values = new ConcurrentHashMap<>();

  void remember(Object bean, List<Member> members) {
    for (Member member : members) {
      if (member instanceof Field field && field.trySetAccessible()) {
        values.computeIfAbsent(
            new Site(bean.getClass(), field),
            first -> Optional.ofNullable(ReflectionUtils.getField(field, bean)));
      }
    }
  }

  Optional<Object> of(Object bean, Field field) {
    return values.getOrDefault(new Site(bean.getClass(), field), Optional.empty());
  }
}

package io.holdfast.spring.internal.live;

import io.holdfast.formats.keys.SpringNames;
import io.holdfast.spring.internal.KotlinTypes;
import java.lang.reflect.Field;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.KotlinDetector;
import org.springframework.util.ReflectionUtils;

/**
 * Rejects the deletion of a value that a Kotlin {@code lateinit} property holds. Spring would bind
 * the object, and its next use would fail.
 */
record LateinitCheck(StorePropertySource store) implements BindHandler {
  @Override
  public void onFinish(
      ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
    // Spring passes a null result for a nested bean if none of its properties is set. Check the
    // existing Kotlin object in that case.
    Object bound =
        result == null
                && target.getValue() != null
                && KotlinDetector.isKotlinType(target.getType().toClass())
            ? target.getValue().get()
            : result;
    if (bound == null || !KotlinDetector.isKotlinType(bound.getClass())) {
      return;
    }
    for (Field field : Fields.of(bound.getClass())) {
      if (ReflectionUtils.getField(field, bound) == null) {
        // Call the getter, whose exception names the unset property.
        KotlinTypes.lateinitGetter(field)
            .filter(
                getter ->
                    isDeleted(SpringNames.child(name.toString(), field.getName()))
                        && getter.trySetAccessible())
            .ifPresent(getter -> ReflectionUtils.invokeMethod(getter, bound));
      }
    }
  }

  private boolean isDeleted(String property) {
    return has(store.current(), property) && !has(store.visible(), property);
  }

  private static boolean has(Values values, String property) {
    String uniform = SpringNames.uniform(property);
    return Stream.of(values.names)
        .anyMatch(one -> SpringNames.isUnder(SpringNames.uniform(one), uniform));
  }
}

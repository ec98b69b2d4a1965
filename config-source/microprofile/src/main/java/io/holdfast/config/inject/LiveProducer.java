package io.holdfast.config.inject;

import io.holdfast.config.Live;
import io.holdfast.config.LiveConfig;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.spi.InjectionPoint;
import jakarta.inject.Inject;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Produces the holders that are injected as {@link Live}. */
@Dependent
class LiveProducer {
  private final Following following;

  @Inject
  LiveProducer(Following following) {
    this.following = following;
  }

  /**
   * Produces a holder for the property or mapping that the injection point names, converted to its
   * type.
   */
  @Produces
  @Dependent
  @LiveConfig
  @SuppressWarnings("unchecked") // The cast is safe, because the value is converted to the
  // injection point's type argument.
  <T> Live<T> live(InjectionPoint point) {
    LiveConfig asked =
        point.getQualifiers().stream()
            .filter(LiveConfig.class::isInstance)
            .map(LiveConfig.class::cast)
            .findFirst()
            .orElseThrow();
    Type type = ((ParameterizedType) point.getType()).getActualTypeArguments()[0];
    return (Live<T>)
        following.holder(
            valuePoint(asked, type)
                .orElseThrow(
                    () ->
                        new IllegalArgumentException(
                            point.getMember() + " needs @LiveConfig(name = ...) for its property")),
            point.getBean() != null ? point.getBean().getBeanClass() : Following.class);
  }

  /**
   * Returns the property or config mapping that an injected {@code Live<T>} provides. That is the
   * property that the annotation names, or else {@code T} itself if it is a config mapping or a
   * {@code @ConfigProperties} class. Empty if neither applies.
   *
   * @param type the type argument {@code T}
   */
  static Optional<ValuePoint> valuePoint(LiveConfig asked, Type type) {
    if (asked.name().isEmpty()) {
      return ValuePoint.group(ValuePoint.rawType(type)).map(ValuePoint.class::cast);
    }
    return Optional.of(
        new ValuePoint.Property(
            asked.name(),
            type,
            Optional.of(asked.defaultValue())
                .filter(text -> !text.equals(ConfigProperty.UNCONFIGURED_VALUE))));
  }
}

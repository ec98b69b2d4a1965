package io.holdfast.spring.internal.live;

import io.holdfast.config.Live;
import io.holdfast.spring.LiveValue;
import io.holdfast.spring.internal.Declaration;
import java.lang.annotation.Annotation;
import java.lang.reflect.Member;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.springframework.beans.factory.InjectionPoint;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.beans.factory.config.BeanExpressionContext;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindConstructorProvider;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.validation.annotation.Validated;

/** Creates a {@link Live} for each injection point, also in test slices and without a store. */
final class LiveFactory implements ObjectFactory<Live<?>> {
  private final BeanTracker beans;

  /** The holders of singletons, which may have kept nothing but a listener. */
  private final Queue<Live<?>> lasting = new ConcurrentLinkedQueue<>();

  private LiveFactory(BeanTracker beans) {
    this.beans = beans;
  }

  /** Not as a bean, which could not be created by code that asks for all beans. */
  static void register(BeanTracker beans) {
    beans.factory.registerResolvableDependency(Live.class, new LiveFactory(beans));
  }

  /** Spring passes the current injection point only to constructors and factory methods. */
  record Current(InjectionPoint point) {}

  @Override
  public Live<?> getObject() {
    InjectionPoint point =
        ((Current)
                beans.factory.autowire(
                    Current.class, AutowireCapableBeanFactory.AUTOWIRE_CONSTRUCTOR, false))
            .point();
    ResolvableType type = ((DependencyDescriptor) point).getResolvableType().getGeneric(0);
    LiveValue annotation = point.getAnnotation(LiveValue.class);
    LiveTarget target =
        annotation == null
            ? beans.target(type.toClass(), LiveTarget.class, () -> ofGroup(type, point))
            : beans.target(
                new InjectionPointKey(point.getMember(), annotation, type),
                LiveTarget.class,
                () ->
                    ofValue(
                        annotation.value(),
                        new TypeDescriptor(type, null, point.getAnnotations())));
    LiveHolder<Object> holder = target.newHolder();
    if (beans.updater.source().lookups.isStartupCode()) {
      lasting.add(holder);
    }
    return holder;
  }

  private record InjectionPointKey(Member member, LiveValue annotation, ResolvableType type) {}

  private LiveTarget ofValue(String expression, TypeDescriptor type) {
    ConfigurableListableBeanFactory factory = beans.factory;
    return new LiveTarget(
        beans,
        type.getType(),
        new Declaration.Value(expression, type, true),
        () -> {
          Object value =
              factory
                  .getBeanExpressionResolver()
                  .evaluate(
                      factory.resolveEmbeddedValue(expression),
                      new BeanExpressionContext(factory, null));
          return factory.getTypeConverter().convertIfNecessary(value, type.getType(), type);
        });
  }

  private LiveTarget ofGroup(ResolvableType type, InjectionPoint point) {
    Class<?> raw = type.toClass();
    ConfigurationProperties annotation =
        AnnotationUtils.findAnnotation(raw, ConfigurationProperties.class);
    if (annotation == null) {
      throw new IllegalStateException(
          "the Live in "
              + ValueTarget.titleOf(point.getMember())
              + " needs @LiveValue(\"${name}\"), or a type with @ConfigurationProperties");
    }
    Bindable<?> annotated =
        Bindable.of(type)
            .withAnnotations(
                Stream.of(annotation, AnnotationUtils.findAnnotation(raw, Validated.class))
                    .filter(Objects::nonNull)
                    .toArray(Annotation[]::new));
    Bindable<?> bindable =
        annotated.withBindMethod(
            BindConstructorProvider.DEFAULT.getBindConstructor(raw, false) == null
                ? BindMethod.JAVA_BEAN
                : BindMethod.VALUE_OBJECT);
    return new LiveTarget(
        beans,
        raw,
        new Declaration.Group(annotation.prefix(), bindable, true),
        () -> beans.binders.bind(bindable));
  }
}

package io.holdfast.spring.internal.live;

import io.holdfast.config.Live;
import io.holdfast.spring.LiveValue;
import io.holdfast.spring.internal.Declaration;
import java.lang.reflect.Member;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.springframework.beans.factory.InjectionPoint;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindConstructorProvider;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.core.ResolvableType;
import org.springframework.core.convert.TypeDescriptor;

/** Creates a {@link Live} for each injection point, also in test slices and without a store. */
final class LiveFactory implements ObjectFactory<Live<?>> {
  private final BeanTracker beans;

  /**
   * Keeps the {@code Live} objects of singletons from being garbage collected, because a bean may
   * register a listener without keeping a reference.
   */
  private final Queue<Live<?>> lasting = new ConcurrentLinkedQueue<>();

  private LiveFactory(BeanTracker beans) {
    this.beans = beans;
  }

  /**
   * Registers the factory as a resolvable dependency, not as a bean. It needs an injection point,
   * so as a bean it would fail when code asks for all beans.
   */
  static void register(BeanTracker beans) {
    beans.factory.registerResolvableDependency(Live.class, new LiveFactory(beans));
  }

  /**
   * Captures the current injection point. Spring passes that only to constructors and factory
   * methods, so this record is autowired just to obtain it.
   */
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
        beans.target(
            annotation == null
                ? type.toClass()
                : new InjectionPointKey(point.getMember(), annotation, type),
            LiveTarget.class,
            () -> newTarget(type, (DependencyDescriptor) point));
    LiveHolder<Object> holder = target.newHolder();
    if (beans.updater.source().lookups.isStartupCode()) {
      lasting.add(holder);
    }
    return holder;
  }

  private record InjectionPointKey(Member member, LiveValue annotation, ResolvableType type) {}

  private LiveTarget newTarget(ResolvableType type, DependencyDescriptor point) {
    Declaration declaration =
        declarationOf(point)
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "the Live in "
                            + ValueTarget.titleOf(point.getMember())
                            + " needs @LiveValue(\"${name}\"), or a type with @ConfigurationProperties"));
    return new LiveTarget(
        beans, type.toClass(), declaration, () -> beans.binders.evaluate(declaration));
  }

  /**
   * Returns the expression or properties class that a {@code Live} injection point asks for, or
   * empty if it names neither.
   */
  static Optional<Declaration> declarationOf(DependencyDescriptor point) {
    ResolvableType type = point.getResolvableType().getGeneric(0);
    LiveValue value = point.getAnnotation(LiveValue.class);
    if (value != null) {
      return Optional.of(
          new Declaration.Value(
              value.value(), new TypeDescriptor(type, null, point.getAnnotations()), true));
    }
    return Binders.bindable(type, Optional.empty())
        .map(
            one ->
                one.withBindMethod(
                    BindConstructorProvider.DEFAULT.getBindConstructor(type.toClass(), false)
                            == null
                        ? BindMethod.JAVA_BEAN
                        : BindMethod.VALUE_OBJECT))
        .map(
            one ->
                new Declaration.Group(
                    one.getAnnotation(ConfigurationProperties.class).prefix(), one, true));
  }
}
